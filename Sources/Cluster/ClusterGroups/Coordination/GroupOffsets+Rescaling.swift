import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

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
        let parent: TopicPartition = child.sibling(index)
        guard var found = self[group, parent] ?? inherited(by: parent, in: group, scaling) else {
            return nil
        }
        found.offset = min(found.offset, copiedEnd)
        // The child has leader epochs of its own.
        found.leaderEpoch = -1
        return found
    }

    /// Whether an open transaction may change what a child inherits.
    func isInheritancePending(of child: TopicPartition, in group: String, _ scaling: TopicScaling)
        -> Bool
    {
        guard self[group, child] == nil,
            let (index, _) = scaling.origin(of: child.partition.rawValue)
        else { return false }
        let parent: TopicPartition = child.sibling(index)
        return isPending(group, parent) || isInheritancePending(of: parent, in: group, scaling)
    }

    /// Returns the time of a parent's last switch, if a commit may be for moved records that were fetched before it.
    func timeOfSwitch(
        crossedBy commit: Commit, of group: String, _ scaling: TopicScaling, now: Timestamp
    ) -> Int64? {
        let parent: TopicPartition = commit.partition
        let index: Int32 = parent.partition.rawValue
        guard let step = scaling.steps.last(where: \.hidesMovedKeys),
            index < step.children.lowerBound
        else { return nil }
        guard let old = self[group, parent] ?? inherited(by: parent, in: group, scaling),
            old.isOf(topic: commit.committed.topicID), old.offset >= 0
        else {
            // A consumer that was reading at the switch polls again within five minutes by default.
            let ageMs: Int64 = now.milliseconds(since: Timestamp(rawValue: step.timeMs))
            return step.ends[Int(index)] > 0 && ageMs < 300_000 ? step.timeMs : nil
        }
        guard old.offset < min(commit.committed.offset, step.ends[Int(index)]) else { return nil }
        let isFirst: Bool =
            old.commitTimestamp.rawValue < step.timeMs
            || scaling.children(of: index).contains { self[group, parent.sibling($0)] == nil }
        return isFirst ? step.timeMs : nil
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
                let child: TopicPartition = parent.sibling(index)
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

extension TopicPartition {
    /// Another partition of the same topic.
    fileprivate func sibling(_ index: Int32) -> TopicPartition {
        TopicPartition(topic: topic, partition: PartitionIndex(rawValue: index))
    }
}
