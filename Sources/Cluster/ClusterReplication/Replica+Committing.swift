package import ClusterMetadata
import Configuration
package import EventLoop
import KafkaProtocol
package import LogEngine
import Syscalls

/// How soon a log is to be synced.
enum LogSyncRequest: Equatable {
    /// After this delay, so that the sync also covers the appends that arrive meanwhile.
    case idle(milliseconds: Int64)
    case now
    /// The writer of the write-ahead log must first hear of so many new bytes.
    case upload(byteCount: Int)
}

// MARK: - Asking for a sync

/// The way from an append to its acknowledgement.
///
/// 1. A Produce appends its batch, and leaves its loop's mailbox with ``awaitsCommit(of:tell:)``.
/// 2. At the end of its turn the loop calls ``writeAppends()``, which adds the replica to the ``SyncQueue``.
/// 3. A thread of that queue calls ``takeSyncWork()``, syncs without the replica's lock, and calls ``synced(_:)``.
/// 4. ``State/advance()`` raises the high watermark to what all in-sync replicas have. The fetch of a follower and the
///    confirmation of a write-ahead log call it too, so whichever comes last commits the batch.
/// 5. ``tell(_:)`` wakes the loop. The Produce asks again, and is answered.
extension Replica {
    /// Returns whether a batch that was appended here is still to be committed, and if so arranges to wake the loop.
    ///
    /// - Throws: why this broker will not commit it.
    package func awaitsCommit(of batch: AppendedBatch, tell mailbox: Mailbox<LoopEvent>)
        throws(ReplicaError) -> Bool
    {
        try state.withLock { state throws(ReplicaError) in
            let isCurrent: Bool = state.isLeading && state.leaderEpoch == batch.leaderEpoch
            if isCurrent, state.highWatermark >= batch.end { return false }
            if isCurrent, batch.lacksMark, state.leadsForSession { return false }
            if let last = state.lastLed, last.epoch == batch.leaderEpoch,
                last.endOffset >= batch.end
            {
                return false
            }
            try state.checkLeading()
            guard isCurrent else { throw .notLeader(leader: -1, epoch: state.leaderEpoch) }
            state.watch(mailbox)
            return true
        }
    }

    /// Writes the buffered batches, queues the log for a sync, and wakes waiting readers.
    ///
    /// The caller wakes the sync queue after the last of its logs, so that they share a round.
    ///
    /// - Throws: ``ReplicaError/log(_:)``; batches appended since the last call must then not be acknowledged.
    package func writeAppends() throws(ReplicaError) {
        let (loops, sync, failure) = state.withLock { state in
            let failure = state.writeHeld()
            let loops =
                state.isOnline
                ? state.advance().and(state.takeFollowerWatchers()) : state.takeWatchers()
            return (loops, state.takeSyncRequest(), failure)
        }
        request(sync, wakes: false)
        tell(loops)
        if let failure { throw .log(failure) }
    }

    /// Adds the replica to the sync queue; call this after releasing the replica's lock.
    func request(_ sync: LogSyncRequest?, wakes: Bool = true) {
        switch sync {
        case nil: return
        case .now: syncs.add(self, wakes: wakes)
        case .idle(let milliseconds): syncs.add(self, afterMs: milliseconds)
        case .upload(let byteCount):
            requestUpload(byteCount: byteCount)
            request(state.withLock { $0.takeDiskRequest() }, wakes: wakes)
        }
    }

    /// Queues the log for a sync if it needs one: after appends that left it to their caller, and
    /// when somebody waits for it now, or the configuration has changed.
    ///
    /// Without `wakes` the caller wakes the queue, after the last of its logs.
    package func requestSync(wakes: Bool = true) {
        request(state.withLock { $0.takeSyncRequest() }, wakes: wakes)
    }
}

extension Replica.State {
    /// The longest time for which an `async` topic delays a sync, counted from the next round of periodic tasks.
    private static var maxSyncDelayMs: Int64 { 1000 }

    /// Writes the log's buffered batches, and returns the error if that fails.
    fileprivate mutating func writeHeld() -> LogError? {
        do throws(LogError) {
            try log?.writeHeld()
            return nil
        } catch {
            note(error)
            return error
        }
    }

