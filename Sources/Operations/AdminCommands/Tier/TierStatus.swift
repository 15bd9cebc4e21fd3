import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient

/// `strom tier status`.
struct TierStatus: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show which records are in the object store, and which still have to be copied.",
        discussion: """
            TIERED are the offsets in the object store. LOCAL is the first offset on the
            disk of the leader. WAITING counts records that are not in the object store
            yet. A segment is copied only when it is closed, so some usually wait.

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

    func run() throws {
        guard metrics.isEmpty else {
            let properties = try options.choice().namedProperties
            let brokers = try metrics.map { try TierTraffic(of: $0, properties) }
            guard !options.json else { return try Output.print(.array(brokers.map(\.json))) }
            return try Output.print(TierTraffic.lines(brokers))
        }
        let client = try options.client()
        let partitions: [PartitionName] = try TopicSelection.places(of: topics, by: client)
        try print(TieredPartition.all(among: partitions, by: client, client))
        try client.requireLeaders(of: partitions)
    }

    private func print(_ rows: [TieredPartition]) throws {
        guard !options.json else { return try Output.print(.array(rows.map(\.json))) }
        var table = Table("TOPIC", "PARTITION", "TIERED", "LOCAL", "END", "WAITING")
        for row in rows {
            table.add(
                row.partition.topic, "\(row.partition.index)", row.tiered.text, "\(row.localStart)",
                "\(row.end)", "\(row.waiting)")
        }
        try Output.print(table.lines)
        if rows.contains(where: { $0.isDiskless && $0.waiting > 0 }) {
            Notice.print(
                "the waiting records of diskless topics are in the store too, in write-ahead logs")
        }
    }
}
