package import ClusterMetadata
import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// Truncates a follower's log to the point where it diverges from the leader's.
///
/// The fetcher first asks whether the truncation would wrongly drop committed records, then lowers the checkpoints, and
/// then truncates. The lock is released between these steps, so each checks that the log has not changed.
extension Replica {
    /// Where a follower parts from the leader of its epoch (KIP-101, KIP-279).
    package enum Divergence: Sendable {
        /// The leader's log ends the epoch there.
        case epoch(EpochEnd)
        /// The leader's log ends the epoch there, but the follower has compacted records away for those that it must remove. It copies all anew.
        case compacted(EpochEnd)
        /// The leader has no records near the follower's end; its log starts there.
        case outOfRange(leaderStart: Offset)
        /// The leader has purged tombstones or markers that the follower lacks; its log starts there.
        case purged(leaderStart: Offset)
        /// What the follower lacks is in the object store, up to there.
        case tiered(end: Offset, ProducerStates?)

        /// Whether the removed records are fetched again, as far as they still matter, so that nothing is lost.
        package var isPurge: Bool {
            if case .purged = self { true } else { false }
        }
    }

    /// A truncation that would remove committed records, although no unclean election has given them up.
    package struct Refusal {
        package let leader: Int32
        package let records: Range<Offset>
        package let report: LogReport
    }

    /// Where this follower parts from a leader whose log ends an epoch there.
    func divergence(at leader: EpochEnd, from position: FetchPosition, as broker: Int32)
        -> Divergence
    {
        state.withLock { state in
            let cut = Divergence.epoch(leader)
            guard let log = state.log, log.horizon.end > state.firstDifference(at: cut),
                !state.isTiered,
                !state.inSync.members.contains(broker),
                position.lastEpoch < state.uncleanEpoch || !state.mayHaveCompacted(cut)
            else { return cut }
            return .compacted(leader)
        }
    }

    /// Why the replica must not follow its leader; nil if it may.
    ///
    /// A topic with `unclean.leader.election.enable` has given up such records in advance. So has a cancelled rescaling, whose
    /// child had the same number as this one.
    package func refusal(of divergence: Divergence, from position: FetchPosition) -> Refusal? {
        guard !divergence.isPurge else { return nil }
        let key = PartitionKey(self)
        return state.withLock { state in
            guard state.isStill(at: position), let log = state.log,
                !state.configuration.uncleanLeaderElectionEnable,
                case .following(let leader, _) = state.role
            else { return nil }
            let start = max(state.firstDifference(at: divergence), log.startOffset)
            guard start < state.highWatermark, !state.mayHaveCompacted(divergence) else {
                return nil
            }
            let epoch = log.epochs.epoch(at: state.highWatermark.advanced(by: -1)) ?? .none
            let born: Int32? = state.configuration.definition.state.scaling?.firstEpoch(
                of: key.partition)
            guard epoch >= state.uncleanEpoch, epoch.rawValue >= born ?? .min else { return nil }
            return Refusal(
                leader: leader, records: start..<state.highWatermark,
                report: state.report(of: key, .refusing))
        }
    }

    /// The records that a truncation removes from the end; nil for none.
    ///
    /// The view must be given up before the truncation, which would otherwise copy what it keeps.
    package func records(
        cutAt divergence: Divergence, from position: FetchPosition
    ) -> (view: LogView, start: Offset)? {
        state.withLock { state in
            guard state.isStill(at: position), let log = state.log else { return nil }
            let start = max(state.end(after: divergence), log.startOffset)
            return start < log.endOffset ? (log.view(), start) : nil
        }
    }

    /// Limits the checkpoints to what is left after the truncation.
    ///
    /// They must be on the disk before ``truncate(at:from:now:)``.
    ///
    /// - Returns: whether the checkpoint of compaction is one of them.
    @discardableResult
    package func prepareTruncation(at divergence: Divergence, from position: FetchPosition) -> Bool
    {
        state.withLock { state in
            guard state.isStill(at: position), let log = state.log else { return false }
            let end = state.end(after: divergence)
            state.checkpointLimits = (state.promise(before: divergence, of: log), end)
            return state.forgetCompaction(behind: end)
        }
    }

