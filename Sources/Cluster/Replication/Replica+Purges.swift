package import KafkaProtocol
import LogEngine
package import Syscalls

/// Tombstones and transaction markers that compaction purges while a copy of the log lacks them.
///
/// A follower that has missed one copies the log anew. So that such a copy ends, nothing is purged that a running
/// follower still needs.
extension Replica {
    /// Whether the leader has purged what this follower lacks, or the follower has compacted by a marker that is lost.
    ///
    /// A member of the in-sync set has all that can be purged.
    func mustCopyAnew(from purge: PurgeMark, at offset: Offset) -> Bool {
        state.withLock { state in
            guard let log = state.log, log.startOffset < log.endOffset else { return false }
            return !purge.allowsCopy(from: offset, with: log.purge) || state.hasCompactedOpen(log)
        }
    }

    /// Whether a broker is in the in-sync set, as far as this one knows.
    func isInSync(_ broker: Int32) -> Bool {
        state.withLock { $0.inSync.members.contains(broker) }
    }

    /// The offset before which compaction may purge now.
    package func purgeLimit(at now: Instant, isRunning: @Sendable (InSyncSet.Member) -> Bool)
        -> Offset
    {
        state.withLock { state in
            guard let log = state.log, state.copy == nil else { return .zero }
            let slowest = state.isLeading ? state.inSync.slowestEnd(at: now, of: isRunning) : nil
            let end = min(slowest ?? log.endOffset, log.endOffset, state.indexedEnd, state.tableEnd)
            // A copy that is still before the mark depends on its digest.
            return end < log.purge.end ? .zero : end
        }
    }
}

extension Replica.State {
    /// Whether compaction has passed a transaction that is open again, because an unclean election took its marker.
    fileprivate func hasCompactedOpen(_ log: PartitionLog) -> Bool {
        guard let cleanedTo, uncleanEpoch != .none, !isTiered else { return false }
        return log.producers.open.contains {
            $0.firstOffset < cleanedTo
                && log.epochs.epoch(at: $0.firstOffset) ?? .none < uncleanEpoch
        }
    }
}

extension PartitionLog {
    /// Takes over what the leader lacks, before its batches from the end of this log on are appended.
    func follow(_ leader: PurgeMark) {
        guard leader != purge else { return }
        guard startOffset < endOffset else {
            purge = leader
            return
        }
        purge = purge.limited(to: endOffset)
        if leader.end > purge.end { purge = purge.adding(leader) }
    }
}
