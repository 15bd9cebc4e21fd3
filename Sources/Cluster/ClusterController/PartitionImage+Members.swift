import Bytes
import ClusterMetadata
import KafkaProtocol

// Tracks which replicas of a partition count as having all committed records, and how a replica loses that status.

extension PartitionImage {
    /// The epoch of the next leader.
    var nextLeaderEpoch: LeaderEpoch { LeaderEpoch(rawValue: leaderEpoch.rawValue + 1) }

    /// The replicas that took part in every commit, the preferred leader first.
    package var candidates: [Int32] {
        replicas.filter { broker in
            isr.contains(broker) || eligibleLeaderReplicas.contains(broker)
                || formerMembers.contains(broker)
        }
    }

    /// Whether an operator must choose between the logs of ``disputedLeader`` and of ``formerMembers``.
    package var isDisputed: Bool { disputedLeader >= 0 }

    /// Returns a copy without this broker in the in-sync set.
    func withoutInSync(_ broker: Int32) -> PartitionImage {
        var next = self
        next.isr = isr.filter { $0 != broker }
        return next
    }

    /// Returns a copy with the broker among the former members, unless it has the only replica.
    func remembering(_ broker: Int32) -> PartitionImage {
        guard replicas.count > 1, !formerMembers.contains(broker) else { return self }
        var next = self
        next.formerMembers.append(broker)
        return next
    }

    /// Returns a copy in which a broker that has restarted leads only after its log was compared.
    func afterRestart(of broker: Int32) -> PartitionImage {
        var next = withoutInSync(broker).remembering(broker)
        next.eligibleLeaderReplicas.removeAll { $0 == broker }
        return next
    }

    /// Returns a copy in which a replica that lacks committed records leads only after an unclean election.
    func disqualifying(_ broker: Int32) -> PartitionImage {
        var next = withoutInSync(broker)
        next.eligibleLeaderReplicas.removeAll { $0 == broker }
        next.lastKnownEligibleLeaders.removeAll { $0 == broker }
        next.formerMembers.removeAll { $0 == broker }
        if leader == broker { next.leader = -1 }
        if disputedLeader == broker { next.disputedLeader = -1 }
        return next
    }

    /// Returns a copy in which the broker's replica counts as having lost all its records.
    ///
    /// If there is no leader to copy them from, the replica moves to the end of the replica list, because an unclean
    /// election prefers the first.
    func withoutRecords(of broker: Int32) -> PartitionImage {
        let next = disqualifying(broker)
        guard !hasLeader || next.isr.isEmpty else { return next }
        return next.held(by: replicas.filter { $0 != broker } + [broker])
    }

    /// Returns a copy in which a replica is a candidate again, because its missing directory is back.
    func afterReturn(of directory: Uuid, on broker: Int32) -> PartitionImage {
        var next = remembering(broker)
        if replicas.count == 1 { next.isr = [broker] }
        next.missingDirectories.removeAll { $0 == directory }
        return next
    }

    /// Returns a copy for the case that a follower has refused to remove committed records that the leader lacks.
    ///
    /// Nobody leads, so that no more records are acknowledged on either side.
    func afterRefusal(by follower: Int32) -> PartitionImage {
        guard hasLeader else { return remembering(follower) }
        var next = self
        next.disputedLeader = leader
        next.leader = -1
        next.leaderRecoveryState = 0
        next.isr = []
        next.eligibleLeaderReplicas = []
        next.formerMembers = [follower]
        return next
    }
}
