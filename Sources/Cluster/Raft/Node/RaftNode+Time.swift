/// The timeouts.
extension RaftNode {
    /// The time of the next ``RaftEvent/tick``; nil if the node waits for other events only.
    package var deadline: Moment? {
        earliest(roleDeadline, pending.nextDeadline(after: now))
    }

    /// Handles all timeouts that have passed.
    mutating func expire() {
        while let request = pending.expired(at: now) { fail(request.id, isRefused: false) }
        finishHandover()
        guard let roleDeadline, roleDeadline <= now else { return }
        switch role {
        case .unattached: startPreVote()
        case .prospective(let candidate): expirePreVote(candidate)
        case .candidate: if mayCampaign { startPreVote() } else { endCampaign() }
        case .leader(let leader): expire(leader)
        case .resigned:
            guard mayCampaign else { return becomeUnattached(in: election.epoch) }
            // The new epoch shows the remaining followers that this node does not lead any more.
            becomeUnattached(in: election.epoch.next, until: now)
            startPreVote()
        case .follower(let follower):
            if follower.isLeaderGone { startPreVote() } else { loseLeader(delay: headStart()) }
        }
    }

    /// Whether this node leads, and no other can have been elected: a majority has taken its answers too lately to give it up.
    package func holdsLease(at moment: Moment) -> Bool {
        guard case .leader(let leader) = role else { return false }
        return voters.isOnly(local.key) || moment < leader.leaseStart + settings.leaseMs
    }

    private var roleDeadline: Moment? {
        switch role {
        case .unattached(let deadline): mayCampaign ? deadline : nil
        case .prospective(let candidate), .candidate(let candidate): candidate.deadline
        case .leader(let leader): deadline(of: leader)
        case .resigned(let resigned): isRetiring || isOutOfService ? nil : resigned.deadline
        case .follower(let follower): !isElectable || mayCampaign ? follower.deadline : nil
        }
    }

    private func deadline(of leader: LeaderState) -> Moment? {
        var next = earliest(
            leader.change?.deadline,
            leader.handover.map { now < $0.start ? $0.start : $0.deadline })
        for waiting in leader.waiting { next = earliest(next, waiting.deadline) }
        guard !voters.isOnly(local.key) else { return next }
        return earliest(next, min(leader.nextNotice, leader.lastQuorum + settings.checkQuorumMs))
    }

    private mutating func expire(_ leader: LeaderState) {
        guard voters.isOnly(local.key) || now < leader.lastQuorum + settings.checkQuorumMs else {
            return resign()
        }
        if let change = leader.change, change.deadline <= now { finishChange(.rejected(.timedOut)) }
        answerWaitingFetches()
        notifyVoters()
    }
}
