import Bytes
import KafkaMessages
import Telemetry

/// The partitions for which the share coordinators have, or may have, state of a group.
package struct SharedPartitions: Sendable, Equatable {
    /// Their state was asked for.
    var initializing: PartitionSet = PartitionSet()
    /// Their state is committed; only these are assigned.
    package internal(set) var initialized: PartitionSet = PartitionSet()
    /// Topics whose state is to go.
    var deleting: Set<Uuid> = []
    /// The names of all these topics.
    var names: [Uuid: String] = [:]

    var byteCount: Int {
        names.values.reduce(16 * (initializing.count + initialized.count)) {
            $0 + 256 + $1.keptByteCount
        }
    }

    mutating func beginInitializing(_ partitions: PartitionSet, _ topics: TopicDirectory) {
        initializing = initializing.union(partitions)
        for id in partitions.topics.keys {
            deleting.remove(id)
            names[id] = topics.name(id)
        }
    }

    mutating func beginDeleting(_ id: Uuid) {
        initializing.remove(topic: id)
        initialized.remove(topic: id)
        deleting.insert(id)
    }

    mutating func forget(_ id: Uuid) {
        beginDeleting(id)
        deleting.remove(id)
        names[id] = nil
    }
}

extension SharedPartitions {
    typealias Value = ShareGroupStatePartitionMetadataValue

    init(_ value: Value) {
        initializing = PartitionSet(value.initializingTopics.map { ($0.topicId, $0.partitions) })
        initialized = PartitionSet(value.initializedTopics.map { ($0.topicId, $0.partitions) })
        deleting = Set(value.deletingTopics.map { $0.topicId })
        for topic in value.deletingTopics { names[topic.topicId] = topic.topicName }
        for topic in value.initializingTopics { names[topic.topicId] = topic.topicName }
        for topic in value.initializedTopics { names[topic.topicId] = topic.topicName }
    }

    var value: Value {
        var value = Value()
        value.initializingTopics = initializing.sorted.map { id, partitions in
            var topic = Value.InitializingTopics()
            (topic.topicId, topic.topicName, topic.partitions) = (id, names[id] ?? "", partitions)
            return topic
        }
        value.initializedTopics = initialized.sorted.map { id, partitions in
            var topic = Value.InitializedTopics()
            (topic.topicId, topic.topicName, topic.partitions) = (id, names[id] ?? "", partitions)
            return topic
        }
        value.deletingTopics = deleting.sorted(by: <).map { id in
            var topic = Value.DeletingTopics()
            (topic.topicId, topic.topicName) = (id, names[id] ?? "")
            return topic
        }
        return value
    }
}
