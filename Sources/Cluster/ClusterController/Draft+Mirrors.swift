import ClusterMetadata
import Configuration
import KafkaProtocol
import Syscalls

/// The opening of a mirror for producers (decision 26).
///
/// The batch that removes `strom.mirror` also names the leader epoch from which each partition's batches are this
/// cluster's own. Its leaders do the rest by themselves, whoever has changed the setting.
///
/// `strom mirror finish` deletes the setting when it has seen that the copy is complete. The value `false` says that the
/// other cluster may have had more. That is a failover, and counts as a restore of the topic.
extension Draft {
    /// Returns the topic if these new values of its settings end its time as a mirror.
    func mirror(
        openedBy values: [(String, String?)], _ resource: ConfigResource
    ) throws(ClusterError) -> TopicImage? {
        guard resource.kind == .topic, image.usesOwnRecords,
            let topic = image.topics[resource.name],
            topic.definition.isMirror,
            !TopicDefinition(values.reduce(into: image.overrides(of: resource)) { $0[$1.0] = $1.1 })
                .isMirror
        else { return nil }
        try checkClosure(against: .opening)
        // The change is one batch, so a topic of any size gets a batch to itself.
        guard records.isEmpty || 2 * topic.partitions.count < room else { throw .tooManyChanges }
        return topic
    }

    /// Makes each partition begin a new leader epoch, which is the first with records of this cluster.
    mutating func open(_ topic: TopicImage, now: Timestamp) {
        if image.closure?.phase == .standby { add(ClusterClosure.record(nil)) }
        // The other cluster may have been too old to mark its tables.
        if topic.name == SchemasTopic.name { setHasUnmarkedTables(true) }
        guard image.overrides(of: .topic(topic.name))[TopicSettings.mirrorName] == nil else {
            return failOver(to: topic, now: now)
        }
        for (index, partition) in topic.partitions.enumerated() {
            let key: PartitionKey = PartitionKey(topic: topic.id, partition: Int32(index))
            var opened: PartitionImage = partition
            opened.openedEpoch = partition.nextLeaderEpoch
            opened.requestNewEpoch()
            change(key, to: opened)
        }
    }

    /// Opens a topic with leader epochs and schema ids that the other cluster cannot have given.
    ///
    /// A merged table may have changes that the copy of its input lacks, so the input counts a loss.
    private mutating func failOver(to topic: TopicImage, now: Timestamp) {
        let epoch: LeaderEpoch = DeclaredRestore.epoch(after: [topic], now: now)
        let isInput: Bool = image.mergedTable(of: topic.name) != nil
        for index in topic.partitions.indices {
            let key: PartitionKey = PartitionKey(topic: topic.id, partition: Int32(index))
            endEpoch(of: key)
            guard var opened = image.partition(key) else { continue }
            opened.openedEpoch = epoch
            if isInput { opened.lossCount += 1 }
            replace(key, with: opened, in: epoch)
        }
        add(SchemasTopic.failover(at: now))
    }

}
