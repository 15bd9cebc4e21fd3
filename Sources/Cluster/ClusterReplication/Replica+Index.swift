package import ClusterMetadata
package import KafkaProtocol
package import LogEngine
import Syscalls

/// How far a partition has records whose writers may have been told that they are committed.
package struct WrittenRecords: Sendable {
    /// The offset after the last such record, and at least the last stable offset.
    package let end: Offset
    /// The transactions whose end is not known yet, in the order of their first offsets; some may begin after ``end``.
    package let undecided: [OpenTransaction]

    package init(end: Offset, undecided: [OpenTransaction]) {
        self.end = end
        self.undecided = undecided
    }

    /// Whether a transaction of one of these producers has begun before an offset, and still lacks its marker.
    package func lacksMarkers(of producers: Set<ProducerID>, before offset: Offset) -> Bool {
        undecided.contains { $0.firstOffset < offset && producers.contains($0.producerID) }
    }
}

/// What an index of committed records must know of a replica, taken at one moment.
package struct StableRecords: Sendable {
    /// Whether it leads, and knows all that earlier leaders have committed.
    package let isLeading: Bool
    package let leaderEpoch: LeaderEpoch
    package let start: Offset
    /// The last stable offset.
    package let end: Offset
    package let written: WrittenRecords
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
                end: state.lastStableOffset, written: state.written,
                purge: state.log?.purge ?? .none,
                cleanedInTier: state.tier?.pointer?.cleanedTo ?? .zero,
                anchor: ReaderPosition(
                    committed, in: isFinal ? .none : state.epoch(before: committed),
                    lossCount: state.lossCount),
                hasAnchor: state.has(anchor))
        }
    }

    package var written: WrittenRecords { state.withLock { $0.written } }
}

extension Replica.State {
    fileprivate var written: WrittenRecords {
        WrittenRecords(
            end: max(lastStableOffset, min(log?.producers.committedEnd ?? .zero, highWatermark)),
            undecided: log?.producers.undecided(highWatermark: highWatermark) ?? [])
    }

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
