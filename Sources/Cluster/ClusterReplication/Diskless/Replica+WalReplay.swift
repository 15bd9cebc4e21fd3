package import KafkaProtocol
package import LogEngine
package import Syscalls

/// How a diskless replica gets the records of earlier leaders; it serves nobody until the end.
extension Replica {
    /// Whether the replica is diskless, and does not lead yet or any more.
    package var awaitsReplay: Bool { state.withLock { !$0.knowsPartition } }

    /// Makes the log empty at the end of the tier, with the producers that the tier knows; it waits for the disk.
    package func beginReplay(at end: Offset, producers: ProducerStates?, now: Timestamp)
        throws(LogError)
    {
        try changeEnd { state, log throws(LogError) in
            guard end > .zero || log.segmentCount > 0 else { return }
            do throws(LogError) {
                try log.restart(at: end, producers: producers, now: now)
            } catch {
                state.service = .failed(error)
                throw error
            }
        }
    }

    /// Appends the batches of an entry, and takes over its start.
    package func replay(_ batches: ArraySlice<UInt8>, logStart: Offset, now: Timestamp)
        throws(LogError)
    {
        try state.withLock { state throws(LogError) in
            guard state.isOnline, let log = state.log else { throw .outOfService }
            let bytes: RawSpan = unsafe batches.span.bytes
            var position: Int = 0
            // Another leader may have rolled elsewhere, so the tier can end inside an entry.
            while let header = RecordBatchHeader(bytes, at: position),
                header.nextOffset <= log.endOffset
            {
                position += header.byteCount
            }
            try log.append(copiesOf: bytes.extracting(droppingFirst: position), now: now)
            state.recordedStart = max(state.recordedStart, logStart)
            state.tier?.deletedBefore = state.recordedStart
        }
    }

    /// Closes the segment with the records that are replayed so far, and lets the tier take them.
    ///
    /// They are committed, because they lie in the spans of former leaders.
    ///
    /// - Returns: the offset up to which the tier can take them; an open transaction keeps the others back.
    package func tierReplayed() throws(LogError) -> Offset {
        defer { requestSync() }
        return try state.withLock { state throws(LogError) in
            guard state.isOnline, let log = state.log else { throw .outOfService }
            try log.roll()
            if log.endOffset > state.highWatermark {
                state.raiseHighWatermark(to: log.endOffset)
                log.advanced(highWatermark: log.endOffset)
            }
            state.wal?.tiersReplay = true
            let limit: Offset = state.copyLimit
            return log.view().closed.last { $0.endOffset <= limit }?.endOffset ?? .zero
        }
    }

    /// Removes the replayed segments that the tier has, and returns whether none is left before `end`.
    package func dropReplayed(before end: Offset, now: Timestamp) -> Bool {
        state.withLock { $0.wal?.evictable = (end, end) }
        _ = applyRetention(now: now)
        // The replica has no reader yet who could need the files.
        if let disk = files?.disk { removeExpiredFiles(now: .distantFuture, from: disk) }
        return state.withLock { state in
            !state.isOnline
                || state.log?.view().closed.first?.endOffset ?? Offset(rawValue: .max) > end
        }
    }

    /// Collects the batches of the tier for a coordinator, whose load must not wait for the object store.
    ///
    /// - Throws: ``ReplicaError/awaitsTier`` during a download; the next call goes on from there.
    package func preloadTier() throws(ReplicaError) {
        while true {
            let (next, range): (Offset, TieredRange?) = state.withLock { state in
                let next: Offset = max(state.wal?.preloaded.end ?? .zero, state.startOffset)
                return (next, state.tier?.range(holding: next, before: state.log?.startOffset))
            }
            guard let range else { return }
            let end: Offset = range.pointer.endOffset
            let found: RemoteBatches? = try range.log.read(
                from: next, upTo: end, maxBytes: 1 << 20, wholeFirstBatch: true, in: range.pointer,
                for: tierReader)
            state.withLock { state in
                if let found { state.wal?.preloaded.slices.append(found.slice) }
                state.wal?.preloaded.end = found?.end ?? end
            }
        }
    }

    /// Returns what ``preloadTier()`` has collected, and the offset behind it, only once.
    package func takePreloaded() -> (slices: [FileSlice], end: Offset) {
        state.withLock { state in
            defer { state.wal?.preloaded = ([], .zero) }
            return state.wal?.preloaded ?? ([], .zero)
        }
    }

    /// Closes the segment with the replayed records, so that the tier takes them, and begins to lead.
    ///
    /// - Returns: how far the replay has come; nil if the leader has resigned meanwhile.
    package func endReplay() throws(LogError) -> WalPosition? {
        let (position, loops) = try state.withLock {
            state throws(LogError) -> (WalPosition?, [LoopWatch]) in
            guard state.isOnline, let log = state.log, let wal = state.wal else {
                throw .outOfService
            }
            guard !wal.isDraining else { return (nil, []) }
            try log.roll()
            wal.confirmed = state.walPosition
            wal.reported = (log.writtenByteCount, state.recordedStart)
            return (wal.confirmed, state.lead(in: state.leaderEpoch))
        }
        requestSync()
        tell(loops)
        return position
    }
}