    /// Decides how soon the log must be synced; nil if it is clean or the sync was already requested.
    ///
    /// If acknowledgements wait for the disk, the sync is immediate. Otherwise Kafka's `flush.messages` and `flush.ms`
    /// decide, with a delay of at most a second: continuous syncing would cost a core while nobody waits for it.
    mutating func takeDiskRequest() -> LogSyncRequest? {
        guard let log, log.isDirty, syncRequest != .now else { return nil }
        let unsynced = Int64(syncedEnd.distance(to: log.endOffset))
        if configuration.durability == .sync || durableGoal != nil
            || unsynced >= configuration.flushMessages || configuration.flushMs <= 0
        {
            syncRequest = .now
            return .now
        }
        guard syncRequest == nil else { return nil }
        let request = LogSyncRequest.idle(
            milliseconds: min(configuration.flushMs, Self.maxSyncDelayMs))
        syncRequest = request
        return request
    }
}

// MARK: - Syncing

extension Replica: Syncable {
    /// The disk of its data directory.
    package var syncedDisk: (any Disk)? { files?.disk }

    /// What there is to sync; nothing where the log is out of service.
    package func takeSyncWork() -> SyncWork? {
        state.withLock { state in
            state.syncRequest = nil
            guard state.isOnline, let log = state.log, let work = log.takeSyncWork() else {
                return nil
            }
            state.progress.beginSync(of: log.writtenByteCount)
            return work
        }
    }

    /// Adds these directories to the log's next sync, so that their names become durable.
    package func noteNames(in directories: [String]) {
        state.withLock { $0.log?.noteNames(in: directories) }
    }

    /// Moves the high watermark, and tells who waits for it.
    ///
    /// What is postponed is tried again with the next round of periodic tasks.
    package func synced(_ result: SyncResult) {
        guard !result.isPostponed else { return syncs.add(self, afterMs: 0) }
        let (loops, observer) = state.withLock { state in (state.note(result), state.observer) }
        tell(loops)
        observer?.replicaAdvanced(self)
    }

    /// Calls the observer after each sync, whoever requested the sync.
    package func reportAdvances(to observer: any ReplicaObserver) {
        state.withLock { $0.observer = observer }
    }
}

extension Replica.State {
    /// Applies the result of a sync; a failure takes the log out of service, since a retry proves nothing (ST3).
    ///
    /// - Returns: the event loops to wake, if the high watermark moved or the log went out of service.
    fileprivate mutating func note(_ result: SyncResult) -> [LoopWatch] {
        guard let log else { return [] }
        if let failure = result.failure {
            service = .failed(.disk(failure))
            log.abandon()
            return takeWatchers()
        }
        guard log.synced(result.work) else { return [] }
        syncedEnd = max(syncedEnd, result.work.end)
        progress.endSync()
        let loops = advance()
        guard let goal = durableGoal, goal <= syncedEnd else { return loops }
        durableGoal = nil
        return loops + takeClientWatchers()
    }
}

// MARK: - Committing

extension Replica.State {
    /// Moves the high watermark to what all brokers of the in-sync set have.
    ///
    /// It rests where less is synced than it says: after a change from `async` to `sync` until the
    /// syncs have caught up.
    ///
    /// - Returns: the loops to tell, if it moved.
    mutating func advance() -> [LoopWatch] {
        guard isLeading, inSync.members.count >= minInsyncReplicas else { return [] }
        guard unconfirmedEpoch == nil else { return [] }
        let end = inSync.replicatedEnd(own: acknowledgedEnd)
        guard end > highWatermark else { return [] }
        raiseHighWatermark(to: end)
        let countsSyncs = configuration.durability == .sync && inSync.isAlone
        let written = countsSyncs ? nil : log?.writtenByteCount
        progress.commit(written: written)
        log?.advanced(highWatermark: end)
        let followers: [LoopWatch] = followerWatches.take(highWatermark: end)
        return takeAdvanced().and(followers)
    }

    /// Raises the high watermark, which never passes the end of a log that is in service.
    mutating func raiseHighWatermark(to end: Offset) {
        precondition(end > highWatermark, "a high watermark goes back")
        precondition(
            !isOnline || end <= log?.endOffset ?? .zero,
            "a high watermark passes the end of its log")
        highWatermark = end
    }

    /// The loops that wait for the high watermark, and where it has reached the goal, those that
    /// wait for the last stable offset.
    private mutating func takeAdvanced() -> [LoopWatch] {
        guard stableWatchers.isEmpty || lastStableOffset < stableGoal else {
            return takeClientWatchers()
        }
        return watchers.take()
    }
}

extension Replica {
    /// Tells the loops that something has moved.
    ///
    /// Called after the lock is let go.
    func tell(_ loops: [LoopWatch]) {
        for watch in loops {
            switch watch.receiver {
            case .loop(let mailbox): mailbox.post(.advanced(watch.object ?? ObjectIdentifier(self)))
            case .listener(let listener): listener.call(self)
            }
        }
    }
}
