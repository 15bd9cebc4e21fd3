internal import ArgumentParser
internal import Encoding
import KafkaClient
import KafkaProtocol

/// `strom tier status`.
struct TierStatus: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show which records are in the object store, and which still have to be copied.",
        discussion: """
            TIERED are the offsets in the object store. LOCAL is the first offset on the
            disk of the leader. WAITING counts records that are not in the object store
            yet. The newest segment is never copied, so some always wait.

            Partitions without tiered storage are left out. With --metrics, the command
            shows the requests and bytes of brokers instead. It takes the certificate
            authority, the user and the password from --command-config, and uses HTTPS if
            security.protocol has TLS. A URL chooses for itself:
            http://broker1:9644/metrics.

            EXAMPLES
              strom tier status
              strom tier status orders --json
              strom tier status --metrics broker1:9644 --metrics broker2:9644
            """)

    @Argument(
        help: ArgumentHelp(
            "Topics, or some of their partitions. (default: all topics)", valueName: "topic[:n,n]"))
    var topics: [TopicSelection] = []

    @Option(
        help: ArgumentHelp(
            "The admin listener of a broker. Can be repeated.", valueName: "host:port"))
    var metrics: [String] = []

    @OptionGroup var options: ClientOptions

    /// What is known of a partition.
    struct Row: Equatable {
        let partition: PartitionName
        let start: Offset
        let localStart: Offset
        /// The first offset that is not in the object store.
        let pending: Offset
        let end: Offset

        var tiered: String { (start..<max(start, pending)).text }
        var waiting: Int64 { max(0, end.rawValue - pending.rawValue) }
    }

    func run() throws {
        guard metrics.isEmpty else {
            let properties = try options.properties()
            let brokers = try metrics.map { try TierTraffic(of: $0, properties) }
            guard !options.json else { return try Output.print(.array(brokers.map(\.json))) }
            return try Output.print(TierTraffic.lines(brokers))
        }
        let rows = try rows(options.client())
        guard !options.json else { return try Output.print(.array(rows.map(json))) }
        var table = Table("TOPIC", "PARTITION", "TIERED", "LOCAL", "END", "WAITING")
        for row in rows {
            table.add(
                row.partition.topic, "\(row.partition.index)", row.tiered, "\(row.localStart)",
                "\(row.end)", "\(row.waiting)")
        }
        try Output.print(table.lines)
    }

    private func rows(_ client: KafkaClient) throws -> [Row] {
        let partitions = try TopicSelection.places(of: topics, by: client)
        let pending = try client.offsets(.firstPendingUpload, of: partitions)
        let tiered = partitions.filter { pending[$0] != nil }.sorted()
        let starts = try client.offsets(.beginning, of: tiered)
        let localStarts = try client.offsets(.firstLocal, of: tiered)
        let ends = try client.offsets(.end, of: tiered)
        return tiered.compactMap { partition in
            guard let start = starts[partition]?.offset, let local = localStarts[partition]?.offset,
                let end = ends[partition]?.offset, let pending = pending[partition]?.offset
            else { return nil }
            return Row(
                partition: partition, start: start, localStart: local, pending: pending, end: end)
        }
    }

    private func json(of row: Row) -> JSON {
        .object([
            ("topic", .string(row.partition.topic)), ("partition", JSON(row.partition.index)),
            ("startOffset", JSON(row.start.rawValue)),
            ("localStartOffset", JSON(row.localStart.rawValue)),
            ("pendingOffset", JSON(row.pending.rawValue)), ("endOffset", JSON(row.end.rawValue)),
            ("waitingRecords", JSON(row.waiting)),
        ])
    }
}
