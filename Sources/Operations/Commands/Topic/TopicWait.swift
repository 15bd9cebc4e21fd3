import Administration
internal import ArgumentParser
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import Syscalls
import UserInput

/// `strom topic wait`.
struct TopicWait: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "wait",
        abstract: "Wait until a topic has so many records, or one that matches.",
        discussion: """
            It reads the committed records from the beginning, and prints those that it
            has waited for. `strom help consume` describes the filters.

            After --timeout, which is 30 seconds by default, it fails with what it saw.

            EXAMPLES
              strom topic wait shipments --count 3
              strom topic wait shipments --where "key = 'o-17' and state = 'sent'" --json
            """)

    @Argument(help: "The topic; it need not exist yet.")
    var topic: String

    @Option(name: [.customShort("c"), .long], help: "Wait for this many records.")
    var count: Int = 1

    @OptionGroup var filtering: FilterOptions
    @OptionGroup var decoding: DecodingOptions
    @OptionGroup var options: ClientOptions

    /// One round over all partitions waits so long for new records.
    private static let roundMs: Int32 = 50

    func validate() throws {
        guard count > 0 else { throw ValidationError("--count must be at least 1.") }
    }

    func run() throws {
        let client: KafkaClient = try options.client(movesRecords: true)
        let wait: Wait = Wait(limitMs: options.timeout.milliseconds) { Notice.print($0) }
        let source: PartitionSource = PartitionSource(topic: topic, pattern: nil, only: [])
        while try !client.hasTopic(source.topics(by: client)[0]) {
            try wait.pause(
                for: "topic \(topic), which does not exist",
                advice: "`strom topic list` shows the topics.", atMostMs: Int64(Self.roundMs))
        }
        let decoder: RecordDecoder = try decoding.decoder(
            options, client, keyFormat: nil, filtering)
        let printer: RecordPrinter =
            try filtering.fields != nil ? .fields : options.json ? .json : .init(format: "%s\\n")
        let seen: SeenRecords = SeenRecords()
        var run: ConsumeRun = ConsumeRun(
            client: client, printer: printer, decoder: decoder, isolation: nil, left: count,
            follows: true, idleMs: nil)
        run.filter = decoder.options.filter
        run.seen = seen
        try run.plan(source, from: .beginning, to: nil)
        while true {
            try run.readRound(waitMs: Self.roundMs)
            guard !run.isOver else { break }
            try wait.check(
                for: subject(missing: run.left, seen),
                advice: "`\(commandLine("consume", topic))` prints all records, "
                    + "or names an open transaction that holds them back.")
            try run.addNewPartitions(of: source)
        }
        try decoder.finish()
    }

    private func subject(missing: Int, _ seen: SeenRecords) -> String {
        let wanted: String = Count.of(count, "record")
        let found: String = "it has \(Count.of(seen.count, "committed record"))"
        let last: String =
            seen.lastValues.isEmpty ? "" : "; the last: \(seen.lastValues.joined(separator: " | "))"
        guard let condition = filtering.condition else {
            return "\(wanted) in \(topic); \(found)\(last)"
        }
        return "\(wanted) in \(topic) with \(condition); \(found), "
            + "and \(count - missing) of them match\(last)"
    }
}

/// The records that a wait has read, for its failure.
final class SeenRecords {
    private(set) var count: Int = 0
    private(set) var lastValues: [String] = []

    func note(_ record: borrowing Record) {
        count += 1
        let value: [UInt8]? = record.value?.extracting(first: 200).array
        lastValues =
            lastValues.suffix(2) + [value.map { String(decoding: $0, as: UTF8.self) } ?? "null"]
    }
}
