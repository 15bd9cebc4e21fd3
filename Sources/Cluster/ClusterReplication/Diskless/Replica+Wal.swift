import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// The leader of a diskless partition, whose log is a cache.
///
/// Such a replica lives for one leader epoch. It replays what the tier lacks (`Replica+WalReplay`), and then leads.
/// The broker's writer reads its new batches, and only the writer's confirmation raises the high watermark.
extension Replica {
    /// Connects the replica to the writer, and returns false if it was connected before.
    package func attachWal(_ observer: any WalObserver) -> Bool {
        state.withLock { state in
            guard let wal = state.wal, wal.observer == nil else { return false }
            wal.observer = observer
            return true
        }
    }

    /// Tells the writer of new bytes; call this after releasing the replica's lock.
    func requestUpload(byteCount: Int) {
        state.withLock { $0.wal?.observer }?.replicaChanged(self, byteCount: byteCount)
    }

    /// Asks the writer not to wait for more batches.
    package func hurryUpload() { state.withLock { $0.wal?.observer }?.producerWaits() }

    /// The log and the offset before which clients have deleted its records; nil unless the replica leads.
    package var walSource: (view: LogView, start: Offset)? {
        state.withLock { state in
            state.isOnline && state.isLeading
                ? state.log.map { ($0.view(), state.recordedStart) } : nil
        }
    }

    /// Commits what the write-ahead log has, unless the leader has resigned.
    package func confirm(_ position: WalPosition) {
        let loops: [LoopWatch] = state.withLock { state in
            guard state.isLeading, state.log != nil, let wal = state.wal else { return [] }
            let hasDeleted: Bool = position.start > wal.confirmed.start
            wal.confirmed = position
            return state.advance() + (hasDeleted ? state.takeClientWatchers() : [])
        }
        tell(loops)
    }

    /// Takes no more writes, and returns whether all earlier ones are confirmed.
    package func drain() -> Bool {
        state.withLock { state in
            state.wal?.isDraining = true
            return !state.isLeading || state.wal?.confirmed == state.walPosition
        }
    }

    /// Refuses the records of clients, or takes them again; markers always pass.
    package func setCacheFull(_ isFull: Bool) { state.withLock { $0.wal?.isFull = isFull } }

    /// Acknowledges nothing more, because the next leader may begin at any time.
    package func resign() {
        let loops: [LoopWatch] = state.withLock { state in
            state.wal?.isDraining = true
            return state.begin(state.leaderEpoch, under: -1, on: .max).loops
        }
        tell(loops)
    }

    /// Whether the local files have failed, so that the partition needs a new epoch with a new cache.
    package var hasBrokenCache: Bool {
        state.withLock {
            $0.unreadable != nil || ($0.service.failure ?? .disk(.inProgress)) != .disk(.inProgress)
        }
    }

    /// Removes the segments that the tier had at the previous call, unless the topic sets a local retention.
    package func trimCache(now: Timestamp) {
        let isDue: Bool = state.withLock { state in
            guard state.isLeading, let wal = state.wal, wal.preloaded.slices.isEmpty,
                let log = state.log
            else { return false }
            let end: Offset = state.tier?.pointer?.endOffset ?? .zero
            if state.configuration.localRetentionMs == -2,
                state.configuration.localRetentionBytes == -2
            {
                wal.evictable = (wal.evictable.next, end)
            }
            return log.segmentCount > 1
        }
        guard isDue else { return }
        _ = applyRetention(now: now)
        // A cache has no checkpoints, which do this for other logs. The next call tries again after an error.
        state.withLock { try? $0.log?.removeOldSnapshots() }
    }
}

extension Replica.State {
    /// For this folder; all other code asks ``Backing``.
    var wal: ReplicaWal? { if case .wal(let wal) = backing { wal } else { nil } }

    var walPosition: WalPosition { WalPosition(start: recordedStart, end: log?.endOffset ?? .zero) }

    /// Returns the number of bytes of which the writer has not been told; nil if there is nothing to tell.
    func takeWalGrowth() -> Int? {
        guard isLeading, let wal, wal.observer != nil, let log,
            wal.reported != (log.writtenByteCount, recordedStart)
        else { return nil }
        defer { wal.reported = (log.writtenByteCount, recordedStart) }
        // A move to another directory begins the count anew.
        return max(log.writtenByteCount - wal.reported.byteCount, 0)
    }
}
