/// How topics are created and deleted.
package struct TopicCreationConfiguration: Sendable, Equatable {
    package var isAutoCreationEnabled: Bool
    package var isDeletionEnabled: Bool
    /// Nil where it is not set: the controller's value then counts, or else 1.
    package var defaultPartitionCount: Int?
    /// Nil where it depends on the number of brokers.
    package var defaultReplicationFactor: Int?

    init(_ values: SettingValues) {
        isAutoCreationEnabled = values.flag("auto.create.topics.enable")
        isDeletionEnabled = values.flag("delete.topic.enable")
        defaultPartitionCount = values.given("num.partitions")
        defaultReplicationFactor = values.given("default.replication.factor")
    }

    /// How many replicas a new topic has in a cluster of so many brokers, if nothing else is set: three, or
    /// as many as there can be.
    package static func automaticReplicationFactor(brokers: Int) -> Int { max(1, min(3, brokers)) }
}
