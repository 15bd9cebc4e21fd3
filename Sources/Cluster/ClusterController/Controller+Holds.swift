import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
package import Syscalls

/// Silent and slow brokers: others work in their place long before a session ends (decision 36).
///
/// A hold fences nobody. It changes only the partitions that keep members in sync without the broker, so it
/// elects no leader uncleanly and takes no partition offline.
extension Controller {
    /// Whether ``reviewHolds(silent:at:now:)`` may have something to do.
    package var hasHoldsToReview: Bool {
        holds.withLock { $0.hasReports }
            || latestImage.brokers.values.contains { $0.heldOut != nil }
    }

    /// The brokers that any broker finds silent, and that this node therefore asks itself; none unless it decides.
    package var accusedBrokers: Set<Int32> {
        guard holds.withLock({ $0.hasReports }), isActive else { return [] }
        let image: MetadataImage = latestImage
        return holds.withLock { $0.accused(in: image) }
    }

    /// Begins and ends holds, and takes from the brokers that are silent or slow now what others can do.
    ///
    /// `silent` are the brokers that do not answer this node's probes.
    ///
    /// - Returns: the brokers whose holds have changed, each with its new reason.
    package func reviewHolds(
        silent: Set<Int32>, at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> [(broker: Int32, reason: HoldReason?)] {
        var changes: [(broker: Int32, reason: HoldReason?)] = []
        _ = try decideInPieces(now: now) { draft in
            var verdicts: [(Int32, BrokerHolds.Verdict)] = []
            let sessions: BrokerSessions = sessions.withLock { $0 }
            let membership: MembershipConfiguration = draft.configuration.membership
            let unable: Set<Int32> = holds.withLock { holds in
                let testimony: Testimony = holds.takeTestimony(
                    in: draft.image, controller: draft.configuration.nodeID, silent: silent,
                    at: instant)
                for broker in draft.image.brokers.values.sorted(by: { $0.id < $1.id })
                where !broker.isFenced {
                    let hasSession: Bool =
                        broker.id == draft.configuration.nodeID
                        || sessions.isAlive(
                            broker.id, epoch: broker.epoch, at: instant,
                            timeoutMs: membership.sessionTimeoutMs)
                    let verdict: BrokerHolds.Verdict? = holds.verdict(
                        on: broker.id, hasSession: hasSession, after: testimony, in: draft.image,
                        by: membership, at: instant)
                    let reason: HoldReason? = holds.reason(
                        for: broker, after: verdict?.reason,
                        isSilent: testimony.silentToController.contains(broker.id), at: instant)
                    if reason != broker.heldOut {
                        draft.change(broker) { $0.heldOut = reason?.rawValue ?? HoldReason.ended }
                        changes.append((broker.id, reason))
                    }
                    if let verdict { verdicts.append((broker.id, verdict)) }
                }
                holds.unreachable = Set(verdicts.filter(\.1.hasOutlastedSession).map(\.0))
                return testimony.silentToController.union(holds.accusedByTwo)
            }
            return verdicts.contains { draft.relieve($0, after: $1, silent: unable) }
        }
        return changes
    }
}

extension Draft {
    /// Takes a broker from the lead, and a silent one from the in-sync sets too, wherever the floor remains.
    ///
    /// After a session of silence any member in sync takes the lead from it, as after a fencing.
    ///
    /// - Returns: whether changes remain that did not fit into this draft.
    fileprivate mutating func relieve(
        _ id: Int32, after verdict: BrokerHolds.Verdict, silent: Set<Int32>
    ) -> Bool {
        let reason: HoldReason = verdict.reason
        let image: MetadataImage = image
        let disks: DiskReports = disks
        return changeEachPartition(elections(without: id)) { key, partition, election in
            let mustYield: Bool = partition.leader == id && verdict.hasOutlastedSession
            // A leader that answers writes before they are replicated would take them with it.
            guard partition.hasLeader, partition.isr.contains(id),
                partition.leader == id ? mustYield || !partition.hasLeaderAcks : reason == .silent
            else { return nil }
            let able: [Int32] = partition.isr.filter { member in
                guard let broker = image.brokers[member] else { return false }
                return election.canLead(member) && election.hasDirectory(member, partition)
                    && !silent.contains(member) && (reason == .silent || broker.heldOut == nil)
                    && disks[broker]?.cannotStore(key, partition, on: broker) != true
            }
            guard able.count >= (mustYield ? 1 : election.floor(partition)) else { return nil }
            var election: LeaderElection = election
            election.canLead = { able.contains($0) || $0 == partition.leader && $0 != id }
            return reason == .silent
                ? election.result(without: id, in: partition)
                : election.result(of: partition, from: partition)
        }
    }
}
