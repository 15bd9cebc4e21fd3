import ClusterMetadata

/// Computes a partition's next leader and in-sync set after a change, as Kafka's controller does.
///
/// A reassignment ends as soon as all remaining replicas are in sync. The current leader stays if it can. Otherwise the
/// first replica with all committed records leads: one in sync, or an eligible one if none is in sync (KIP-966). If
/// only former members are left, a ``LogElection`` decides.
struct LeaderElection {
    /// Whether a broker takes part, and is not on its way out.
    var canLead: (Int32) -> Bool
    /// Whether the data directory of a broker's replica works.
    var hasDirectory: (Int32, PartitionImage) -> Bool = { _, _ in true }
    /// Whether the first replica takes over from a leader that could go on.
    var prefersFirst = false
    /// Brokers that become the leader only if no other can; with ``prefersFirst`` they also give way.
    var demoted: [Int32] = []
    /// Brokers that are held out, or whose index of the topic is unfinished.
    ///
    /// They become the leader only if the others are demoted or cannot.
    var reluctant: [Int32] = []
    /// How many members a partition keeps, however silent or slow they are.
    var floor: (PartitionImage) -> Int = { $0.inSyncFloor(1) }
    /// Whether a replica that may lack records leads rather than none (`unclean.leader.election.enable`).
    var allowsUnclean: () -> Bool
    /// How many replicas of a partition must be in sync before it takes records; nil where nobody keeps the
    /// eligible leaders.
    var minInSync: ((PartitionImage) -> Int)?
    /// Whether a broker may have lost records since it was in sync.
    var hasDoubts: (Int32) -> Bool = { _ in false }
    /// Whether the metadata keeps former members, unclean epochs and counts of losses.
    var keepsHistory = false
    /// Whether an unclean election gives way to a ``LogElection`` among former members that run.
    var awaitsLogs = true
    /// Whether the topic acknowledges only what is on the disks.
    var waitsForDisks: () -> Bool = { true }

    /// The next state of a partition that is to change from `before` to `wanted`.
    ///
    /// Its leader is -1 where nobody can lead.
    func result(of wanted: PartitionImage, from before: PartitionImage) -> PartitionImage {
        guard wanted.backing.hasElections else { return wanted }
        var next = Reassignment(underWayIn: wanted)?.completed(in: wanted) ?? wanted
        next.eligibleLeaderReplicas = eligibleLeaders(of: next, from: before)
        if let leader = cleanLeader(of: next) {
            next.leader = leader
            if next.isr.isEmpty {
                next.isr = [leader]
                next.eligibleLeaderReplicas.removeAll { $0 == leader }
            }
        } else if let leader = uncleanLeader(of: next) {
            next = unclean(next, ledBy: leader)
        } else {
            next.leader = -1
        }
        // A leader with enough members commits without the others.
        if next.hasLeader, next.isr.count >= minInSync?(next) ?? 0 {
            next.eligibleLeaderReplicas = []
        }
        next.lastKnownEligibleLeaders = lastLeader(of: next, from: before)
        // Without eligible leaders the last replica in sync stays so, since it alone has all records.
        if next.isr.isEmpty, minInSync == nil { next.isr = before.isr }
        next.formerMembers = next.formerMembers.filter { broker in
            next.replicas.contains(broker) && !next.isr.contains(broker)
        }
        if next.hasLeader {
            next.disputedLeader = -1
            next.missingDirectories = []
        }
        return next
    }

    /// The next state of a partition whose leader proposes the in-sync set of `wanted`.
    ///
    /// The leader may commit without the former members from now on, unless the set is too small for that.
    func result(ofProposal wanted: PartitionImage, from before: PartitionImage) -> PartitionImage {
        var wanted = wanted
        if Set(wanted.isr) == Set(before.isr) || wanted.isr.count >= minInSync?(wanted) ?? 0 {
            wanted.formerMembers = []
        }
        return result(of: wanted, from: before)
    }

    /// The next state of a partition from whose in-sync set the controller takes a broker that keeps its records.
    func result(without broker: Int32, in partition: PartitionImage) -> PartitionImage {
        let wanted = partition.withoutInSync(broker)
        return result(of: keepsHistory ? wanted.remembering(broker) : wanted, from: partition)
    }

