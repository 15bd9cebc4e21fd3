import Administration
internal import ArgumentParser
import Commands
import Configuration
internal import Encoding
import KafkaClient
import KafkaMessages
import Security
import Syscalls

/// `strom cluster maintenance`.
struct ClusterMaintenance: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "maintenance",
        abstract: "Let other brokers lead the partitions of brokers, or end that.",
        discussion: """
            A broker in maintenance keeps its replicas and its vote, and stays in that mode
            through restarts. It leads a partition only if no other broker is in sync. The
            command waits until it leads no others.

            EXAMPLES
              strom cluster maintenance 3
              strom cluster maintenance 3 --end
            """)

    @Argument(help: "The IDs of the brokers.")
    var brokers: [Int32]

    @Flag(help: "End the maintenance, and let the brokers lead again.")
    var end: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    private typealias Partition = (name: PartitionName, state: MetadataResponse.Topics.Partitions)

    func run() throws {
        let client = try options.client()
        let brokers = Set(brokers).sorted()
        try client.requireModes()
        let known = try client.cluster().brokers.map(\.brokerId)
        if let broker = brokers.first(where: { !known.contains($0) }) {
            throw Failure(
                "there is no broker \(broker)", advice: "`strom cluster status` shows the brokers.")
        }
        // Controllers do not answer Metadata. A command connected to one must fail before it changes anything.
        _ = try client.metadata(of: [])
        try dryRun.isOn
            ? client.require(onCluster: .alterConfigs)
            : client.list(brokers, in: NodeMode.maintenanceSetting, !end)
        let leaders: [Int32] =
            try dryRun.isOn
            ? client.metadata(of: nil).topics.flatMap { $0.partitions.map(\.leaderId) }
            : settledLeaders(by: client)
        let modes = try client.nodeModes()
        let hidesTopics: Bool = try hidesTopics()
        if hidesTopics {
            Notice.print(
                "warning: this leaves out the topics that you may not describe; the nodes may "
                    + (end ? "not lead them yet" : "still lead them"))
        }
        let results = brokers.map { broker in
            let mode: NodeMode = modes[broker] == .leaving ? .leaving : end ? .active : .maintenance
            return (id: broker, mode: mode.rawValue, leads: leaders.count { $0 == broker })
        }
        guard !options.json else {
            return try Output.print(
                .array(
                    results.map {
                        .object(
                            [
                                ("node", JSON($0.id)), ("mode", .string($0.mode)),
                                ("leads", JSON($0.leads)),
                            ] + (hidesTopics ? [("hiddenTopics", JSON.bool(true))] : []))
                    }))
        }
        try Output.print(
            results.map {
                "node \($0.id): \(dryRun.isOn ? "would get the mode " : "")\($0.mode), leads \(Count.of($0.leads, "partition"))"
                    + (dryRun.isOn ? " now" : end || $0.leads == 0 ? "" : " that no other node can")
            })
    }

    /// Whether the brokers have replicas that the user cannot see.
    ///
    /// A broker that does not answer may be the reason for its maintenance, so it is not waited for long.
    private func hidesTopics() throws -> Bool {
        let client: KafkaClient = try options.client(maxTimeoutMs: 3000)
        let metadata: MetadataResponse = try client.metadata(of: nil)
        let directories: [LogDirectory] = metadata.brokers.map(\.nodeId).filter(brokers.contains)
            .flatMap { (try? client.logDirectories(of: [$0])) ?? [] }
        return try client.hidesTopics(in: directories, beside: metadata.topics.compactMap(\.name))
    }

    /// Waits until leadership has moved wherever it can, and returns the leaders of all partitions.
    private func settledLeaders(by client: KafkaClient) throws -> [Int32] {
        let wait = client.wait()
        while true {
            let modes = try client.nodeModes()
            let diskless: [PartitionName] = try client.disklessPartitions(on: brokers)
            let partitions = try client.metadata(of: nil).topics.flatMap { topic in
                topic.partitions.map {
                    Partition(PartitionName(topic.name ?? "", $0.partitionIndex), $0)
                }
            }
            var due = partitions.filter { isDue($0.state, modes) }.map(\.name)
            if !end,
                try client.cluster().brokers.contains(where: {
                    !$0.isFenced && modes[$0.brokerId] == nil
                })
            {
                due += diskless
            }
            guard let first = due.first else { return partitions.map(\.state.leaderId) }
            if end { _ = try client.electLeaders(of: due, unclean: false) }
            try wait.pause(for: "\(first) to get another leader", advice: "The mode has changed.")
        }
    }

    /// Whether a partition is about to get another leader.
    private func isDue(_ partition: MetadataResponse.Topics.Partitions, _ modes: [Int32: NodeMode])
        -> Bool
    {
        let others = partition.isrNodes.filter {
            $0 != partition.leaderId && !partition.offlineReplicas.contains($0)
        }
        guard end else {
            return brokers.contains(partition.leaderId)
                && others.contains { modes[$0] == nil && !brokers.contains($0) }
        }
        guard let first = partition.replicaNodes.first, partition.leaderId >= 0 else {
            return false
        }
        return brokers.contains(first) && others.contains(first) && modes[first] != .leaving
    }
}
