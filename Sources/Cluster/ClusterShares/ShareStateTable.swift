import KafkaProtocol
import LogEngine
import Telemetry

/// The share partitions that one partition of `__share_group_state` holds.
///
/// Its states change only by records, so a coordinator that reads the log has the table of the one that wrote it.
struct ShareStateTable {
    struct Entry {
        var state: ShareState
        var leaderEpoch: Int32
        /// The highest leader epoch so far; an initialization does not lower it.
        var fence: Int32
        var snapshotEpoch: Int32
        /// The log is needed from here on.
        var snapshotOffset: Offset
        var initializations: LastInitializations
        var updateCount: Int = 0

        /// The record that makes all earlier ones of the key needless.
        func snapshot(of key: SharePartitionKey) -> ShareStateRecord {
            ShareStateRecord(
                kind: .snapshot, key: key, state: state, leaderEpoch: leaderEpoch,
                snapshotEpoch: snapshotEpoch &+ 1)
        }
    }

    private(set) var entries: [SharePartitionKey: Entry] = [:]
    private(set) var byteCount: Int = 0

    /// What the entry of its key is after a record, and by how many bytes the table grows.
    func effect(of record: ShareStateRecord, at offset: Offset) -> (entry: Entry?, growth: Int) {
        func size(_ entry: Entry?) -> Int {
            guard let state = entry?.state else { return 0 }
            return 256 + record.key.groupID.keptByteCount + 32 * state.batches.count
                + 16 * state.epochs.entries.count
        }
        var entry = entries[record.key]
        let before = size(entry)
        let fence = max(entry?.fence ?? -1, record.leaderEpoch)
        switch record.kind {
        case .tombstone: entry = nil
        case .snapshot:
            entry = Entry(
                state: record.state, leaderEpoch: record.leaderEpoch, fence: fence,
                snapshotEpoch: record.snapshotEpoch, snapshotOffset: offset,
                initializations: entry?.initializations ?? LastInitializations())
        case .update:
            // Without an entry its snapshot was pruned, and a later one follows.
            entry?.state.merge(record.state)
            if record.leaderEpoch != -1 { entry?.leaderEpoch = record.leaderEpoch }
            entry?.fence = fence
            entry?.updateCount += 1
        }
        return (entry, size(entry) - before)
    }

    mutating func apply(_ effect: (entry: Entry?, growth: Int), to key: SharePartitionKey) {
        entries[key] = effect.entry
        byteCount += effect.growth
    }

    /// Notes a call whose record, if it has one, was applied.
    mutating func note(_ call: ShareStateCall) {
        if call.kind == .initialize { entries[call.key]?.initializations.note(call) }
    }

    /// The answer to a call, and the record that must be committed first.
    ///
    /// `exists` says whether the cluster has the partition.
    func decide(_ call: ShareStateCall, exists: Bool) -> (ShareStateAnswer, ShareStateRecord?) {
        let key = call.key
        let entry = entries[call.key]
        if let refusal = Self.refusal(of: call, entry) { return (refusal, nil) }
        guard exists else { return (.unknownPartition, nil) }
        var answer = ShareStateAnswer(.none)
        if entry?.initializations.supersede(call) == true { return (answer, nil) }
        var state = call.state
        switch (call.kind, entry) {
        case (.initialize, _):
            // A repetition must not erase what the group has consumed since.
            if state.startOffset == -1, state.stateEpoch == entry?.state.stateEpoch {
                return (answer, nil)
            }
            state.deliveryCompleteCount = state.startOffset == -1 ? -1 : 0
            let epoch = (entry?.snapshotEpoch ?? -1) &+ 1
            var snapshot = ShareStateRecord(
                kind: .snapshot, key: key, state: state, snapshotEpoch: epoch)
            // Within a state epoch only the leader epoch keeps earlier leaders out.
            if let entry, entry.state.stateEpoch == state.stateEpoch {
                snapshot.leaderEpoch = entry.leaderEpoch
            }
            snapshot.leaderEpoch = max(snapshot.leaderEpoch, call.leaderEpoch)
            return (answer, snapshot)
        case (.delete, _?): return (answer, .init(kind: .tombstone, key: key))
        case (.summarize, _), (_, nil):
            answer.state = entry?.state ?? ShareState()
            answer.leaderEpoch = entry?.leaderEpoch ?? 0
            answer.state.batches = []
            return (answer, nil)
        case (.read, let entry?), (.write, let entry?):
            // Every read writes: its commit proves that no other coordinator has a newer state.
            if call.kind == .read { answer.state = entry.state }
            if call.kind == .read
                || state.startOffset != -1 && state.startOffset < entry.state.startOffset
            {
                state.startOffset = entry.state.startOffset
                state.deliveryCompleteCount = entry.state.deliveryCompleteCount
            }
            let update = ShareStateRecord(
                kind: .update, key: key, state: state,
                leaderEpoch: call.kind == .read ? call.leaderEpoch : entry.leaderEpoch,
                snapshotEpoch: entry.snapshotEpoch)
            return (answer, update)
        }
    }

    private static func refusal(of call: ShareStateCall, _ entry: Entry?) -> ShareStateAnswer? {
        guard call.key.partition >= 0 else {
            return .init(.invalidRequest, "The partition id cannot be a negative number.")
        }
        guard call.key.groupID.utf8.count <= Int16.max else { return .init(.invalidGroupId) }
        guard call.state.batches.allSatisfy({ $0.isValid }) else {
            return .init(.invalidRequest, "The offsets of a state batch are not valid.")
        }
        let isRewind: Bool = call.rewindEpoch != -1
        guard let entry else {
            guard call.kind == .read || call.kind == .write || isRewind else { return nil }
            let verb = call.kind == .read ? "Read" : "Write"
            return .init(
                .invalidRequest, "\(verb) operation on uninitialized share partition not allowed.")
        }
        let isOfLeader: Bool = call.kind == .read || call.kind == .write && call.leaderEpoch != -1
        // A rewind is stored with the leader epoch of the coordinator's image, so it must be of that leader.
        if isOfLeader && call.leaderEpoch < entry.fence
            || isRewind && call.rewindEpoch < max(entry.fence, call.leaderEpoch)
        {
            return .init(
                .fencedLeaderEpoch,
                "The leader epoch in the request is older than the epoch on the broker.")
        }
        if call.kind == .write || call.kind == .initialize, call.state.stateEpoch != -1,
            call.state.stateEpoch < entry.state.stateEpoch
        {
            return .init(
                .fencedStateEpoch,
                "The coordinator rejected the request because the state epoch did not match.")
        }
        return nil
    }
}
