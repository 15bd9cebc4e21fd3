package import KafkaProtocol
import LogEngine
package import Syscalls

/// Tombstones and transaction markers that compaction purges while a copy of the log lacks them.
///
/// A follower that has missed one copies the log anew. So that such a copy ends, nothing is purged that a running
/// follower still needs.
extension Replica {
    /// Whether this follower must discard its log and copy it again.
    ///
    /// It must if the leader has purged tombstones or markers that the follower lacks, or if compaction has removed
    /// records from its log in favor of later ones that may be lost. An in-sync replica has all that can be purged.
    func mustCopyAnew(from purge: PurgeMark, at offset: Offset) -> Bool {
        state.withLock { state in
            guard let log = state.log, log.startOffset < log.endOffset else { return false }
            return !purge.allowsCopy(from: offset, with: log.purge) || state.hasLostHorizon(log)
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
            let end = min(
                slowest ?? log.endOffset, log.endOffset, state.heldTombstones, state.unreadStart)
            // A copy that is still before the mark depends on its digest.
            return end < log.purge.end ? .zero : end
        }
    }
}

extension Replica.State {
    /// Whether the log ends before its horizon, and an unclean election has come since: the records between may be lost.
    fileprivate func hasLostHorizon(_ log: PartitionLog) -> Bool {
        log.endOffset < log.horizon.end && log.horizon.epoch < uncleanEpoch && !isTiered
    }
}

extension PartitionLog {
    /// Adopts the leader's purge mark; call this before appending the leader's batches.
    func follow(_ leader: PurgeMark) {
        guard startOffset < endOffset else {
            purge = leader
            horizon = .none
            return
        }
        guard leader != purge else { return }
        purge = purge.limited(to: endOffset)
        if leader.end > purge.end { purge = purge.adding(leader) }
    }

    /// Limits the purge mark and the compaction horizon to the log's end when the replica becomes the leader.
    ///
    /// An unclean election may have chosen a copy that has not reached them.
    func limitMarksToEnd() {
        purge = purge.limited(to: endOffset)
        guard horizon.end > endOffset else { return }
        // Compaction has removed records in favor of later ones that are now lost, and followers may still have the
        // removed ones. They all end here or earlier, so a purge mark past the end makes them copy the log again.
        purge = purge.adding(PurgeMark(end: endOffset.advanced(by: 1), digest: 1))
        horizon = CompactionHorizon(end: endOffset, epoch: horizon.epoch)
        // If the disk refuses, the next start finds the old marks and does the same.
        try? storeMarks()
    }
}
