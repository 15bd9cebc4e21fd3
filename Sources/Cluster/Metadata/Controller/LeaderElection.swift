import Bytes

/// Finds what a change makes of a partition, as Kafka's controller does.
///
/// A reassignment ends as soon as all replicas that stay are in sync. Whoever leads goes on if it can.
/// Otherwise the first replica that has all records leads: one in sync, or an eligible one if none is in sync
/// (KIP-966).
struct LeaderElection {
    /// Whether a broker takes part, and is not on its way out.
    var canLead: (Int32) -> Bool
    /// Whether the data directory of a broker's replica works.
    var hasDirectory: (Int32, PartitionImage) -> Bool = { _, _ in true }
    /// Whether the first replica takes over from a leader that could go on.
    var prefersFirst = false
    /// Whether a replica that may lack records leads rather than none (`unclean.leader.election.enable`).
    var allowsUnclean: () -> Bool
    /// How many replicas of a partition must be in sync before it takes records; nil where nobody keeps the
    /// eligible leaders.
    var leastInSync: ((PartitionImage) -> Int)?
    /// Whether a broker may have lost records since it was in sync.
    var hasDoubts: (Int32) -> Bool = { _ in false }

    /// The next state of a partition that is to change from `before` to `wanted`.
    ///
    /// Its leader is -1 where nobody can lead.
    func result(of wanted: PartitionImage, from before: PartitionImage) -> PartitionImage {
        var next = Reassignment(underWayIn: wanted)?.completed(in: wanted) ?? wanted
        next.eligibleLeaderReplicas = eligibleLeaders(of: next, from: before)
        if let leader = cleanLeader(of: next) {
            next.leader = leader
            if next.isr.isEmpty {
                next.isr = [leader]
                next.eligibleLeaderReplicas.removeAll { $0 == leader }
            }
        } else if let leader = uncleanLeader(of: next) {
            next.leader = leader
            next.isr = [leader]
            next.eligibleLeaderReplicas = []
            next.leaderRecoveryState = PartitionImage.isRecovering
        } else {
            next.leader = -1
        }
        next.lastKnownEligibleLeaders = lastLeader(of: next, from: before)
        // Without eligible leaders the last replica in sync stays so, since it alone has all records.
        if next.isr.isEmpty, leastInSync == nil { next.isr = before.isr }
        return next
    }

    /// Who has all committed records without being in sync: none are committed while too few are in sync.
    private func eligibleLeaders(
        of next: PartitionImage, from before: PartitionImage
    ) -> [Int32] {
        guard let least = leastInSync?(next) else { return next.eligibleLeaderReplicas }
        guard next.isr.count < least else { return [] }
        let isShared = next.replicas.count > 1
        return next.replicas.filter { broker in
            !next.isr.contains(broker)
                && (before.isr.contains(broker) || next.eligibleLeaderReplicas.contains(broker))
                && !(isShared && hasDoubts(broker))
        }
    }

    /// The leader among the replicas that have all records.
    private func cleanLeader(of partition: PartitionImage) -> Int32? {
        let complete = partition.isr.isEmpty ? partition.eligibleLeaderReplicas : partition.isr
        let first = prefersFirst ? partition.replicas.prefix(1) : []
        return (first + [partition.leader] + partition.replicas).first { broker in
            complete.contains(broker) && mayLead(broker, partition)
        }
    }

    /// A leader where no replica is known to have all records: the one that led last, or any if allowed.
    private func uncleanLeader(of partition: PartitionImage) -> Int32? {
        if leastInSync != nil, partition.isr.isEmpty, partition.eligibleLeaderReplicas.isEmpty,
            let last = partition.lastKnownEligibleLeaders.only, mayLead(last, partition)
        {
            return last
        }
        guard allowsUnclean() else { return nil }
        return partition.replicas.first { mayLead($0, partition) }
    }

    private func mayLead(_ broker: Int32, _ partition: PartitionImage) -> Bool {
        canLead(broker) && hasDirectory(broker, partition)
    }

    /// Who led last, while nobody leads.
    private func lastLeader(of next: PartitionImage, from before: PartitionImage) -> [Int32] {
        guard !next.hasLeader else { return [] }
        guard leastInSync != nil, next.lastKnownEligibleLeaders.isEmpty, before.hasLeader else {
            return next.lastKnownEligibleLeaders
        }
        return [before.leader]
    }
}

extension PartitionImage {
    /// ``leaderRecoveryState`` after an unclean election.
    static let isRecovering: Int8 = 1

    /// The same with one broker less in sync.
    func withoutInSync(_ broker: Int32) -> PartitionImage {
        var next = self
        next.isr = isr.filter { $0 != broker }
        return next
    }

    /// The same with a replica that has lost all its records.
    ///
    /// Without a leader to copy them from, it goes to the end: an unclean election takes the first.
    func withoutRecords(of broker: Int32) -> PartitionImage {
        var next = withoutInSync(broker)
        next.eligibleLeaderReplicas.removeAll { $0 == broker }
        next.lastKnownEligibleLeaders.removeAll { $0 == broker }
        if leader == broker { next.leader = -1 }
        guard !hasLeader || next.isr.isEmpty else { return next }
        return next.held(by: replicas.filter { $0 != broker } + [broker])
    }
}
