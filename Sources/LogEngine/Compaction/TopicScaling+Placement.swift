package import Configuration
package import KafkaProtocol
package import Syscalls

/// After a rescaling, a record is a row only in the partition to which its key hashes.
///
/// The records that a parent keeps of the keys that have left it are its *moved keys*.
extension TopicScaling {
    /// Says which records of a partition are no moved keys; nil if there can be none.
    ///
    /// With `steps` only so many of the first rescalings count.
    package func keyFilter(of partition: Int32, afterSteps count: Int = .max) -> PartitionKeyFilter?
    {
        guard let step = steps.prefix(count).last, partition < step.children.lowerBound,
            let hash = KeyPartitioner(rawValue: partitioner)
        else { return nil }
        return PartitionKeyFilter(hash, partition: partition, of: Int(step.children.upperBound))
    }

    /// Says which records a consumer who reads so many partitions gets of one; nil if it gets all from `offset` on.
    package func keyFilter(forConsumerOf partition: Int32, among count: Int32, at offset: Offset)
        -> PartitionKeyFilter?
    {
        guard
            let last = steps.lastIndex(where: {
                $0.hidesMovedKeys && $0.children.upperBound <= count
            }),
            let end = steps[last].ends.dropFirst(Int(partition)).first, offset.rawValue < end
        else { return nil }
        return keyFilter(of: partition, afterSteps: last + 1)
    }
}

extension TopicConfiguration {
    /// How long a parent keeps its moved keys after the switch.
    ///
    /// A reader that has not noticed the children gets as much time as one that lacks a tombstone, unless that would
    /// delay an erasure.
    package var movedKeysRetentionMs: Int64 { min(deleteRetentionMs, maxCompactionLagMs) }

    /// Says which records of a partition compaction keeps by now; nil if it removes no moved keys.
    package func removalOfMovedKeys(in partition: Int32, now: Timestamp) -> PartitionKeyFilter? {
        guard let scaling = definition.state.scaling else { return nil }
        let latestMs: Int64 = now.earlier(byMilliseconds: movedKeysRetentionMs).rawValue
        return scaling.keyFilter(
            of: partition, afterSteps: scaling.steps.count { $0.timeMs <= latestMs })
    }
}
