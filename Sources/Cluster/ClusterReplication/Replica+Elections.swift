package import ClusterMetadata
import Configuration
package import KafkaProtocol
import LogEngine
import Syscalls

/// What the controller needs to know of a replica before it chooses a leader.
extension Replica {
    /// Where the log ends; nil if the partition has a leader, under which that may change.
    package var leaderlessReport: LogReport? {
        let key = PartitionKey(self)
        return state.withLock { state in
            guard !state.isLeading, !state.isFollowing else { return nil }
            guard state.isOnline else { return state.report(of: key, .outOfService) }
            guard !state.isOfAbandonedHistory else { return state.report(of: key, .abandoned) }
            let isSynced = state.configuration.durability == .sync
            return state.report(of: key, isSynced ? .synced : .unsynced)
        }
    }

    /// What the controller must know if the log has a newer epoch than the one in which it is to lead.
    package func report(ifAheadOf epoch: LeaderEpoch) -> LogReport? {
        let key = PartitionKey(self)
        let report = state.withLock { $0.report(of: key, .ahead) }
        return report.lastEpoch > epoch ? report : nil
    }

    /// Whether this leader must propose its in-sync set: to commit without the former members, or to end its recovery.
    package var mustConfirmInSync: Bool {
        state.withLock { $0.mustConfirmInSync || $0.isRecovering }
    }
}

extension Replica.State {
    var mustConfirmInSync: Bool {
        isLeading && unconfirmedEpoch == inSync.partitionEpoch
            && inSync.members.count >= minInsyncReplicas
    }

    func report(of partition: PartitionKey, _ condition: LogReport.Condition) -> LogReport {
        let end = log?.endOffset ?? .zero
        let last = end > startOffset ? log?.epochs.epoch(at: end.advanced(by: -1)) : nil
        return LogReport(
            partition: partition, leaderEpoch: leaderEpoch, condition: condition,
            lastEpoch: last ?? .none, endOffset: end)
    }
}
