import Configuration
package import KafkaProtocol
import LogEngine
package import Syscalls

/// The leader's tracking of its followers, and its changes to the in-sync set (ISR).
///
/// Each fetch reports a follower's progress, which may advance the high watermark. The leader only proposes changes to
/// the ISR, one at a time; the controller confirms or rejects them.
extension Replica {
    /// Records a follower's progress: its fetch offset is the end of the log that it has stored.
    ///
    /// A fetch that is rejected, or that reveals a diverging log, does not count as progress.
    ///
    /// - Returns: when to review the in-sync set, if the follower has caught up, must replace this leader, or is ahead of another.
    package func note(
        fetchBy follower: Int32, brokerEpoch: Int64, at offset: Offset, _ request: ReadRequest,
        now: Instant
    ) -> NextProposal? {
        let (next, isStuck, loops) = state.withLock {
            state -> (NextProposal?, Bool, [LoopWatch]) in
            guard state.accepts(request, at: offset) else {
                let canLead =
                    state.service.failure != nil && state.inSync.members.contains(follower)
                if canLead { state.hasSuccessor = true }
                return (state.successors == nil ? nil : .now, false, [])
            }
            // If this fetch was held up in a cut, the follower's newer session must read the partition again.
            let sessions: [LoopWatch] =
                state.inSync.hasPassed(offset, follower) ? state.followerWatches.take() : []
            let isKnown = state.inSync.note(
                follower, brokerEpoch: brokerEpoch, end: offset, leaderEnd: state.endOffset, at: now
            )
            guard isKnown else { return (.withNextImage, false, []) }
            let next: NextProposal? =
                state.canJoin(follower)
                ? .now : state.inSync.timeFollowers(at: now) ? .inEachRound : nil
            return (next, state.inSync.isStuck(follower), state.advance().and(sessions))
        }
        tell(loops)
        if isStuck { examine(at: offset) }
        return next
    }

    /// Whether a follower's copying is slowed down: not while it is in sync, since producers wait for it.
    package func isThrottled(follower: Int32, leader: Int32) -> Bool {
        let index = partition.partition.rawValue
        return state.withLock { state in
            state.configuration.leaderThrottledReplicas.contains(index, on: leader)
                && !state.inSync.members.contains(follower)
        }
    }

    /// Arranges to wake the loop when there is more for a follower to fetch, or a higher high
    /// watermark than the one that the follower knows.
    ///
    /// - Returns: false if that is so already, since `version`.
    package func watch(
        forFollower watch: LoopWatch, after version: Int, above highWatermark: Offset
    ) -> Bool {
        state.withLock { $0.followerWatches.add(watch, after: version, above: highWatermark) }
    }

    // MARK: The in-sync set

    /// Whether the in-sync set may have to change with time.
    package var mayChangeInSync: Bool {
        state.withLock { !$0.inSync.followerIDs.isEmpty || $0.isRecovering }
    }

    /// A change of the in-sync set that the controller is asked for.
    package struct InSyncProposal: Sendable {
        package let leaderEpoch: LeaderEpoch
        package let partitionEpoch: Int32
        package let members: [InSyncSet.Member]
        package let recoveryState: Int8
        package let hasLeaderAcks: Bool
        /// It asks for the present state in a new partition epoch, so that no late copy of an earlier proposal is accepted.
        package var onlyRaisesEpoch: Bool = false
    }

    /// Decides which change of the in-sync set is due; nil for none.
    ///
    /// A follower leaves the set after it was behind for `maxLagMs`, or when it is slow. One that is eligible joins it
    /// when it has caught up. A leader whose log is out of service leaves it to the other members (ST3).
    /// A proposal without an answer is made again. Each one says that an unclean election is over.
    package func proposeInSync(
        maxLagMs: Int64, now: Instant, isEligible: @Sendable (InSyncSet.Member) -> Bool
    ) -> InSyncProposal? {
        resumeRecovery()
        let (proposal, loops) = state.withLock { state -> (InSyncProposal?, [LoopWatch]) in
            guard state.isLeading, state.hasRecovered || !state.isRecovering,
                state.isOnline || state.successors != nil
            else { return (nil, []) }
            let awaitsSync: Bool = state.endAfterSync != nil
            let wantsMark: Bool = state.leaderAcks.isWanted(at: now)
            if state.inSync.proposal != nil {
                state.inSync.repeatProposal()
            } else if let set = state.successors
                ?? state.dueInSyncSet(maxLagMs: maxLagMs, now: now, isEligible)
                ?? (wantsMark == state.leaderAcks.isStored ? nil : state.inSync.members)
            {
                state.leaderAcks.isProposed = wantsMark
                state.inSync.propose(set, highWatermark: state.highWatermark)
            }
            guard let members = state.inSync.proposal else { return (nil, []) }
            let isRevoked: Bool = state.inSync.stage == .revoked
            let proposal: InSyncProposal = InSyncProposal(
                leaderEpoch: state.leaderEpoch, partitionEpoch: state.inSync.partitionEpoch,
                members: isRevoked ? state.inSync.members.map { ($0, -1) } : members,
                recoveryState: 0,
                hasLeaderAcks: isRevoked ? state.leaderAcks.isStored : state.leaderAcks.isProposed,
                onlyRaisesEpoch: isRevoked)
            // The sync alone commits nothing now, so readers do not wait for it beyond their own time.
            return (proposal, awaitsSync ? state.takeWatchers() : [])
        }
        tell(loops)
        return proposal
    }

