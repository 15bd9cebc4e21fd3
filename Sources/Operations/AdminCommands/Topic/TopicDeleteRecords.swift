import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import Security

/// `strom topic delete-records`.
struct TopicDeleteRecords: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete-records",
        abstract: "Delete the oldest records of partitions.",
        discussion: """
            The records before the given place are deleted for good. If the topic has
            a lake table, the command flushes that first, and fails unless it has them all.

            EXAMPLES
              strom topic delete-records orders:0 --before 1200
              strom topic delete-records orders --before 2026-12-01
              strom topic delete-records orders --before end
              strom topic delete-records --from-file offsets.json

            The file has the format of kafka-delete-records:
              {"version": 1, "partitions":
                [{"topic": "orders", "partition": 0, "offset": 1200}]}
            """)

    @Argument(
        help: ArgumentHelp("Topics, or some of their partitions.", valueName: "topic[:n,n]"))
    var topics: [TopicSelection] = []

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "The first place to keep: an offset, a time, or end.", valueName: "place"),
        transform: { try OffsetSpecifier($0) })
    var before: OffsetSpecifier?

    @Option(help: ArgumentHelp("Read partitions and offsets from this file.", valueName: "file"))
    var fromFile: FilePath?

    @Flag(help: "Also delete records that the topic's lake table does not have yet.")
    var skipLakeFlush: Bool = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard topics.isEmpty == (before == nil), topics.isEmpty == (fromFile != nil) else {
            throw ValidationError("Name the topics and use --before, or use --from-file.")
        }
        if let topic = topics.map(\.topic).first(where: TopicPattern.isPattern) {
            throw ValidationError("\(topic) is not the name of a topic.")
        }
    }

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        if case .time(let time)? = before { Notice.print(time, for: "--before") }
        var kept: [(partition: PartitionName, first: Offset)] = []
        let steps = try steps(client)
        let changes: [LossSurvey.Change] = Dictionary(grouping: steps, by: \.partition.topic)
            .sorted { $0.key < $1.key }.map { topic, own in
                .deleteRecords(
                    topic: topic, before: Dictionary(own.map { ($0.index, $1) }) { $1 })
            }
        try consent.obtain(for: changes, by: client, dryRun)
        if !skipLakeFlush, !dryRun.isOn {
            try LakeClient(beside: client)?.flush(before: steps, orElse: "--skip-lake-flush")
        }
        try Each.of(steps) { step in
            let first: Offset =
                try dryRun.isOn
                ? preview(step.partition, before: step.offset, client)
                : client.deleteRecords(before: step.offset, of: step.partition)
            kept.append((step.partition, first))
        } end: {
            try report(kept)
        }
    }

    /// The first offset that would be left; a negative one stands for the end, as in Kafka's files.
    private func preview(_ partition: PartitionName, before offset: Offset, _ client: KafkaClient)
        throws(ClientError) -> Offset
    {
        try client.require(.delete, onTopics: [partition.topic])
        let policy: String? = try? client.configs(
            of: .topic(partition.topic), keys: ["cleanup.policy"]
        ).first?.value
        guard policy != "compact" else { throw .keptByCompaction(partition.topic) }
        let start: Offset = try OffsetSpecifier.beginning.offset(
            in: partition, .readUncommitted, by: client)
        let end: Offset = try OffsetSpecifier.end.offset(
            in: partition, .readUncommitted, by: client)
        guard offset <= end else {
            throw .refused(
                .offsetOutOfRange, subject: "partition \(partition.index) of \(partition.topic)",
                message: nil)
        }
        return offset < .zero ? end : max(start, offset)
    }

    /// The partitions with the first offset to keep.
    private func steps(
        _ client: KafkaClient
    ) throws -> [(partition: PartitionName, offset: Offset)] {
        if let fromFile {
            return try OffsetsFile.json(fromFile).map {
                ($0.partition, Offset(rawValue: $0.offset))
            }
        }
        return try topics.flatMap { try $0.places(by: client) }.map { partition in
            let place = before ?? .beginning
            return (partition, try place.offset(in: partition, .readUncommitted, by: client))
        }
    }

    private func report(_ kept: [(partition: PartitionName, first: Offset)]) throws {
        guard !options.json else {
            return try Output.print(
                .array(
                    kept.map { partition, first in
                        .object([
                            ("topic", .string(partition.topic)),
                            ("partition", JSON(partition.index)), ("first", JSON(first.rawValue)),
                        ])
                    }))
        }
        var table = Table("TOPIC", "PARTITION", "FIRST")
        for (partition, first) in kept {
            table.add(partition.topic, "\(partition.index)", "\(first)")
        }
        try Output.print(table.lines)
    }
}
