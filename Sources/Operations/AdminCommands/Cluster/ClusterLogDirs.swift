import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaProtocol

/// `strom cluster log-dirs`.
struct ClusterLogDirs: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log-dirs",
        abstract: "Show the data directories of the brokers, and the size of each partition.",
        discussion: """
            EXAMPLES
              strom cluster log-dirs
              strom cluster log-dirs --broker 1 --topic orders
              strom cluster log-dirs --by-topic
            """)

    @Option(help: ArgumentHelp("Only this broker; can be repeated.", valueName: "id"))
    var broker: [BrokerList] = []

    @Option(
        name: [.short, .long],
        help: ArgumentHelp(
            "Only the partitions of this topic; can be repeated.", valueName: "topic"))
    var topic: [String] = []

    @Flag(help: "Show the total size of all replicas of each topic, the largest first.")
    var byTopic: Bool = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let brokers = broker.flatMap(\.ids)
        let directories = try options.client().logDirectories(of: brokers.isEmpty ? nil : brokers)
        let topics = Set(topic.flatMap { $0.split(separator: ",").map(String.init) })
        let shown = directories.map { directory in
            (
                directory,
                directory.replicas.filter { topics.isEmpty || topics.contains($0.partition.topic) }
                    .sorted { $0.partition < $1.partition }
            )
        }
        guard !byTopic else { return try printTotals(of: shown.flatMap(\.1)) }
        guard !options.json else {
            return try Output.print(.array(shown.map { $0.json(with: $1) }))
        }
        guard !KafkaOutput.isWanted else {
            return try Output.print(verbatim: KafkaOutput.lines(of: directories, topics: topics))
        }
        try Output.print(blocks: shown.map { lines(of: $0, $1) })
    }

    private func printTotals(of replicas: [LogDirectory.Replica]) throws {
        let totals: [(topic: String, replicas: Int, bytes: Int64)] =
            Dictionary(grouping: replicas, by: \.partition.topic)
            .map { (topic: $0, replicas: $1.count, bytes: $1.reduce(0) { $0 + $1.byteCount }) }
            .sorted { ($1.bytes, $0.topic) < ($0.bytes, $1.topic) }
        guard !options.json else {
            return try Output.print(
                .array(
                    totals.map {
                        .object([
                            ("topic", .string($0)), ("replicas", JSON($1)), ("bytes", .int($2)),
                        ])
                    }))
        }
        var table: Table = Table("TOPIC", "REPLICAS", "SIZE")
        for (topic, count, bytes) in totals { table.add(topic, "\(count)", ByteCount.text(bytes)) }
        try Output.print(table.lines)
    }

    private func lines(of directory: LogDirectory, _ replicas: [LogDirectory.Replica]) -> [String] {
        var lines = ["broker     \(directory.broker)", "directory  \(directory.path)"]
        if directory.error != .none { lines.append("error      \(directory.error)") }
        if directory.isCordoned { lines.append("cordoned   yes") }
        if let total = directory.totalBytes, let usable = directory.usableBytes {
            lines.append("disk       \(ByteCount.text(total)), \(ByteCount.text(usable)) free")
        }
        guard !replicas.isEmpty else { return lines }
        var table = Table("TOPIC", "PARTITION", "SIZE", "LAG")
        for replica in replicas {
            table.add(
                replica.partition.topic, "\(replica.partition.index)",
                ByteCount.text(replica.byteCount), "\(replica.lag)")
        }
        return lines + table.lines
    }

}
