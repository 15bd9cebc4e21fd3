import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import Syscalls
import Telemetry

/// `strom topic list`.
struct TopicList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List topics.",
        discussion: """
            On a terminal, and with --long, it shows the partitions of each topic, its
            records, the size of one copy, and the groups that have committed offsets.
            If a topic is tiered or diskless, SIZE is what a disk has, and STORED is what
            the object store has. LAST-WRITE is the largest timestamp of its records.
            In a pipe it prints the names alone.

            EXAMPLES
              strom topic list
              strom topic list 'orders-.*' --long
              strom topic list --internal --json
            """)

    @Argument(
        help: "List only these topics; a name can be a regular expression (RE2).")
    var names: [String] = []

    @Flag(
        name: [.short, .long], help: "Show partitions, records, size, groups and the last write.")
    var long = false

    @Flag(help: "Include the broker's own topics, and the inputs of merged tables.")
    var `internal` = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let wanted = names.isEmpty ? nil : Set(try TopicPattern.names(of: names, by: client))
        let topics = try client.metadata(of: nil).topics
            .filter { self.internal || wanted != nil || $0.isListed }
            .filter { wanted?.contains($0.name ?? "") ?? true }
            .sorted { ($0.name ?? "") < ($1.name ?? "") }
        if let missing = wanted?.subtracting(topics.compactMap(\.name)).min() {
            throw ClientError.noSuchTopic(missing)
        }
        let usages =
            long || (Output.isTerminal && !options.json)
            ? try TopicUsage.all(of: topics, by: client) : nil
        if options.json {
            try Output.print(.array(topics.map { json(of: $0, usages?[$0.name ?? ""]) }))
        } else if let usages {
            try Output.print(table(of: topics, usages).lines)
        } else {
            try Output.print(topics.compactMap(\.name))
        }
    }

    private func table(
        of topics: [MetadataResponse.Topics], _ usages: [String: TopicUsage]
    ) -> Table {
        let showsStored: Bool = usages.values.contains { $0.storedByteCount != nil }
        var table = Table(
            ["TOPIC", "PARTITIONS", "RECORDS", "SIZE", "GROUPS"] + (showsStored ? ["STORED"] : [])
                + ["LAST-WRITE"])
        for topic in topics {
            let usage = usages[topic.name ?? ""]
            let cells: [String] = [
                topic.name ?? "", "\(topic.partitions.count)",
                usage?.records.map(String.init) ?? "-",
                usage?.byteCount.map(ByteCount.text) ?? "-",
                usage?.groups.joined(separator: ",").orDash ?? "-",
            ]
            table.add(
                cells + (showsStored ? [usage?.storedByteCount.map(ByteCount.text) ?? "-"] : [])
                    + [usage?.lastWriteMs.map { Timestamp(rawValue: $0).iso8601 } ?? "-"])
        }
        return table
    }

    private func json(of topic: MetadataResponse.Topics, _ usage: TopicUsage?) -> JSON {
        TopicSummary(topic).json.with(usage?.members ?? [])
    }
}