    /// Writes and syncs the markers of a ``LeaderRecovery`` that the disk has refused.
    func resumeRecovery() {
        let loops = state.withLock { state -> [LoopWatch]? in
            guard !state.hasRecovered else { return nil }
            try? state.recover()
            return state.advance() + state.takeFollowerWatchers()
        }
        guard let loops else { return }
        requestSync()
        tell(loops)
    }

    /// What became of a proposal.
    package enum InSyncAnswer {
        /// The set and the partition epoch that are in force.
        case confirmed([Int32], partitionEpoch: Int32)
        case rejected
        /// The controller knows another state of the partition. It comes with the next image.
        case outdated
    }

    /// When the in-sync set is to be looked at again.
    package enum NextProposal { case now, withNextImage, inEachRound }

    /// Takes the controller's answer to the proposal of an epoch.
    ///
    /// - Returns: whether another follower can join.
    package func answer(_ answer: InSyncAnswer, to proposal: InSyncProposal) -> NextProposal? {
        let (next, loops) = state.withLock { state -> (NextProposal?, [LoopWatch]) in
            guard state.isLeading, state.leaderEpoch == proposal.leaderEpoch,
                state.inSync.partitionEpoch == proposal.partitionEpoch
            else { return (state.canGrow ? .now : nil, []) }
            switch answer {
            case .confirmed(let members, let epoch):
                // A proposal that changes nothing gets no new partition epoch, so it is withdrawn explicitly. That
                // happens if the image still shows a recovery that is over, or the controller cannot raise the epoch alone.
                if epoch == proposal.partitionEpoch { state.inSync.withdrawProposal() }
                state.inSync.confirm(members, partitionEpoch: epoch)
                state.leaderAcks.isStored = proposal.hasLeaderAcks
                return (
                    nil, state.advance() + state.takeFollowerWatchers() + state.takeClientWatchers()
                )
            case .rejected where state.inSync.stage != .sent:
                state.inSync.revokeProposal()
                return (proposal.onlyRaisesEpoch ? .withNextImage : .now, [])
            case .rejected:
                // The follower is not woken, so the time until its next fetch is the back-off.
                state.inSync.withdrawProposal(asRejected: true)
                return (state.canGrow ? .now : nil, state.advance() + state.takeClientWatchers())
            case .outdated: return (.withNextImage, state.advance())
            }
        }
        tell(loops)
        return next
    }
}

extension Replica.State {
    /// The loops with followers that wait for records; called after records were written.
    ///
    /// A partition with one replica can have some too, because a new follower may get the image before its leader.
    mutating func takeFollowerWatchers() -> [LoopWatch] { followerWatches.take() }

    fileprivate func accepts(_ request: ReadRequest, at offset: Offset) -> Bool {
        guard offset >= startOffset, offset <= endOffset else { return false }
        do throws(ReplicaError) {
            try checkLeading()
            try check(request.currentLeaderEpoch)
            return try divergence(of: request, at: offset) == nil
        } catch {
            return false
        }
    }

    /// The other members of the in-sync set, if this leader's log is out of service and one of them can lead.
    fileprivate var successors: [Int32]? {
        guard isLeading, hasSuccessor else { return nil }
        let others = inSync.members.filter(inSync.followerIDs.contains)
        return others.isEmpty ? nil : others
    }

    /// The start of the leader's epoch, behind the markers of its recovery.
    var epochStart: Offset {
        if case .leading(_, let start) = role { max(start, recovery.end) } else { .zero }
    }

    fileprivate func canJoin(_ follower: Int32) -> Bool {
        inSync.canJoin(follower, highWatermark: highWatermark, epochStart: epochStart)
    }

    /// Whether a follower has enough to become a member of the in-sync set.
    fileprivate var canGrow: Bool { isLeading && inSync.followerIDs.contains { canJoin($0) } }

    /// The in-sync set as it should be; nil if it is so.
    fileprivate mutating func dueInSyncSet(
        maxLagMs: Int64, now: Instant, _ isEligible: (InSyncSet.Member) -> Bool
    ) -> [Int32]? {
        let laggards = inSync.laggards(leaderEnd: endOffset, maxLagMs: maxLagMs, at: now)
        // A follower that the controller refuses must not hold up the confirmation.
        guard laggards.isEmpty, !mustConfirmInSync else {
            return inSync.members.filter { !laggards.contains($0) }
        }
        if let slow = inSync.slowMember { return inSync.members.filter { $0 != slow } }
        let candidate = inSync.candidate(
            highWatermark: highWatermark, epochStart: epochStart, at: now, isEligible: isEligible)
        guard let candidate else { return isRecovering ? inSync.members : nil }
        return inSync.members + [candidate]
    }
}
