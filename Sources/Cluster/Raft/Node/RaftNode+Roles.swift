extension RaftNode {
    /// The current voters.
    package var voters: VoterSet { memberships.latest.voters }

    /// The voters except this node.
    var otherVoters: [ReplicaKey] {
        voters.voters.map(\.key).filter { $0.id != local.key.id }
    }

    package var isVoter: Bool { recovery == nil && voters.contains(local.key) }

    package var isLeader: Bool {
        if case .leader = role { true } else { false }
    }

    /// Whether this node leads and has committed a record of its epoch.
    ///
    /// From then on it knows all committed records.
    package var hasCommittedInItsEpoch: Bool {
        if case .leader(let leader) = role { leader.highWatermark != nil } else { false }
    }

    /// The start of the epoch while this node's controller may append; nil otherwise.
    package var epochStart: LogOffset? {
        guard case .leader(let leader) = role, leader.handover == nil else { return nil }
        return leader.epochStart
    }

    /// The progress of all replicas that fetch from this node; empty unless it is the leader.
    package var followers: [ReplicaProgress] {
        if case .leader(let leader) = role { leader.replicas } else { [] }
    }

    /// The replicas that have fetched from this node a moment ago; empty unless it is the leader.
    package var liveFollowers: [ReplicaKey] {
        followers.filter { now < $0.lastFetch + settings.checkQuorumMs }.map(\.key)
            .filter { !endedNodes.contains($0.id) }
    }

    /// The leadership that this node reports to others.
    ///
    /// A node that has resigned reports no leader.
    package var leadership: Leadership {
        if case .resigned = role { return Leadership(epoch: election.epoch, leader: nil) }
        return Leadership(
            epoch: election.epoch, leader: election.leader, endpoints: leaderEndpoints)
    }

    // MARK: Changes of the role

    /// Changes the role and the election state.
    mutating func become(_ next: Role, _ state: ElectionState) {
        let last = role
        role = next
        pending.cancelAll()
        remember(state)
        if case .leader(let leader) = last { rejectWaitingRequests(of: leader) }
    }

    /// Changes the election state and saves it.
    mutating func remember(_ state: ElectionState) {
        guard state != election else { return }
        election = state
        if state.leader == nil { leaderEndpoints = [] }
        if state.vote != nil { isBlank = false }
        if recovery == nil, !isBlank { ready.election = state == saved ? nil : state }
    }

    /// Leaves the current leader or election.
    ///
    /// A running election timeout is kept.
    mutating func becomeUnattached(in epoch: Epoch) {
        becomeUnattached(in: epoch, until: electionDeadline ?? now + electionTimeout())
    }

    mutating func becomeUnattached(in epoch: Epoch, until deadline: Moment) {
        let vote = epoch == election.epoch ? election.vote : nil
        become(.unattached(until: deadline), ElectionState(epoch: epoch, vote: vote))
    }

    mutating func follow(_ leader: NodeID, in epoch: Epoch, at endpoints: [VoterEndpoint]) {
        noteOlderQuorum()
        let vote = epoch == election.epoch ? election.vote : nil
        let follower = FollowerState(
            leader: leader, deadline: now + settings.followerTimeoutMs,
            nextVoterUpdate: now + settings.fetchTimeoutMs)
        become(.follower(follower), ElectionState(epoch: epoch, vote: vote, leader: leader))
        leaderEndpoints = endpoints.isEmpty ? voters[leader]?.endpoints ?? [] : endpoints
    }

    /// Adopts a newer epoch, or the leader of the current one, from another node's message.
    mutating func adopt(_ news: Leadership) {
        guard news.epoch.hasNext else { return }
        let leader = news.leader == local.key.id ? nil : news.leader
        if news.epoch > election.epoch {
            guard let leader else { return becomeUnattached(in: news.epoch) }
            follow(leader, in: news.epoch, at: news.endpoints)
        } else if news.epoch == election.epoch, let leader {
            if election.leader == nil {
                follow(leader, in: news.epoch, at: news.endpoints)
            } else if election.leader == leader, !news.endpoints.isEmpty {
                leaderEndpoints = news.endpoints
            }
        }
    }

    private var electionDeadline: Moment? {
        switch role {
        case .unattached(let deadline): deadline
        case .prospective(let candidate), .candidate(let candidate): candidate.deadline
        case .leader, .resigned, .follower: nil
        }
    }

    // MARK: Start

    /// Chooses the first role.
    ///
    /// A node that was the leader starts as resigned. It may have lost records of its epoch that
    /// others have, so it must not write in that epoch again.
    mutating func resume(_ memory: RaftStart.Memory) {
        var state = ElectionState(epoch: .zero)
        switch memory {
        case .none: break
        case .kept(let kept): state = kept
        case .lost: recovery = Recovery(of: local.key, among: voters)
        }
        saved = state
        if state.epoch < log.tip.epoch { state = ElectionState(epoch: log.tip.epoch) }
        election = ElectionState(epoch: state.epoch, vote: state.vote)
        if election != saved, recovery == nil { ready.election = election }

        if voters.isOnly(local.key), recovery == nil {
            role = .unattached(until: now)
        } else if state.leader == local.key.id, isVoter {
            election.leader = state.leader
            role = .resigned(resignedState(successors: otherVoters))
        } else if let leader = state.leader, leader != local.key.id {
            follow(leader, in: state.epoch, at: [])
        } else {
            let isNew = memory == .none && log.end == .zero
            role = .unattached(until: now + (isNew ? headStart() : electionTimeout()))
        }
    }
}
