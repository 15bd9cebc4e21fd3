package import ClusterMetadata
package import KafkaProtocol
import LogEngine
import Syscalls

extension Replica {
    /// The past of a leader's log, as far as its disk knows it.
    package func lineage(in currentLeaderEpoch: LeaderEpoch) throws(ReplicaError) -> LogLineage {
        try state.withLock { state throws(ReplicaError) in
            try state.checkLeading()
            try state.check(currentLeaderEpoch)
            return state.lineage
        }
    }

    /// Compares a reader's position with the leader's log; after a loss this may need epochs from the object store.
    ///
    /// - Throws: ``ReplicaError/awaitsTier`` while a manifest is loaded.
    package func continuity(of position: ReaderPosition, in currentLeaderEpoch: LeaderEpoch)
        throws(ReplicaError) -> Continuity
    {
        var log = try lineage(in: currentLeaderEpoch)
        var found = Continuity(of: position, in: log)
        guard found.needsOlderEpochs, position.newestEpoch != .none else { return found }
        let tiered = state.withLock { state -> TieredRange? in
            guard let tier = state.tier, let pointer = tier.pointer else { return nil }
            return TieredRange(source: tier.log, pointer: pointer)
        }
        let reach = position.ends.reduce(position.nextOffset) { max($0, $1.offset) }
        var end = min(reach, log.epochs.first?.startOffset ?? log.end)
        guard let tiered, end <= tiered.pointer.endOffset else { return found }
        while found.needsOlderEpochs, end > max(log.start, tiered.pointer.startOffset) {
            var epochs = try tiered.log.epochs(
                around: end.advanced(by: -1), in: tiered.pointer, for: tierReader)
            epochs.truncateFromEnd(to: end)
            guard let first = epochs.entries.first else { break }
            log.epochs = epochs.entries
            log.end = end
            end = first.startOffset
            found = Continuity(of: position, in: log)
        }
        return found
    }
}

extension Replica.State {
    var lineage: LogLineage {
        LogLineage(
            log?.epochs.entries ?? [], from: startOffset, to: endOffset, lossCount: lossCount,
            lossEpoch: uncleanEpoch)
    }
}
