internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages

/// `strom cluster info`.
struct ClusterInfo: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "info",
        abstract: "Show the cluster's ID, its controller and its brokers.",
        discussion: """
            EXAMPLES
              strom cluster info
              strom cluster info --bootstrap broker1:9092 --json
            """)

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        if KafkaOutput.isWanted, !options.json {
            return try Output.print(["Cluster ID: " + client.cluster().clusterId])
        }
        guard try !client.isAtControllers() else { return try show(controllers: client.cluster()) }
        let metadata = try client.metadata(of: nil)
        let topics = metadata.topics.filter { !$0.isInternal }
        let partitions = topics.reduce(0) { $0 + $1.partitions.count }
        let brokers = metadata.brokers.sorted { $0.nodeId < $1.nodeId }
        guard !options.json else {
            return try Output.print(
                .object([
                    ("cluster", JSON(metadata.clusterId)),
                    ("controller", JSON(metadata.controllerId)),
                    ("brokers", .array(brokers.map(json(of:)))),
                    ("topics", JSON(topics.count)), ("partitions", JSON(partitions)),
                ]))
        }
        var table = Table("BROKER", "ADDRESS", "RACK")
        for broker in brokers {
            table.add(
                "\(broker.nodeId)",
                BootstrapAddress(host: broker.host, port: UInt16(clamping: broker.port))
                    .description,
                broker.rack ?? "-")
        }
        try Output.print(
            [
                "cluster     \(metadata.clusterId ?? "-")",
                "controller  \(metadata.controllerId)",
                "topics      \(topics.count) with \(partitions) partitions",
            ] + table.lines)
    }

    /// Prints only the controllers, because a controller's response lists neither brokers nor topics.
    private func show(controllers cluster: DescribeClusterResponse) throws {
        guard !options.json else {
            let controllers = cluster.brokers.map { node -> JSON in
                .object([
                    ("node", JSON(node.brokerId)), ("host", .string(node.host)),
                    ("port", JSON(node.port)),
                ])
            }
            return try Output.print(
                .object([
                    ("cluster", .string(cluster.clusterId)),
                    ("controller", JSON(cluster.controllerId)),
                    ("controllers", .array(controllers)),
                ]))
        }
        var table = Table("CONTROLLER", "ADDRESS")
        for node in cluster.brokers { table.add("\(node.brokerId)", node.address.description) }
        try Output.print(
            ["cluster     \(cluster.clusterId)", "controller  \(cluster.controllerId)"]
                + table.lines)
    }

    private func json(of broker: MetadataResponse.Brokers) -> JSON {
        .object([
            ("broker", JSON(broker.nodeId)), ("host", .string(broker.host)),
            ("port", JSON(broker.port)), ("rack", JSON(broker.rack)),
        ])
    }
}
