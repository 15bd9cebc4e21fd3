import ClusterMetadata

/// Decides whether the next restart in a cluster must wait for this broker: the answer of `/caughtupz`.
///
/// Kubernetes uses one readiness probe both to pace a rolling restart and to route clients. A fault that keeps all
/// followers out of sync, such as an unreachable leader, must therefore not fail the probe on all of them. After its
/// start, a broker counts the replicas that can catch up. Once it has caught up, it counts replicas only if it is the
/// only live broker that is out of sync. Brokers with a bad link between them hold each other out while their
/// leaders still have other followers; then the one with the highest id counts its replicas.
struct CatchUp {
    private let node: Int32
    /// Whether all replicas have been in sync at some time since the start.
    private var hasCaughtUp = false

    init(node: Int32) { self.node = node }

    /// How many replicas of this broker are worth waiting for.
    ///
    /// `live` has the brokers that are not fenced, and `silent` the leaders that fail this broker's fetches.
    mutating func awaitedReplicas(
        of partitions: some Sequence<PartitionImage>, live: Set<Int32>, silent: Set<Int32>
    ) -> Int {
        var lacked: [PartitionImage] = []
        // The leaders of the partitions that other live brokers lack.
        var leadersOfOthers: Set<Int32> = []
        var leavesItToOthers: Bool = false
        for partition in partitions {
            for replica in partition.replicas where partition.isOutOfSync(replica) {
                if replica == node {
                    lacked.append(partition)
                } else if live.contains(replica) {
                    leadersOfOthers.insert(partition.leader)
                    if replica > node || partition.isr.count < 2 { leavesItToOthers = true }
                }
            }
        }
        if lacked.isEmpty { hasCaughtUp = true }
        // Fail only if two other brokers pass, since clients may be unable to reach one of them.
        if hasCaughtUp { return !leavesItToOthers && live.count > 2 ? lacked.count : 0 }
        let cutOff = silent.intersection(leadersOfOthers)
        return lacked.count { $0.hasLeader && ($0.isr.count > 1 || !cutOff.contains($0.leader)) }
    }
}
