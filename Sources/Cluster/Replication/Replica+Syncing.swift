import Configuration
import EventLoop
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

// MARK: - When

extension Replica {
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

// MARK: - What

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
