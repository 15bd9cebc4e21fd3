import KafkaProtocol
import LogEngine

extension ConfigResource {
    /// Has facts about the cluster that no client can change, because no topic has this name.
    static let cluster = ConfigResource.topic(TopicName.clusterMetadata)
}

extension MetadataImage {
    static let tierNameKey = "strom.tier.name"

    /// The name of the cluster in the object store: its id, a dot and random digits; nil until it needs one.
    ///
    /// Brokers that start on empty disks form a new cluster, often with the same id. That cluster must not take the
    /// objects of the lost one for its own orphans.
    package var tierName: String? { overrides(of: .cluster)[Self.tierNameKey] }

    /// One partition that the object store has, of each of at most so many topics.
    func firstTieredPartitions(ofTopics count: Int) -> [(TierFolder, TierPointer)] {
        guard let name = tierName else { return [] }
        var found: [(TierFolder, TierPointer)] = []
        for topic in topics.all where found.count < count {
            guard let index = topic.partitions.firstIndex(where: { $0.tier != nil }),
                let pointer = topic.partitions[index].tier
            else { continue }
            let partition = PartitionIndex(rawValue: Int32(index))
            found.append(
                (TierFolder(cluster: name, topicID: topic.id, partition: partition), pointer))
        }
        return found
    }
}
