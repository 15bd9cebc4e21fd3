import Bytes
import KafkaProtocol
import LogEngine

/// The offsets of the groups of a partition: the committed ones, and those of open transactions.
///
/// Changes are applied in log order, both while serving and while loading.
struct GroupOffsets: Sendable {
    private var committed = CommittedOffsets()
    private var pending = PendingOffsets()
    var refusals: SwitchRefusals = SwitchRefusals()

    /// About what all of them take, in bytes.
    var byteCount: Int { committed.byteCount + pending.byteCount + refusals.byteCount }

    /// The groups of which there is an offset, be it only a pending one.
    var groups: Set<String> { Set(committed.groups).union(pending.groups) }

    /// What a group has committed.
    subscript(group: String) -> [TopicPartition: CommittedOffset] { committed[group] }

    subscript(group: String, partition: TopicPartition) -> CommittedOffset? {
        committed[group, partition]
    }

    /// The offset that a new commit would replace: the producer's pending one, or the committed one for nil.
    subscript(
        group: String, partition: TopicPartition, by producer: ProducerID?
    ) -> CommittedOffset? {
        guard let producer else { return committed[group, partition] }
        return pending[group, partition, by: producer]
    }

    /// Whether a group has neither committed nor pending offsets.
    func hasNone(_ group: String) -> Bool {
        committed[group].isEmpty && !pending.contains(group)
    }

    /// Whether an open transaction has committed something for the group.
    func isPending(_ group: String) -> Bool { pending.contains(group) }

    /// Whether an open transaction has committed an offset of the partition (O-7).
    func isPending(_ group: String, _ partition: TopicPartition) -> Bool {
        pending.contains(group, partition)
    }

    /// The partitions of which a group has an offset, be it only a pending one, in order.
    func partitions(of group: String) -> [TopicPartition] {
        Set(committed[group].keys).union(pending.partitions(of: group)).sorted()
    }

    /// Like ``partitions(of:)``, but filters by topic before it sorts.
    func partitions(of group: String, in topics: Set<String>) -> [TopicPartition] {
        Set(committed[group].keys.filter { topics.contains($0.topic) })
            .union(pending.partitions(of: group).filter { topics.contains($0.topic) }).sorted()
    }

    /// The ids of the topics for which a group has a committed or pending offset under a partition's name.
    func topicIDs(_ group: String, _ partition: TopicPartition) -> [Uuid] {
        (pending.offsets(group, partition) + [committed[group, partition]]).compactMap {
            $0?.topicID
        }
    }

    // MARK: What happens

    /// Takes in a commit: one of a transaction waits for its end.
    mutating func commit(
        _ offset: CommittedOffset, _ group: String, _ partition: TopicPartition,
        by producer: ProducerID?
    ) {
        if let producer {
            pending.note(offset, group, partition, by: producer)
        } else {
            committed[group, partition] = offset
        }
    }

    /// Takes in a tombstone: it drops what is pending as well.
    mutating func forget(_ group: String, _ partition: TopicPartition) {
        committed[group, partition] = nil
        pending.forget(group, partition)
    }

    /// Applies or drops a producer's pending offsets when its transaction ends.
    ///
    /// An offset that was committed later in the log stays. Compaction keeps the last record of a key, so a reload
    /// would otherwise give another result.
    mutating func end(_ producer: ProducerID, commits: Bool) {
        guard let ended = pending.take(producer), commits else { return }
        for (group, offsets) in ended.byGroup {
            for (partition, offset) in offsets {
                if let known = committed[group, partition],
                    known.recordOffset > offset.recordOffset
                {
                    continue
                }
                committed[group, partition] = offset
            }
        }
    }
}