    /// Removes the records that the leader does not have, unless the log has changed since `position`.
    ///
    /// The caller may wait for the disk, and writes no checkpoint of the log meanwhile.
    ///
    /// - Returns: the offsets that were removed below the high watermark, if any.
    package func truncate(
        at divergence: Divergence, from position: FetchPosition, now: Timestamp
    ) throws(LogError) -> Range<Offset>? {
        var lost: Range<Offset>?
        try changeEnd { state, log throws(LogError) in
            defer { if log.isInService { state.checkpointLimits = nil } }
            guard state.isStill(at: position) else { return }
            let end = state.end(after: divergence)
            let first = state.firstDifference(at: divergence)
            if first < state.highWatermark, !divergence.isPurge {
                lost = first..<state.highWatermark
            }
            do throws(LogError) {
                switch divergence {
                case .epoch: try log.truncate(to: end, now: now)
                case .outOfRange, .purged, .compacted: try log.restart(at: end, now: now)
                case .tiered(_, let producers):
                    try log.restart(at: end, producers: producers, now: now)
                }
            } catch {
                if !log.isInService { state.service = Service(after: error) }
                throw error
            }
        }
        return lost
    }

    /// Calls `body` to remove records from the end of the log, while nobody syncs or reads it.
    func changeEnd(
        _ body: (inout State, PartitionLog) throws(LogError) -> Void
    ) throws(LogError) {
        var loops: [LoopWatch] = []
        try syncs.pausing(self) { () throws(LogError) in
            loops = try state.withLock { state throws(LogError) in
                guard state.isOnline, let log = state.log else { throw .outOfService }
                state.usage.begin()
                do throws(LogError) {
                    try body(&state, log)
                } catch {
                    state.note(error)
                    throw error
                }
                state.takeOverEnd()
                return state.takeWatchers()
            }
        }
        tell(loops)
    }
}

extension Replica.State {
    /// Whether the log still ends where it did when the leader found it to differ.
    fileprivate func isStill(at position: Replica.FetchPosition) -> Bool {
        guard let now = fetchPosition(in: position.leaderEpoch) else { return false }
        return now.offset == position.offset && now.lastEpoch <= position.lastEpoch
    }

    /// Whether the divergence may only be an effect of compaction on the leader's log.
    ///
    /// Apache Kafka and older builds can compact away a whole epoch. A leader that copied such a log reports too high
    /// an end offset for the preceding epoch.
    fileprivate func mayHaveCompacted(_ divergence: Replica.Divergence) -> Bool {
        guard case .epoch(let leader) = divergence else { return false }
        return configuration.isCompacted && leader.endOffset >= highWatermark
    }

    /// Where the log ends after a truncation.
    fileprivate func end(after divergence: Replica.Divergence) -> Offset {
        if case .compacted = divergence { return log?.startOffset ?? .zero }
        return firstDifference(at: divergence)
    }

    /// From where on the leader lacks the records of this log.
    fileprivate func firstDifference(at divergence: Replica.Divergence) -> Offset {
        switch divergence {
        case .outOfRange(let leaderStart), .purged(let leaderStart): return leaderStart
        case .tiered(let end, _): return end
        case .epoch(let leader), .compacted(let leader):
            let own = log?.epochs.endOffset(for: leader.epoch, logEnd: endOffset)
            guard let own else { return min(leader.endOffset, endOffset) }
            guard own.epoch == leader.epoch else { return min(own.startOffset, endOffset) }
            return min(leader.endOffset, own.startOffset, endOffset)
        }
    }

    /// The highest offset that the checkpoints may declare durable, given that a crash can interrupt the truncation.
    fileprivate func promise(before divergence: Replica.Divergence, of log: PartitionLog) -> Offset
    {
        let end = end(after: divergence)
        // Otherwise all segments go.
        guard case .epoch = divergence, end >= log.startOffset else { return .zero }
        return log.recoveryPoint(beforeTruncationTo: end)
    }

    /// Updates the replica's offsets after the log's end has changed and been synced.
    mutating func takeOverEnd() {
        guard let log else { return }
        syncedEnd = log.endOffset
        log.purge = log.purge.limited(to: log.endOffset)
        highWatermark = min(max(highWatermark, log.startOffset), log.endOffset)
        durableStart = min(durableStart, startOffset)
        forgetCompaction(behind: log.endOffset)
    }

    /// Resets compaction to the log's start if compacted records are truncated, as their replacements are not
    /// compacted.
    @discardableResult
    fileprivate mutating func forgetCompaction(behind end: Offset) -> Bool {
        guard let cleaned = cleanedTo, cleaned > end else { return false }
        cleanedTo = nil
        return true
    }
}
