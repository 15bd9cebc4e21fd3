package import ClusterMetadata
package import KafkaProtocol
package import LogEngine
import Syscalls

/// What an index of committed records must know of a replica, taken at one moment.
package struct StableRecords: Sendable {
    /// Whether it leads, and knows all that earlier leaders have committed.
    package let isLeading: Bool
    package let leaderEpoch: LeaderEpoch
    package let start: Offset
    /// The last stable offset.
    package let end: Offset
    package let purge: PurgeMark
    /// Before it the object store has compacted, and may have purged tombstones that ``purge`` does not tell of.
    package let cleanedInTier: Offset
    /// The high watermark with the epoch of the record before it, or with none if that can never change.
    ///
    /// Which records are committed depends on markers up to there.
    package let anchor: ReaderPosition
    /// Whether the log still has the anchor that was asked for; nil if this follower has not come so far.
    package let hasAnchor: Bool?
}

extension Replica {
    /// Nil while the log is out of service.
    package func stableRecords(since anchor: ReaderPosition) -> StableRecords? {
        state.withLock { state in
            guard state.isOnline, state.knowsPartition else { return nil }
            let committed = state.highWatermark
            var isLeading = false
            if case .leading(_, let start) = state.role { isLeading = committed >= start }
            let isFinal = committed <= state.tier?.pointer?.endOffset ?? .zero
            return StableRecords(
                isLeading: isLeading, leaderEpoch: state.leaderEpoch, start: state.startOffset,
                end: state.lastStableOffset, purge: state.log?.purge ?? .none,
                cleanedInTier: state.tier?.pointer?.cleanedTo ?? .zero,
                anchor: ReaderPosition(
                    committed, in: isFinal ? .none : state.epoch(before: committed),
                    lossCount: state.lossCount),
                hasAnchor: state.has(anchor))
        }
    }

    /// The transactions that have no marker in the log, in the order of their first offsets.
    package var openTransactions: [OpenTransaction] {
        state.withLock { $0.log?.producers.open ?? [] }
    }
}

extension Replica.State {
    /// Whether the log still contains the anchor; nil if this follower has not reached it.
    ///
    /// An index is cheap to rebuild, so the anchor counts as lost unless a shared epoch confirms it.
    fileprivate func has(_ anchor: ReaderPosition) -> Bool? {
        guard anchor.nextOffset <= endOffset else { return isLeading ? false : nil }
        guard anchor.nextOffset > startOffset, anchor.lastEpoch != .none else { return true }
        let found = Continuity(of: anchor, in: lineage)
        return found.verdict == .holds && found.sharedEpoch != nil
    }

    /// Returns the epoch of the record before `offset`, or the first known epoch if that record precedes the log.
    ///
    /// Any log that has this first epoch continues the log of that epoch's leader.
    fileprivate func epoch(before offset: Offset) -> LeaderEpoch {
        let entries = log?.epochs.entries ?? []
        return (entries.last { $0.startOffset < offset } ?? entries.first)?.epoch ?? .none
    }
}
