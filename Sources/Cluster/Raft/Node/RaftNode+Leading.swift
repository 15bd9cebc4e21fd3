/// The work of a leader.
extension RaftNode {
    /// Becomes leader and writes the first record of the epoch.
    ///
    /// Records of older epochs can be committed only together with this record (§5.4.2, §8).
    mutating func lead(electedBy ballot: Ballot) {
        precondition(task == nil, "the log of a candidate changes")
        become(
            .leader(LeaderState(start: now)),
            ElectionState(epoch: election.epoch, vote: election.vote, leader: local.key.id))
        leaderEndpoints = local.endpoints
        lostElections = 0
        var batch = ControlBatch(epoch: election.epoch)
        batch.leaderChange = .init(
            leader: local.key.id, voters: ballot.voters, granted: ballot.granted)
        if memberships.latest.canChange, let voters = votersToWrite {
            batch.version = memberships.latest.version
            batch.voters = voters
        }
        startTask(.write(batch))
    }

    /// The voters, if the log does not have them yet or has outdated data about this node.
    private var votersToWrite: VoterSet? {
        let isCurrent = memberships.latestOffset != nil && voters[local.key.id] == local
        return isCurrent ? nil : voters.updating(local)
    }

    mutating func rejectWaitingRequests(of leader: LeaderState) {
        for waiting in leader.waiting { reject(waiting.id, .notLeader) }
        if let request = leader.change?.request { reject(request, .notLeader) }
    }

    // MARK: Committing

    /// Raises the high watermark to the offset that a majority has synced, if that includes a
    /// record of this epoch (§5.4.2).
    mutating func commitAsLeader() {
        guard case .leader(var leader) = role, isSaved, let epochStart = leader.epochStart else {
            return
        }
        let ends = voters.voters.map { voter in
            voter.key.matches(local.key) ? log.synced : leader.end(of: voter.key)
        }
        let end = Majority.reached(by: ends)
        guard end > max(epochStart, leader.highWatermark ?? .zero) else { return }
        leader.highWatermark = end
        role = .leader(leader)
        commit(to: end)
        finishCommittedChange()
        answerWaitingFetches()
    }

    mutating func commit(to offset: LogOffset) {
        guard offset > highWatermark else { return }
        highWatermark = offset
        ready.highWatermark = offset
    }

    // MARK: Contact with the voters

    /// Updates the time at which a majority had fetched.
    mutating func updateQuorum() {
        guard case .leader(var leader) = role else { return }
        let fetches = voters.voters.map { voter in
            voter.key.matches(local.key) ? now : leader.lastFetch(of: voter.key)
        }
        leader.lastQuorum = max(leader.lastQuorum, Majority.reached(by: fetches))
        let answers: [Moment] = voters.voters.map { voter in
            voter.key.matches(local.key)
                ? now
                : leader.replicas.first { voter.key.matches($0.key) }?.followedAt ?? leader.start
        }
        leader.leaseStart = max(leader.leaseStart, Majority.reached(by: answers))
        role = .leader(leader)
    }

    /// Sends BeginQuorumEpoch to voters that do not fetch.
    mutating func notifyVoters() {
        guard case .leader(var leader) = role, leader.nextNotice <= now else { return }
        leader.nextNotice = now + settings.beginEpochMs
        role = .leader(leader)
        for voter in otherVoters {
            let lastFetch = leader.replicas.first { voter.matches($0.key) }?.lastFetch
            if let lastFetch, now < lastFetch + settings.beginEpochMs { continue }
            let notice = RaftRequest.LeaderNotice(
                epoch: election.epoch, leader: local.key.id, endpoints: local.endpoints,
                voter: voter)
            send(.beginEpoch(notice), to: .node(voter.id))
        }
    }
}

// MARK: - Progress of the replicas

extension LeaderState {
    /// The offset up to which the voter has synced the log.
    func end(of voter: ReplicaKey) -> LogOffset {
        replicas.first { voter.matches($0.key) }?.end ?? .zero
    }

    /// The time of the voter's last fetch, or the start of the epoch.
    func lastFetch(of voter: ReplicaKey) -> Moment {
        max(start, replicas.first { voter.matches($0.key) }?.lastFetch ?? start)
    }

    /// Whether the replica has had all records of the leader since `moment`.
    func isCaughtUp(_ key: ReplicaKey, since moment: Moment) -> Bool {
        guard let last = replicas.first(where: { $0.key == key })?.lastCaughtUp else {
            return false
        }
        return last >= moment
    }

    /// Updates a replica after a fetch from `end`.
    mutating func update(_ key: ReplicaKey, end: LogOffset, leaderEnd: LogOffset, at now: Moment) {
        let index = replicas.firstIndex { $0.key == key }
        var replica =
            index.map { replicas.remove(at: $0) }
            ?? ReplicaProgress(
                key: key, end: end, lastFetch: now, lastCaughtUp: nil, lastLeaderEnd: leaderEnd)
        if end >= leaderEnd {
            replica.lastCaughtUp = now
        } else if index != nil, end >= replica.lastLeaderEnd {
            replica.lastCaughtUp = replica.lastFetch
        }
        replica.end = end
        replica.noteFetch(at: now)
        replica.lastLeaderEnd = leaderEnd
        // A voter without a known directory can have two entries. The first one, the newer, counts.
        replicas.insert(replica, at: 0)
        removeIdleReplicas(at: now)
    }

    /// Updates the contact time of a replica that fetches a snapshot.
    mutating func updateContact(with key: ReplicaKey, at now: Moment) {
        if let index = replicas.firstIndex(where: { $0.key == key }) {
            replicas[index].noteFetch(at: now)
        } else {
            update(key, end: .zero, leaderEnd: LogOffset(rawValue: 1), at: now)
        }
    }

    /// Notes that a fetch which has waited for records is answered, at that time or later.
    mutating func noteAnswer(to key: ReplicaKey?, at now: Moment) {
        if let index = replicas.firstIndex(where: { $0.key == key }) {
            replicas[index].answeredAt = now
        }
    }

    /// Removes replicas that have not fetched for five minutes, and keeps a thousand at most.
    private mutating func removeIdleReplicas(at now: Moment) {
        replicas.removeAll { $0.lastFetch + 300_000 <= now }
        if replicas.count > 1_000 { replicas.removeLast(replicas.count - 1_000) }
    }
}

extension ReplicaProgress {
    fileprivate mutating func noteFetch(at now: Moment) {
        lastFetch = now
        followedAt = exchange(&answeredAt, with: now)
    }
}
