import Configuration
import KafkaProtocol
import LogEngine

/// Where a group begins in the children of a rescaling: at its offset in the parent, or where the copies end.
///
/// Only an offset from before the switch is inherited. So each later commit for a parent also stores an offset for every
/// child that has none: the inherited one, or -1, which to clients means none.
extension GroupOffsets {
    typealias Commit = (partition: TopicPartition, committed: CommittedOffset)

    /// Returns the offset of a child for which none is stored; nil if it has nothing to inherit.
    func inherited(by child: TopicPartition, in group: String, _ scaling: TopicScaling)
        -> CommittedOffset?
    {
        guard let (index, copiedEnd) = scaling.origin(of: child.partition.rawValue) else {
            return nil
        }
        let parent = TopicPartition(topic: child.topic, partition: PartitionIndex(rawValue: index))
        guard var found = self[group, parent] ?? inherited(by: parent, in: group, scaling) else {
            return nil
        }
        found.offset = min(found.offset, copiedEnd)
        // The child has leader epochs of its own.
        found.leaderEpoch = -1
        return found
    }

    /// Returns the partitions in which a group has a stored or an inherited offset, in order.
    func partitionsWithOffsets(of group: String, _ scaling: (String) -> TopicScaling?)
        -> [TopicPartition]
    {
        var all: Set<TopicPartition> = Set(self[group].keys)
        for topic in Set(all.map(\.topic)) {
            guard let scaling = scaling(topic) else { continue }
            for index in scaling.steps.flatMap(\.children) {
                let child = TopicPartition(topic: topic, partition: PartitionIndex(rawValue: index))
                let found: CommittedOffset? =
                    self[group, child] ?? inherited(by: child, in: group, scaling)
                if found?.offset ?? -1 >= 0 { all.insert(child) } else { all.remove(child) }
            }
        }
        return all.sorted()
    }

    /// Returns the offsets of children that must be stored with a commit.
    func bequests(of commits: [Commit], by group: String, _ scalings: [String: TopicScaling])
        -> [Commit]
    {
        let named: Set<TopicPartition> = Set(commits.map(\.partition))
        var bequests: [Commit] = []
        for (parent, new) in commits {
            guard let scaling = scalings[parent.topic] else { continue }
            for index in scaling.children(of: parent.partition.rawValue) {
                let child = TopicPartition(
                    topic: parent.topic, partition: PartitionIndex(rawValue: index))
                guard self[group, child] == nil, !named.contains(child), !isPending(group, child)
                else { continue }
                let old: CommittedOffset? = inherited(by: child, in: group, scaling)
                var bequest: CommittedOffset = CommittedOffset(
                    offset: old.flatMap { $0.isOf(topic: new.topicID) ? $0.offset : nil } ?? -1,
                    commitTimestamp: new.commitTimestamp)
                bequest.topicID = new.topicID
                bequests.append((child, bequest))
            }
        }
        return bequests
    }
}
