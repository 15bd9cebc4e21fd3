import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Syscalls

extension Controller {
    /// Counts a loss for every partition, and skips the leader epochs and schema ids that may have been given since a backup.
    ///
    /// All brokers of a restored cluster ask for that before they register, and the first one gets it. The
    /// ``DeclaredRestore`` comes last, so that the next request does all of it again after a crash in the middle.
    func declareRestore(for broker: Int32, now: Timestamp) throws(ClusterError) {
        let image = try decide(now: now) { $0.image }.value
        let registered = image.brokers[broker]?.epoch ?? -1
        let isDeclared = DeclaredRestore(in: image).map { $0.offset.rawValue > registered } ?? false
        guard !isDeclared, !image.isMigrating else { return }
        let epoch = DeclaredRestore.epoch(after: image, now: now)
        var rest = image.topics.all.sorted { $0.id < $1.id }.flatMap { topic in
            topic.allPartitions.indices.map { PartitionKey(topic: topic.id, partition: Int32($0)) }
        }[...]
        _ = try decideInPieces(now: now) { draft in
            draft.endOpenTransaction()
            while draft.room > 4, let key = rest.popFirst() {
                draft.noteRestore(of: key, in: epoch)
            }
            guard rest.isEmpty else { return true }
            // The schema registry's topic may have been created after the backup.
            draft.add(SchemasTopic.loss(after: draft.image))
            draft.add(DeclaredRestore(offset: draft.offsetOfNextRecord, epoch: epoch).record)
            return false
        }
    }
}

extension Draft {
    fileprivate mutating func noteRestore(of key: PartitionKey, in epoch: LeaderEpoch) {
        endEpoch(of: key)
        guard var partition = image.partition(key) else { return }
        if image.usesOwnRecords {
            partition.uncleanEpoch = epoch
            partition.lossCount += 1
        }
        replace(key, with: partition, in: epoch)
    }

    /// Writes a partition as a whole, since a change can raise its leader epoch only by one.
    mutating func replace(
        _ key: PartitionKey, with partition: PartitionImage, in epoch: LeaderEpoch
    ) {
        var record = PartitionRecord(partition, index: key.partition, topic: key.topic)
        record.leaderEpoch = epoch.rawValue
        record.partitionEpoch += 1
        add(.partition(record))
    }
}
