package import Bytes

/// What the share coordinators are to do for a group, once the group's note of it is committed.
package struct ShareStateOrder: Sendable, Equatable {
    /// An order without partitions is complete from the start.
    package let partitions: PartitionSet
    /// The state epoch in which they begin anew; nil if their state is deleted.
    package let stateEpoch: Int32?
}

/// What an administrator wants of a share group without members.
package enum ShareGroupCommand: Sendable {
    /// Gives partitions new start offsets, and creates the group if there is none.
    case reset(PartitionSet)
    /// Deletes the state of these topics; nil for all.
    case delete(Set<Uuid>?)
}

extension ShareGroup {
    /// Orders the state of partitions that are subscribed to and have none; this also repeats what has failed.
    mutating func orderMissingState(_ topics: TopicDirectory) -> ShareStateOrder? {
        var missing = PartitionSet()
        for name in roster.subscriptions.topicNames.keys {
            guard let (id, count) = topics.topic(name), partitions.initialized[id].count < count
            else { continue }
            missing.insert(
                contentsOf: Set(0..<count).subtracting(partitions.initialized[id]), of: id)
        }
        isSettled = missing.isEmpty
        guard !missing.isEmpty, !hasOrder else { return nil }
        hasOrder = true
        partitions.beginInitializing(missing, topics)
        return ShareStateOrder(partitions: missing, stateEpoch: roster.epoch)
    }

    /// Begins a command; nil while another order is under way.
    mutating func order(_ command: ShareGroupCommand, _ topics: TopicDirectory) throws(GroupError)
        -> ShareStateOrder?
    {
        guard roster.members.isEmpty else { throw .notEmpty }
        guard !hasOrder else { return nil }
        switch command {
        case .reset(let chosen):
            hasOrder = !chosen.isEmpty
            // A higher state epoch fences leaders that still have the state of an earlier reset.
            if !chosen.isDisjoint(with: partitions.initialized.union(partitions.initializing)) {
                roster.moveEpoch()
            }
            partitions.beginInitializing(chosen, topics)
            return ShareStateOrder(partitions: chosen, stateEpoch: roster.epoch)
        case .delete(let chosen):
            var gone = PartitionSet()
            for id in partitions.names.keys where chosen?.contains(id) ?? true {
                guard let count = topics.name(id).flatMap(topics.topic)?.partitionCount else {
                    continue
                }
                gone.insert(contentsOf: Set(0..<count), of: id)
                partitions.beginDeleting(id)
            }
            hasOrder = !gone.isEmpty
            return ShareStateOrder(partitions: gone, stateEpoch: nil)
        }
    }

    /// Notes the partitions for which an order was carried out.
    mutating func complete(_ order: ShareStateOrder, for done: PartitionSet) {
        isSettled = false
        if order.stateEpoch == nil {
            for (id, indexes) in order.partitions.topics where done[id] == indexes {
                partitions.forget(id)
            }
        } else {
            partitions.initialized = partitions.initialized.union(
                partitions.initializing.intersection(done))
            partitions.initializing = partitions.initializing.subtracting(done)
        }
    }
}