    /// The next state of a partition of which a broker that has started anew has kept its log.
    func result(ofRestart broker: Int32, hasCrashed: Bool, in partition: PartitionImage)
        -> PartitionImage
    {
        guard
            partition.isr.contains(broker) || partition.leader == broker
                || partition.eligibleLeaderReplicas.contains(broker)
        else { return partition }
        // A report could not tell that a log which does not wait for disks was closed in order.
        guard partition.replicas.count > 1, keepsHistory, hasCrashed || waitsForDisks() else {
            return result(without: broker, in: partition)
        }
        let wanted = partition.afterRestart(of: broker)
        return result(of: wanted, from: wanted)
    }

    /// The next state of a partition whose leader the logs have chosen.
    func result(of winner: LogElection.Winner, in partition: PartitionImage) -> PartitionImage {
        var wanted = partition
        switch winner.standing {
        case .complete, .unsynced:
            wanted.formerMembers = partition.candidates
            wanted.isr = [winner.broker]
            if winner.standing == .unsynced { wanted = afterLoss(wanted) }
        case .unclean: wanted = unclean(partition, ledBy: winner.broker)
        }
        return result(of: wanted, from: winner.standing == .unclean ? wanted : partition)
    }

    /// The partition under a leader that may lack committed records.
    private func unclean(_ partition: PartitionImage, ledBy leader: Int32) -> PartitionImage {
        var next = partition
        next.leader = leader
        next.isr = [leader]
        next.eligibleLeaderReplicas = []
        next.formerMembers = []
        next.leaderRecoveryState = PartitionImage.isRecovering
        return afterLoss(next)
    }

    /// The partition with the note that its next leader may lack committed records.
    func afterLoss(_ partition: PartitionImage) -> PartitionImage {
        var next = partition
        if keepsHistory {
            next.uncleanEpoch = partition.nextLeaderEpoch
            next.lossCount += 1
        }
        return next
    }

    /// Who has all committed records without being in sync: none are committed while too few are in sync.
    private func eligibleLeaders(
        of next: PartitionImage, from before: PartitionImage
    ) -> [Int32] {
        guard let least = minInSync?(next) else { return next.eligibleLeaderReplicas }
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
        func isFit(_ broker: Int32) -> Bool {
            complete.contains(broker) && mayLead(broker, partition)
        }
        func isWilling(_ broker: Int32) -> Bool { isFit(broker) && !demoted.contains(broker) }
        let wanted: Int32? =
            partition.replicas.first { isWilling($0) && !reluctant.contains($0) }
            ?? partition.replicas.first(where: isWilling)
        if prefersFirst, let wanted,
            wanted == partition.replicas.first || demoted.contains(partition.leader)
        {
            return wanted
        }
        guard !isFit(partition.leader) else { return partition.leader }
        return wanted ?? partition.replicas.first(where: isFit)
    }

    /// A leader where no replica is known to have all records: the one that led last, or any if allowed.
    private func uncleanLeader(of partition: PartitionImage) -> Int32? {
        if minInSync != nil, partition.candidates.isEmpty,
            let last = partition.lastKnownEligibleLeaders.only, mayLead(last, partition)
        {
            return last
        }
        guard allowsUnclean() else { return nil }
        if partition.isDisputed, mayLead(partition.disputedLeader, partition) {
            return partition.disputedLeader
        }
        if awaitsLogs, partition.formerMembers.contains(where: { mayLead($0, partition) }) {
            return nil
        }
        return partition.replicas.first { mayLead($0, partition) }
    }

    private func mayLead(_ broker: Int32, _ partition: PartitionImage) -> Bool {
        canLead(broker) && hasDirectory(broker, partition)
    }

    /// Who led last, while nobody leads.
    private func lastLeader(of next: PartitionImage, from before: PartitionImage) -> [Int32] {
        guard !next.hasLeader else { return [] }
        guard minInSync != nil, next.lastKnownEligibleLeaders.isEmpty, before.hasLeader else {
            return next.lastKnownEligibleLeaders
        }
        return [before.leader]
    }
}
