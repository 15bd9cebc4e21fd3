package import Bytes
import Syscalls

/// The share partitions whose state the share coordinators must initialize or delete for a group.
///
/// The group first writes this intention to its own log. The plan is carried out once that record is committed.
package struct ShareStatePlan: Sendable, Equatable {
    /// A plan without partitions is complete from the start.
    package let partitions: PartitionSet
    /// The state epoch in which they begin anew; nil if their state is deleted.
    package let stateEpoch: Int32?
    /// The partitions that were created after the group first saw their topic; it consumes them from the beginning.
    package var added: PartitionSet = PartitionSet()
    /// For the topics of an earlier plan that has failed, when that was made, in milliseconds since 1970.
    package var subscribedMs: [Uuid: Int64] = [:]
}

/// What an administrator wants of a share group without members.
package enum ShareGroupCommand: Sendable {
    /// Gives partitions new start offsets, and creates the group if there is none.
    case reset(PartitionSet)
    /// Deletes the state of these topics; nil for all.
    case delete(Set<Uuid>?)
}

extension ShareGroup {
    /// Whether a topic that it subscribes to or knows has a partition without state.
    func lacksState(_ topics: TopicDirectory) -> Bool {
        !partitions.added(in: topics).isEmpty
            || roster.subscriptions.topicNames.keys.contains { name in
                guard let (id, count) = topics.topic(name) else { return false }
                return partitions.initialized[id].count < count
            }
    }

    /// Records the subscribed topics that the group does not know yet.
    ///
    /// A heartbeat records the existing topics as soon as it subscribes. A topic found at any other time was therefore
    /// created after the subscription (`isYounger`), and all its partitions count as added.
    mutating func meetSubscribedTopics(_ topics: TopicDirectory, isYounger: Bool) {
        for name in roster.subscriptions.topicNames.keys {
            guard let (id, count) = topics.topic(name) else { continue }
            partitions.meet(id, named: name, partitionCount: isYounger ? 0 : count)
        }
    }

    /// Plans the missing state of subscribed or added partitions, including those for which an earlier plan has failed.
    mutating func planMissingState(_ topics: TopicDirectory, at time: Timestamp) -> ShareStatePlan?
    {
        let added = partitions.added(in: topics)
        var missing = added
        for (id, indexes) in partitions.initializing.topics
        where roster.subscriptions.topicNames[partitions.names[id] ?? ""] != nil {
            missing.insert(contentsOf: indexes.subtracting(partitions.initialized[id]), of: id)
        }
        guard !missing.isEmpty else { return nil }
        isSettled = false
        let earlier: [Uuid: Int64] = partitions.subscribedMs
        for id in missing.subtracting(added).topics.keys where earlier[id] == nil {
            partitions.subscribedMs[id] = time.rawValue
        }
        guard !hasPlan else { return nil }
        hasPlan = true
        return ShareStatePlan(
            partitions: missing, stateEpoch: roster.epoch, added: added, subscribedMs: earlier)
    }

    /// The topics whose deletion has failed, and can be finished now.
    var unfinishedDeletions: Set<Uuid> {
        hasPlan || !roster.members.isEmpty ? [] : partitions.deleting
    }

    /// Begins a command; nil while another plan is under way.
    mutating func plan(_ command: ShareGroupCommand, _ topics: TopicDirectory) throws(GroupError)
        -> ShareStatePlan?
    {
        guard roster.members.isEmpty else { throw .notEmpty }
        guard !hasPlan else { return nil }
        switch command {
        case .reset(let chosen):
            hasPlan = !chosen.isEmpty
            // A higher state epoch fences leaders that still have the state of an earlier reset.
            if chosen.topics.keys.contains(where: { partitions.knows($0) }) { roster.moveEpoch() }
            for id in chosen.topics.keys {
                guard let name = topics.name(id), let topic = topics.topic(name) else { continue }
                partitions.meet(id, named: name, partitionCount: topic.partitionCount)
            }
            return ShareStatePlan(partitions: chosen, stateEpoch: roster.epoch)
        case .delete(let chosen):
            var gone = PartitionSet()
            for id in partitions.names.keys where chosen?.contains(id) ?? true {
                guard let count = topics.name(id).flatMap(topics.topic)?.partitionCount else {
                    continue
                }
                gone.insert(contentsOf: Set(0..<count), of: id)
                partitions.beginDeleting(id)
            }
            hasPlan = !gone.isEmpty
            return ShareStatePlan(partitions: gone, stateEpoch: nil)
        }
    }

    /// Notes the partitions for which a plan was carried out.
    mutating func complete(_ plan: ShareStatePlan, for done: PartitionSet) {
        isSettled = false
        hasFailed = done != plan.partitions
        for (id, indexes) in done.topics {
            if plan.stateEpoch != nil, partitions.knows(id) {
                partitions.initialized.insert(contentsOf: indexes, of: id)
            } else if indexes == plan.partitions[id], partitions.deleting.contains(id) {
                partitions.forget(id)
            }
        }
        partitions.initializing = partitions.initializing.subtracting(partitions.initialized)
        partitions.subscribedMs = partitions.subscribedMs.filter {
            !partitions.initializing[$0.key].isEmpty
        }
    }
}
