import ClusterMetadata

/// What holds for every change of a partition that the controller writes; release builds check it too.
///
/// A record that breaks it would be replayed by all nodes for ever, so the controller stops before it is appended.
enum PartitionInvariants {
    /// Returns the invariant that a change violates, or nil.
    ///
    /// If another controller has left the partition inconsistent, only its epochs are checked.
    static func violation(
        from before: PartitionImage, to after: PartitionImage, keepsEligibleLeaders: Bool
    ) -> String? {
        guard after.partitionEpoch > before.partitionEpoch else {
            return "the partition epoch does not rise"
        }
        let isSameLeader = after.leader == before.leader && after.leaderEpoch == before.leaderEpoch
        guard isSameLeader || after.leaderEpoch > before.leaderEpoch else {
            return "the leader epoch does not rise"
        }
        guard isSameLeader || before.isRemembered(in: after) else {
            return "the epoch of a diskless leader ends without a span"
        }
        guard let flaw = flaw(of: after, keepsEligibleLeaders) else { return nil }
        return Self.flaw(of: before, keepsEligibleLeaders) == nil ? flaw : nil
    }

    private static func flaw(of partition: PartitionImage, _ keepsEligibleLeaders: Bool) -> String?
    {
        let replicas = partition.replicas
        let isr = partition.isr
        guard Set(replicas).count == replicas.count, Set(isr).count == isr.count else {
            return "a broker is named twice"
        }
        guard isr.allSatisfy(replicas.contains) else {
            return "a broker is in sync that has no replica"
        }
        guard !partition.hasLeader || isr.contains(partition.leader) else {
            return "the leader is not in sync"
        }
        guard
            !keepsEligibleLeaders || !isr.contains(where: partition.eligibleLeaderReplicas.contains)
        else { return "an eligible leader is in sync" }
        return nil
    }
}
