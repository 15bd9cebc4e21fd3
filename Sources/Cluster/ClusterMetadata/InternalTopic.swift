package import Configuration

/// The topic of a coordinator, as the settings of a node want it.
package struct InternalTopic: Sendable {
    /// A setting of brokers, and its value.
    package typealias Setting = (name: String, value: Int)

    package let name: String
    package let partitionCount: Setting
    package let replicationFactor: Setting
    /// The topic's configs that are copied from settings when it is created.
    package let configs: [(name: String, setting: Setting)]
    /// The configs that say how its old records go.
    package var cleanup: [(name: String, value: String?)] = [("cleanup.policy", "compact")]

    /// The values that the topic implies.
    package var values: [(name: String, value: String?)] {
        cleanup + configs.map { (name: $0.name, value: String($0.setting.value)) }
    }

    /// One row for each coordinator.
    package static func all(_ configuration: BrokerConfiguration) -> [InternalTopic] {
        let offsets = configuration.offsets
        let transactions = configuration.transactions
        let shares = configuration.shares
        return [
            InternalTopic(
                name: TopicName.consumerOffsets,
                partitionCount: ("offsets.topic.num.partitions", offsets.partitionCount),
                replicationFactor: ("offsets.topic.replication.factor", offsets.replicationFactor),
                configs: [("segment.bytes", ("offsets.topic.segment.bytes", offsets.segmentBytes))]),
            InternalTopic(
                name: TopicName.transactionState,
                partitionCount: (
                    "transaction.state.log.num.partitions", transactions.partitionCount
                ),
                replicationFactor: (
                    "transaction.state.log.replication.factor", transactions.replicationFactor
                ),
                configs: [
                    (
                        "segment.bytes",
                        ("transaction.state.log.segment.bytes", transactions.segmentBytes)
                    ),
                    (
                        ClusterMinInSync.name,
                        ("transaction.state.log.min.isr", transactions.minInsyncReplicas)
                    ),
                ]),
            // Updates of a key add up, so compaction would lose some. The coordinator prunes the log.
            InternalTopic(
                name: TopicName.shareGroupState,
                partitionCount: (
                    "share.coordinator.state.topic.num.partitions", shares.partitionCount
                ),
                replicationFactor: (
                    "share.coordinator.state.topic.replication.factor", shares.replicationFactor
                ),
                configs: [
                    (
                        "segment.bytes",
                        ("share.coordinator.state.topic.segment.bytes", shares.segmentBytes)
                    ),
                    (
                        ClusterMinInSync.name,
                        ("share.coordinator.state.topic.min.isr", shares.minInsyncReplicas)
                    ),
                ],
                cleanup: [
                    ("cleanup.policy", "delete"), ("retention.ms", "-1"), ("retention.bytes", "-1"),
                ]),
        ]
    }
}
