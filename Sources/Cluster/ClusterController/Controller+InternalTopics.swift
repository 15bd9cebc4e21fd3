package import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
package import Syscalls

extension Controller {
    /// Gives the brokers' own topics the replicas that the settings ask for, as soon as there are enough brokers
    /// (``InternalReplication``).
    ///
    /// - Returns: the topics that get more replicas.
    package func replicateInternalTopics(now: Timestamp) throws(ClusterError) -> Decision<[String]>
    {
        try decide(now: now) { draft in
            var topics = InternalTopic.all(draft.configuration).map {
                topic in
                let ofBrokers: [Int] = draft.valuesOfBrokers(topic.replicationFactor.name)
                    .compactMap { Int($0) }
                return (topic.name, ofBrokers.max() ?? topic.replicationFactor.value)
            }
            if SchemasTopic.isOwn(in: draft.image),
                let offsets = topics.first(where: { $0.0 == TopicName.consumerOffsets })
            {
                topics.append((SchemasTopic.name, offsets.1))
            }
            return topics.compactMap { draft.replicate($0, times: $1) ? $0 : nil }
        }
    }
}

extension Draft {
    /// - Returns: whether the topic lacked replicas.
    fileprivate mutating func replicate(_ name: String, times wanted: Int) -> Bool {
        guard let topic = image.topics[name], topic.backing.replicationFactor(for: wanted) == wanted
        else { return false }
        let brokers = image.brokers.values.filter { $0.isUsable && image.takesReplicas($0.id) }
        let settings = TopicConfigurations(image, on: configuration.nodeID, given: configuration)
        let replication = InternalReplication(
            wanted: wanted, minInSync: settings[topic].minInsyncReplicas)
        guard let factor = replication.factor(brokers: brokers.count),
            topic.partitions.contains(where: { $0.replicas.count < factor && !$0.isMoving }),
            topic.partitions.count <= room
        else { return false }
        var layout = ClusterLayout(
            brokers: brokers.map { .init(id: $0.id, rack: $0.rack) },
            partitions: topic.partitions.enumerated().filter { !$0.element.isMoving }.map {
                .init(
                    TopicPartition(
                        topic: name, partition: PartitionIndex(rawValue: Int32($0.offset))),
                    on: $0.element.replicas)
            })
        layout.replicate(times: factor) { $0.replicas.count < factor }
        let elections: (TopicImage) -> LeaderElection = elections()
        for partition in layout.moves {
            // Validation cannot fail, because each broker is registered and none is named twice.
            try? make(.init(partition.name, to: partition.replicas), true, elections)
        }
        return !layout.moves.isEmpty
    }
}
