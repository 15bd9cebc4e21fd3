import ClusterMetadata
import KafkaProtocol
import LogEngine

/// A replica that was moved to other brokers while this one did not run (decision 3).
struct MovedReplica: Sendable {
    let key: PartitionKey
    /// The partition's unclean epoch as this broker last knew it; a change means that records may have been lost.
    private let uncleanEpoch: LeaderEpoch

    /// What becomes of its log.
    enum Fate {
        case removed
        /// The other replicas may not have all of it yet.
        case undecided
        /// It may be the only copy of committed records.
        case kept
    }

    /// Returns nil unless the node is a replica in its metadata from before the start, but not in the current metadata.
    ///
    /// Absence from the current metadata alone proves no move: rolled-back metadata may never have had the replica.
    init?(_ name: TopicPartition, on node: Int32, before: MetadataImage, now: MetadataImage) {
        guard let topic = before.topics[name.topic] else { return nil }
        key = PartitionKey(topic: topic.id, partition: name.partition.rawValue)
        // Kafka's records do not tell of unclean elections.
        guard now.usesOwnRecords, let old = before.topics[partition: key],
            old.replicas.contains(node)
        else { return nil }
        if let new = now.topics[partition: key] {
            guard !new.replicas.contains(node) else { return nil }
        } else {
            // Only the child of a rescaling can vanish from its topic.
            guard now.topics[topic.id] != nil, key.partition >= topic.partitions.count else {
                return nil
            }
        }
        uncleanEpoch = old.uncleanEpoch
    }

    /// What an image of the running broker says of the log.
    func fate(in image: MetadataImage) -> Fate {
        guard let partition = image.topics[partition: key] else { return .removed }
        guard partition.uncleanEpoch == uncleanEpoch else { return .kept }
        return partition.hasLeader && partition.staying.allSatisfy(partition.isr.contains)
            ? .removed : .undecided
    }
}
