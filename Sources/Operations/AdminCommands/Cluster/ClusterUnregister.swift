import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import Security
import Syscalls

/// `strom cluster unregister`.
struct ClusterUnregister: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unregister",
        abstract: "Remove brokers that will not come back from the cluster.",
        discussion: """
            Stop a broker first: one that is running cannot be removed. Partitions that
            still have a replica on it are named; `strom cluster drain` replaces those.

            EXAMPLES
              strom cluster unregister 3
            """)

    @Argument(help: "The IDs of the brokers.")
    var brokers: [Int32]

    @Flag(help: "If a broker is not registered, succeed.")
    var ifExists: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        var removed: [JSON] = []
        try Each.of(brokers) { broker in
            if dryRun.isOn || ifExists,
                try !client.cluster().brokers.contains(where: { $0.brokerId == broker })
            {
                guard ifExists else { throw Failure("broker \(broker) is not registered") }
                return try Output.print(options.json ? [] : ["broker \(broker): is not registered"])
            }
            try dryRun.isOn ? client.require(onCluster: .alter) : client.unregister(broker: broker)
            removed.append(JSON(broker))
            if !options.json {
                try Output.print(["broker \(broker): \(dryRun.words("unregistered"))"])
            }
            warnOfReplicas(on: broker, by: client)
        } end: {
            if options.json { try Output.print(.array(removed)) }
        }
    }

    /// A topic that was created after the drain can have replicas on the broker.
    private func warnOfReplicas(on broker: Int32, by client: KafkaClient) {
        guard let topics = try? client.metadata(of: nil).topics else {
            return Notice.print(
                "`strom cluster status` shows whether broker \(broker) had replicas")
        }
        var shared: [PartitionName] = []
        var sole: [PartitionName] = []
        for topic in topics {
            for partition in topic.partitions where partition.replicaNodes.contains(broker) {
                let name = PartitionName(topic.name ?? "", partition.partitionIndex)
                if partition.replicaNodes == [broker] {
                    sole.append(name)
                } else {
                    shared.append(name)
                }
            }
        }
        let had: String = dryRun.isOn ? "has" : "had"
        let drain = "`strom cluster drain \(broker) --execute`"
        if !shared.isEmpty {
            Notice.print(
                "broker \(broker) \(had) a replica of \(words(shared)); \(drain) replaces it")
        }
        if !sole.isEmpty {
            Notice.print(
                "broker \(broker) \(had) the only replica of \(words(sole)); "
                    + "to keep the records, start it again and run \(drain)")
        }
    }

    private func words(_ partitions: [PartitionName]) -> String {
        let names = partitions.sorted().prefix(5).map(\.description).joined(separator: " ")
        return
            "\(Count.of(partitions.count, "partition")) (\(names)\(partitions.count > 5 ? " ..." : ""))"
    }
}
