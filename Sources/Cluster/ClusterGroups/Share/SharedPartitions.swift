import Bytes
import KafkaMessages
import Telemetry

/// The partitions for which the share coordinators have, or may have, state of a group.
///
/// When the group first sees ("meets") a topic, all its partitions are ``initializing``. So a partition of a known
/// topic that is in neither set was added later.
package struct SharedPartitions: Sendable, Equatable {
    /// Their topic had them when the group met it, and their state is not committed yet.
    var initializing: PartitionSet = PartitionSet()
    /// Their state is committed; only these are assigned.
    package internal(set) var initialized: PartitionSet = PartitionSet()
    /// Topics whose state is to go.
    var deleting: Set<Uuid> = []
    /// For the topics with partitions that are ``initializing``, when a member has subscribed, in milliseconds since 1970.
    var subscribedMs: [Uuid: Int64] = [:]
    /// The names of all these topics.
    var names: [Uuid: String] = [:]

    var byteCount: Int {
        names.values.reduce(16 * (initializing.count + initialized.count)) {
            $0 + 256 + $1.keptByteCount
        }
    }

    /// Whether the group has met a topic, and is not about to forget it.
    func knows(_ id: Uuid) -> Bool { names[id] != nil && !deleting.contains(id) }

    /// Notes how many partitions a topic has, unless the group knows it.
    mutating func meet(_ id: Uuid, named name: String, partitionCount: Int32) {
        guard !knows(id) else { return }
        deleting.remove(id)
        names[id] = name
        initializing.insert(contentsOf: Set(0..<partitionCount), of: id)
    }

    /// Returns the partitions without committed state that were created after the group first saw their topic.
    package func added(in topics: TopicDirectory) -> PartitionSet {
        var added = PartitionSet()
        for (id, name) in names where knows(id) {
            guard let topic = topics.topic(name), topic.id == id,
                initialized[id].count < topic.partitionCount
            else { continue }
            let earlier = initialized[id].union(initializing[id])
            added.insert(contentsOf: Set(0..<topic.partitionCount).subtracting(earlier), of: id)
        }
        return added
    }

    mutating func beginDeleting(_ id: Uuid) {
        subscribedMs[id] = nil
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
        for topic in value.initializingTopics {
            names[topic.topicId] = topic.topicName
            if topic.subscribedMs > 0 { subscribedMs[topic.topicId] = topic.subscribedMs }
        }
        for topic in value.initializedTopics { names[topic.topicId] = topic.topicName }
    }

    var value: Value {
        var value = Value()
        // A topic of which all partitions were added later is stored without partitions.
        let unfinished = names.keys.filter {
            knows($0) && (initialized[$0].isEmpty || !initializing[$0].isEmpty)
        }
        value.initializingTopics = unfinished.sorted(by: <).map { id in
            Value.InitializingTopics(
                topicId: id, topicName: names[id] ?? "", partitions: initializing[id].sorted(),
                subscribedMs: subscribedMs[id] ?? 0)
        }
        value.initializedTopics = initialized.sorted.map { id, partitions in
            Value.InitializedTopics(topicId: id, topicName: names[id] ?? "", partitions: partitions)
        }
        value.deletingTopics = deleting.sorted(by: <).map { id in
            Value.DeletingTopics(topicId: id, topicName: names[id] ?? "")
        }
        return value
    }
}
