import Bytes
package import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Raft
import Scheduling
package import Syscalls

/// The disk I/O that the Raft state machine asks for: election state, appends, truncations and snapshots.
///
/// Each result goes back to the state machine as an event. A follower's append is reported only after its sync, so the
/// follower never acknowledges records that a crash could lose. The work runs on ``RaftQuorum/logWork``, except for the
/// controller's appends.
extension RaftQuorum {
    // MARK: Election state

    /// Writes the file `quorum-state`, unless there is a newer state meanwhile.
    func save(_ election: ElectionState) {
        guard state.withLock({ $0.node.election == election }) else { return }
        // A vote for itself may not use the reserved space: a node with a full disk must not become the leader.
        let isOwnVote = state.withLock { election.vote?.id == $0.node.local.key.id }
        guard isOwnVote ? store(election) : insist(on: { store(election) }) else {
            let retryAt = Moment(clock().advanced(byMilliseconds: Self.saveRetryMs))
            let deadline = state.withLock { state in
                state.unsaved = (election, retryAt)
                return state.deadline
            }
            return setTimer(to: deadline)
        }
        step(.saved(election), mayWait: true)
    }

    private func store(_ election: ElectionState) -> Bool {
        var file = Replacements(on: log.disk)
        let version = state.withLock { $0.node.memberships.latest.version }
        do throws(Errno) {
            try QuorumState(election, version: version).store(with: &file)
            try file.place()
            return true
        } catch {
            return false
        }
    }

    /// The pause before the election state is written again; it is short, because the node does nothing meanwhile.
    private static let saveRetryMs: Int64 = 100

    /// Retries a failed write of the election state.
    func retrySave(mayWait: Bool) {
        let unsaved = state.withLock { state in
            defer { state.unsaved = nil }
            return state.unsaved
        }
        guard let unsaved else { return }
        logWork.add(mayWait: mayWait) { [self] in save(unsaved.election) }
    }

    // MARK: A full disk

    /// Runs a follower's write, and retries it with the reserved disk space if it fails.
    ///
    /// This lets a node with a full disk learn of new leaders, and of deletions that free space. If the retry fails
    /// too, the reserve is not released again until the log accepts records: other writers take a part each time.
    private func insist(on write: () -> Bool) -> Bool {
        if write() { return true }
        guard state.withLock({ $0.refusedSince == nil }) else { return false }
        if Reserve(on: log.disk).lend(to: write) { return true }
        let now = clock()
        state.withLock { $0.refusedSince = now }
        return false
    }

    /// Whether the disk has been refusing the leader's records for at least `milliseconds`.
    package func isRefused(forMs milliseconds: Int64) -> Bool {
        let since = state.withLock { $0.refusedSince }
        return since.map { clock().milliseconds(since: $0) >= milliseconds } ?? false
    }

    // MARK: Tasks

    func perform(_ task: LogTask, _ payload: [UInt8]) {
        switch task {
        case .write(let batch): write(batch)
        case .append(let batches): append(batches, payload)
        case .truncate(let offset):
            state.withLock { $0.observer }?.quorumCuts(from: Offset(offset))
            finish(.truncated) { now throws(LogError) in
                try log.truncate(to: Offset(offset), now: now)
            }
        case .store(let chunk): store(chunk, payload)
        case .install(let snapshot): install(snapshot)
        }
    }

    private func finish(
        _ result: LogResult, _ body: (Timestamp) throws(LogError) -> Void
    ) {
        do throws(LogError) {
            try body(state.withLock { $0.wallTime })
            step(.finished(result), mayWait: true)
        } catch {
            step(.finished(.failed), mayWait: true)
            if log.failure != nil { step(.logFailed, mayWait: true) }
        }
    }

    /// Writes a batch of the leader's own, if the node still leads in its epoch.
    func write(_ batch: ControlBatch) {
        step(mayWait: true) { state in
            let written = state.write(batch, to: log)
            return .finished(written.map { .appended([$0]) } ?? .failed)
        }
        log.requestSync()
    }

