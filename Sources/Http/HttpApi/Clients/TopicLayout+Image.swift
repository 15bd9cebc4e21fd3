import ClusterMetadata
import Configuration
import KafkaClient

extension TopicLayout {
    /// What this broker would answer to Metadata, without a look at each partition; nil if it has no such topic.
    init?(of name: String, in image: MetadataImage) {
        guard let topic = image.topics[name] else { return nil }
        let partitions: PartitionList = topic.partitions
        self.init(
            id: topic.id, writtenName: image.input(of: name)?.name ?? name,
            isRescaled: topic.isRescaled,
            partitioner: image.overrides(of: .topic(name))[TopicSettings.partitionerName] ?? "",
            leaders: PartitionValues(count: partitions.count) {
                partitions.leader(of: Int32($0)) ?? -1
            },
            versions: PartitionValues(count: partitions.count) {
                let partition: PartitionImage = partitions[$0]
                return LogVersion(epoch: partition.leaderEpoch, lossCount: partition.lossCount)
            })
    }
}
