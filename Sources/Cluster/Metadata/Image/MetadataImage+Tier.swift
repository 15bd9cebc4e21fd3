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

    /// The finalized level of ``SupportedFeature/tierVersion``.
    var tierVersion: Int16 { features[SupportedFeature.tierVersion, default: 0] }

    /// The level with which tiered storage begins: the highest, unless builds without pages may still join.
    var firstTierVersion: Int16 { clusterVersion >= 1 ? 2 : 1 }

    /// At most so many of the partitions that the object store has, and four of a topic.
    func someTieredPartitions(atMost count: Int) -> [(TierFolder, TierPointer)] {
        guard let name = tierName else { return [] }
        var found: [(TierFolder, TierPointer)] = []
        for topic in topics.all where found.count < count {
            let limit = min(found.count + 4, count)
            for (number, partition) in topic.partitions.enumerated() where found.count < limit {
                guard let pointer = partition.tier else { continue }
                let index = PartitionIndex(rawValue: Int32(number))
                found.append(
                    (TierFolder(cluster: name, topicID: topic.id, partition: index), pointer))
            }
        }
        return found
    }
}