    /// Appends the leader's batches.
    ///
    /// The task is finished when they are synced.
    private func append(_ batches: [LogBatch], _ payload: [UInt8]) {
        let wallTime = state.withLock { $0.wallTime }
        var count = 0
        let isAppended = insist {
            count = log.append(unsafe payload.span.bytes, first: batches.count, now: wallTime)
            return count > 0
        }
        guard isAppended else { return step(.finished(.failed), mayWait: true) }
        state.withLock { $0.unsynced = Array(batches.prefix(count)) }
        log.requestSync()
        // A concurrent sync may have covered the batches before `unsynced` was set; no later sync would report them.
        if log.syncedEnd >= Offset(batches[count - 1].end) { noteSync() }
    }

    // MARK: Snapshots

    /// Writes bytes of a snapshot that the leader sends.
    private func store(_ chunk: SnapshotChunk, _ payload: [UInt8]) {
        let isStored = insist {
            let stored: Void? = try? MetadataSnapshot.store(
                payload, at: Int(chunk.position), of: .init(chunk.snapshot), on: log.disk)
            return stored != nil
        }
        step(.finished(isStored ? .stored : .failed), mayWait: true)
    }

    /// Installs a completely received snapshot, and restarts the log at the snapshot's end offset.
    private func install(_ snapshot: LogPosition) {
        let name = MetadataSnapshot.Name(snapshot)
        let contents = try? MetadataSnapshot.place(name, clusterID: clusterID, on: log.disk)
        guard let contents else { return step(.finished(.failed), mayWait: true) }
        let initial = state.withLock { $0.node.memberships.initial }
        let history = MembershipHistory(
            initial: initial, entries: contents.membershipEntries)
        finish(.installed(history)) { now throws(LogError) in
            try log.restart(at: name.end, now: now)
        }
    }

    /// Writes a snapshot of a committed image, and deletes the records and snapshots before the previous snapshot.
    ///
    /// The previous snapshot and the log after it are kept to rebuild the image if the new snapshot is damaged.
    package func snapshot(_ image: MetadataImage, now: Timestamp) throws(Errno) {
        let end = image.offset.advanced(by: 1)
        // The image is empty, or older than a snapshot that the leader has sent.
        guard end > log.startOffset else { return }
        let membership = state.withLock { $0.node.memberships.membership(before: LogOffset(end)) }
        try MetadataSnapshot.write(image, membership, end: end, on: log.disk, now: now)
        let older = try MetadataSnapshot.all(on: log.disk).dropFirst()
        log.trim(to: older.first?.end ?? .zero, now: now)
        for old in older.dropFirst() {
            try log.disk.remove("\(MetadataLog.directory)/\(old)")
        }
        let newest = MetadataSnapshot.Name(end: end, epoch: image.epoch)
        let start = older.first { $0.end == log.startOffset }
        step(
            .snapshot(newest.position, start: start?.position ?? .zero), mayWait: true)
    }
}

// MARK: - Syncs

extension RaftQuorum: ReplicaObserver {
    func replicaAdvanced(_ replica: Replica) { noteSync() }

    /// A sync of the log has ended, or an upload.
    func noteSync() {
        guard log.failure == nil else { return step(.logFailed, mayWait: true) }
        uploader?.proceed()
        if let election = state.withLock({ $0.takeFirstSaved() }) {
            step(.saved(election), mayWait: true)
        }
        step(mayWait: true) { state in
            // An end that was read before the lock could be of records that a truncation has replaced since.
            let stored: Offset = uploader?.storedEnd ?? Offset(rawValue: .max)
            let synced: LogOffset = LogOffset(min(log.syncedEnd, stored))
            guard let last = state.unsynced.last, last.end <= synced else { return .synced(synced) }
            defer { state.unsynced = [] }
            return .finished(.appended(state.unsynced))
        }
    }
}

extension RaftQuorum.State {
    fileprivate mutating func takeFirstSaved() -> ElectionState? {
        defer { savedByFirstSync = nil }
        return savedByFirstSync
    }

    /// Appends a control batch; nil if the node does not lead in the batch's epoch, or the append fails.
    fileprivate func write(_ batch: ControlBatch, to log: MetadataLog) -> LogBatch? {
        guard node.isLeader, node.election.epoch == batch.epoch else { return nil }
        let bytes = batch.encoded(at: LogOffset(log.endOffset), now: wallTime)
        guard log.append(bytes.bytes, first: 1, now: wallTime) == 1 else { return nil }
        return try? LogBatch.read(from: bytes.bytes).batches.first
    }
}
