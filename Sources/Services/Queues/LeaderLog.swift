import ClusterReplication
import ClusterShares
import KafkaProtocol
import LogEngine

/// The log of a partition in one leader epoch, for comparison with the log that a stored state is about.
struct LeaderLog: Sendable {
    let replica: Replica
    let leaderEpoch: LeaderEpoch

    /// Those on the disk; the last is the leader's own.
    var epochs: EpochHistory {
        let end = replica.status.endOffset
        var epochs = EpochHistory(replica.epochs) ?? EpochHistory()
        epochs.assign(leaderEpoch, at: end)
        return epochs
    }

    /// Nil if the leader's own epoch is over.
    func end(ofEpoch epoch: Int32) -> Int64? {
        let end = try? replica.endOffset(
            forEpoch: LeaderEpoch(rawValue: epoch), currentLeaderEpoch: leaderEpoch)
        return end?.endOffset.rawValue
    }

    /// From where on the log has other records than those that a state is about; nil if the state has no epochs.
    func cut(of stored: ShareState) throws(ReplicaError) -> Int64? {
        let epochs = epochs
        guard let cut = epochs.divergence(from: stored.epochs) else { return nil }
        // An epoch that both know settles it.
        guard epochs.entries[0].epoch > stored.epochs.latest?.epoch ?? .none else {
            return cut.rawValue
        }
        let reach = max(stored.startOffset, stored.batches.last.map { $0.lastOffset + 1 } ?? 0)
        let end = min(cut, Offset(rawValue: reach))
        return try replica.firstDifferenceInTier(before: end) {
            $0.divergence(from: stored.epochs) ?? end
        }.rawValue
    }
}
