import ClusterMetadata
import KafkaProtocol
import LogEngine
import LogTier

extension MetadataImage {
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
