import KafkaProtocol
import LogEngine
import Telemetry

/// Memory accounting for groups and committed offsets, so that clients cannot exhaust the broker's memory.
///
/// Each partition enters its estimated size in a shared ledger, and asks the ledger before it grows. New groups and
/// offsets are refused below the limit, which leaves space for existing ones to grow. The constants in the size
/// estimates stand for the fixed overhead of a value and its table entry.
extension OffsetsPartition {
    /// Updates the ledger with the current size of this partition's groups and offsets.
    func updateLedger(_ state: inout State) {
        let byteCount = state.groups.byteCount + state.offsets.byteCount
        memory.enter(byteCount - state.entered, in: .groups)
        state.entered = byteCount
    }

    /// Updates the ledger after a load; loaded state is always kept, whatever its size.
    func updateLedgerAfterLoading(_ state: inout State) {
        updateLedger(&state)
        state.loaded = state.entered
        memory.noteLoaded(state.loaded, in: .groups)
    }

    /// Whether the ledger lets the group grow to `byteCount`; a change that does not enlarge it is always allowed.
    ///
    /// A member that joins an existing group does not count as new, because a restarted consumer has a new member id.
    func hasRoom(
        for draft: GroupChange, taking byteCount: Int, _ state: borrowing State
    ) -> Bool {
        let isNew: Bool = draft.before == nil
        let history: Int = isNew ? RebalanceHistory.byteCount(afterFirst: draft.causes) : 0
        return memory.mayKeep(
            byteCount + history - state.groups.byteCount(of: draft.id), in: .groups, isNew: isNew)
    }

    /// Sets `refusals` for the offsets that do not fit into memory.
    ///
    /// An offset that replaces another needs only the difference in size. It counts as new only if its metadata has
    /// become much longer.
    func refuse(
        _ refusals: inout [GroupError?], of request: CommitRequest, to groupID: String,
        by producer: ProducerID?, _ state: borrowing State
    ) {
        var growth = !state.groups.contains(groupID) ? Group.minByteCount + groupID.utf8.count : 0
        for (index, (partition, committed)) in request.offsets.enumerated()
        where refusals[index] == nil {
            let replaced = state.offsets[groupID, partition, by: producer]
            let more =
                committed.byteCount(of: partition) - (replaced?.byteCount(of: partition) ?? 0)
            // A transaction's first commit replaces no pending offset, but is not new if the group has committed
            // before.
            let known = replaced ?? state.offsets[groupID, partition]
            let isNew = known.map { committed.hasMuchLongerMetadata(than: $0) } ?? true
            if memory.mayKeep(growth + more, in: .groups, isNew: isNew) {
                growth += max(more, 0)
            } else {
                refusals[index] = .offsetsFull
            }
        }
    }
}

// MARK: - What takes how much

extension Group {
    /// The estimated size of an empty group, in bytes.
    static let minByteCount = 512

    /// The group's estimated size in memory, in bytes.
    var byteCount: Int {
        switch self {
        case .classic(let group): group.byteCount
        case .consumer(let group): group.byteCount
        case .share(let group): group.roster.byteCount + group.partitions.byteCount
        case .streams(let group): group.byteCount
        }
    }

}

extension CommittedOffset {
    /// Metadata lengths are compared in steps of this many bytes, so that small variations do not make an offset new.
    private static let metadataStep = 256

    /// Whether this offset's metadata needs more steps than that of `before`; empty metadata counts as one step.
    fileprivate func hasMuchLongerMetadata(than before: CommittedOffset) -> Bool {
        func steps(_ metadata: String) -> Int {
            max(1, (metadata.utf8.count + Self.metadataStep - 1) / Self.metadataStep)
        }
        return steps(metadata) > steps(before.metadata)
    }

    /// The offset's estimated size in memory, in bytes.
    func byteCount(of partition: TopicPartition) -> Int {
        192 + partition.topic.keptByteCount + metadata.keptByteCount
    }
}

extension ClassicGroup {
    fileprivate var byteCount: Int {
        members.reduce(Group.minByteCount + id.utf8.count) { $0 + $1.byteCount }
            + pendingMembers.keys.reduce(0) { $0 + 64 + $1.keptByteCount }
    }
}

extension ClassicGroup.Member {
    fileprivate var byteCount: Int {
        // The id is also stored in the set of members that have yet to send SyncGroup.
        var sum = 384 + id.keptByteCount + clientID.keptByteCount + clientHost.keptByteCount
        sum += (instanceID?.keptByteCount ?? 0) + assignment.count
        for (name, metadata) in protocols {
            sum += 64 + name.keptByteCount + metadata.count
        }
        return sum
    }
}

extension ConsumerGroup {
    fileprivate var byteCount: Int {
        var sum = Group.minByteCount + id.utf8.count
        for member in members { sum += member.byteCount }
        for target in targets.values { sum += 64 + target.byteCount }
        for (regex, topics) in matches {
            sum += 128 + regex.keptByteCount + topics.keptByteCount
        }
        for each in visibilities.values { sum += 160 + each.hidden.keptByteCount }
        for partitions in owners.values { sum += 128 + 48 * partitions.count }
        return sum + 64 * (subscriptions.topicNames.count + subscriptions.patterns.count)
    }
}

extension ConsumerGroup.Member {
    fileprivate var byteCount: Int {
        var sum = 640 + id.keptByteCount + clientID.keptByteCount + clientHost.keptByteCount
        for text in [instanceID, rackID, topicRegex, assignor] { sum += text?.keptByteCount ?? 0 }
        sum += topicNamesByteCount + assigned.byteCount + pendingRevocation.byteCount
        sum += assignmentEpochs.byteCount
        for known in classic?.protocols ?? [] {
            sum += 64 + known.name.keptByteCount + known.metadata.count
        }
        return sum
    }
}

extension PartitionSet {
    fileprivate var byteCount: Int {
        topics.values.reduce(0) { $0 + 96 + 8 * $1.count }
    }
}

extension Set<String> {
    /// The set's estimated size in memory, in bytes.
    var keptByteCount: Int {
        reduce(0) { $0 + 32 + $1.keptByteCount }
    }
}
