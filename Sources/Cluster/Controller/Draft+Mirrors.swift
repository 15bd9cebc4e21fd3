import ClusterMetadata
import Configuration
import KafkaProtocol

/// The opening of a mirror for producers (decision 26).
///
/// The batch that removes `strom.mirror` also names the leader epoch from which each partition's batches are this
/// cluster's own. Its leaders do the rest by themselves, whoever has changed the setting.
extension Draft {
    /// Returns the topic if these new values of its settings end its time as a mirror.
    func mirror(
        openedBy values: [(String, String?)], _ resource: ConfigResource
    ) throws(ClusterError) -> TopicImage? {
        guard resource.kind == .topic, image.clusterVersion >= 3,
            let topic = image.topics[resource.name]
        else { return nil }
        let before: [String: String] = image.overrides(of: resource)
        let after: [String: String] = values.reduce(into: before) { $0[$1.0] = $1.1 }
        guard isMirror(before), !isMirror(after) else { return nil }
        // The change is one batch, so a topic of any size gets a batch to itself.
        guard records.isEmpty || topic.partitions.count < room else {
            throw .policyViolation("Excessively large number of changes per request.")
        }
        return topic
    }

    /// Makes each partition begin a new leader epoch, which is the first with records of this cluster.
    mutating func open(_ topic: TopicImage) {
        for (index, partition) in topic.partitions.enumerated() {
            let key: PartitionKey = PartitionKey(topic: topic.id, partition: Int32(index))
            var opened: PartitionImage = partition
            opened.openedEpoch = partition.nextLeaderEpoch
            opened.requestNewEpoch()
            change(key, to: opened)
        }
    }

    private func isMirror(_ overrides: [String: String]) -> Bool {
        TopicConfiguration(overrides: overrides, broker: brokerLayers).isMirror
    }
}
