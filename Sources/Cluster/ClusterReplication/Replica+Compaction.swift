import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

extension Replica: LogHolder {
    /// Runs `body` with the log under the replica's lock; a permanent error takes the log out of service.
    package func withLog<Result: Sendable>(
        _ body: (PartitionLog) throws(LogError) -> Result
    ) throws(LogError) -> Result? {
        var failure: LogError?
        var result: Result?
        let loops = state.withLock { state in
            guard state.isOnline, let log = state.log else { return [LoopWatch]() }
            do throws(LogError) {
                result = try body(log)
            } catch {
                failure = error
                state.note(error)
            }
            return state.isOnline ? [] : state.takeWatchers()
        }
        tell(loops)
        if let failure { throw failure }
        return result
    }

    /// How much compaction has to do; nil where it has nothing to do with this log.
    package func dirtiness(now: Timestamp) -> Dirtiness? {
        let (cleanedTo, stableEnd) = compactionBounds(now: now)
        guard let stableEnd else { return nil }
        // A disk error is ignored here; it surfaces when a client reads the log.
        return (try? dirtiness(cleanedTo: cleanedTo, stableEnd: stableEnd, now: now)) ?? nil
    }

    /// Compacts the log once.
    ///
    /// One thread at a time.
    ///
    /// - Returns: whether it is compacted further than before.
    package func compact(
        now: Timestamp, within limits: CompactionLimits, purgeLimit: () -> Offset,
        progress: @escaping (Int) -> Bool
    ) -> Bool {
        let truncations = state.withLock { $0.log?.truncations }
        let sweptCount: Int? = countWithoutMovedKeys(now: now)
        let (cleanedTo, stableEnd) = compactionBounds(now: now)
        guard let stableEnd else { return false }
        do throws(LogError) {
            let work = try takeCompaction(cleanedTo: cleanedTo, stableEnd: stableEnd, now: now)
            guard let work else { return false }
            try note(committedEnd: state.withLock { $0.highWatermark }, before: work)
            var random = SystemRandomNumberGenerator()
            let compaction = try Compaction(
                of: work, within: limits, random: &random, progress: progress)
            guard
                try compaction.run(
                    on: self, purgeLimit: purgeLimit(), partition: partition.partition.rawValue)
            else { return false }
            state.withLock { state in
                if state.log?.truncations == truncations {
                    state.cleanedTo = max(
                        compaction.end,
                        cleanedTo != state.cleanedTo ? state.cleanedTo ?? .zero : .zero)
                    state.swept = sweptCount.map { ($0, compaction.end) }
                }
                state.compactionFailure = nil
            }
            // The index of keys follows how far the log is compacted.
            tell(state.withLock { $0.takeClientWatchers() })
            return true
        } catch {
            // The log is not at fault if a shutdown has interrupted the compaction, or retention has removed its
            // segments.
            if error != .outOfService, error != .disk(.noSuchFile) {
                state.withLock { $0.compactionFailure = error }
            }
            return false
        }
    }

    /// How far the log has been compacted, and how far it may be now; both are nil if it must not be compacted.
    ///
    /// A corrupt batch stops compaction until it is repaired or the broker restarts, whereas a full disk is retried. A
    /// tiered topic is compacted in the object store.
    private func compactionBounds(now: Timestamp) -> (cleanedTo: Offset?, stableEnd: Offset?) {
        let count: Int? = countWithoutMovedKeys(now: now)
        let index: Int = Int(partition.partition.rawValue)
        return state.withLock { state in
            if case .corruptBatch? = state.compactionFailure { return (nil, nil) }
            // A table gets a child's rows only from the parent's moved keys, so these wait for it even on a full disk.
            let switchedAt: Int64 =
                state.configuration.definition.state.scaling?.steps.last?.ends.dropFirst(index)
                .first ?? 0
            let unread: Offset = state.unreadStart
            let held: Offset =
                unread.rawValue < switchedAt ? min(unread, state.heldStart) : state.heldStart
            guard state.isOnline, !state.isTiered, held >= state.cleanedTo ?? .zero
            else { return (nil, nil) }
            // No new record need come to make a parent dirty, so all that may have moved keys counts as that.
            let sweptEnd: Offset = state.swept?.end ?? Offset(rawValue: .max)
            return (
                count == state.swept?.count ? state.cleanedTo.map { min($0, sweptEnd) } : nil,
                min(state.lastStableOffset, held)
            )
        }
    }

    /// The number of partitions after the last rescaling whose moved keys are due.
    private func countWithoutMovedKeys(now: Timestamp) -> Int? {
        configuration.removalOfMovedKeys(in: partition.partition.rawValue, now: now)?.partitionCount
    }

    /// The offsets from which on compaction has removed no record, and no tombstone, here or in the object store.
    package var uncompactedStarts: (records: Offset, tombstones: Offset) {
        state.withLock { state in
            let tiered: Offset = state.tier?.pointer?.cleanedTo ?? .zero
            let tombstones: Offset = max(tiered, state.log?.purge.end ?? .zero)
            return (max(tombstones, state.log?.horizon.end ?? .zero), tombstones)
        }
    }

    /// No record from this offset on has made this broker or the object store remove an older one.
    package var compactedEnd: Offset {
        state.withLock { state in
            let own: Offset = state.log.map { min($0.horizon.end, $0.closedEnd) } ?? .zero
            return max(state.tier?.pointer?.cleanedTo ?? .zero, min(own, state.lastStableOffset))
        }
    }

    /// Where compaction ends on all replicas from which this log may have been copied; it may wait for the disk.
    ///
    /// Their segments end elsewhere, but none of them has compacted a record within `min.compaction.lag.ms`.
    package func compactedEndOfSources(now: Timestamp) -> Offset {
        let (known, horizon) = state.withLock { state in
            (
                max(state.cleanedTo ?? .zero, state.tier?.pointer?.cleanedTo ?? .zero),
                state.log?.horizon.end ?? .zero
            )
        }
        guard horizon > known else { return known }
        let oldest: Timestamp = now.earlier(byMilliseconds: configuration.minCompactionLagMs - 1)
        let time: Timestamp = max(Timestamp(rawValue: 0), oldest)
        let young: FoundOffset? = try? offset(for: .timestamp(time), replicaID: Self.debuggingID)
        return max(known, min(horizon, young?.offset ?? horizon))
    }

    /// The size of the log or of its part in the object store, whichever is larger.
    package var estimatedByteCount: Int64 {
        state.withLock { max(Int64($0.log?.size ?? 0), $0.tier?.pointer?.byteCount ?? 0) }
    }

    /// How far the log was compacted; nil where it never was.
    package var cleanedTo: Offset? { state.withLock { $0.cleanedTo } }
}
