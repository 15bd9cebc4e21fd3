/// The leader's replies to followers (KIP-595, KIP-630).
extension RaftNode {
    /// Answers a fetch, or lets it wait for new records.
    mutating func serve(_ fetch: RaftRequest.Fetch, _ id: RequestID) {
        if let error = leaderError(in: fetch.epoch) { return reject(id, error) }
        guard fetch.log.isValid, fetch.log.epoch <= fetch.epoch,
            fetch.replica?.id != local.key.id
        else { return reject(id, .invalid) }
        switch log.match(fetch.log) {
        case .diverging(let position): reply(to: id, .diverging(position))
        case .snapshot(let snapshot): reply(to: id, .snapshot(snapshot))
        case .prefix:
            updateProgress(after: fetch)
            // The commit can end the leadership: it may remove this node from the voters.
            guard case .leader(var leader) = role else { return reject(id, .notLeader) }
            leader.waiting.append(.init(id: id, fetch: fetch, deadline: now + fetch.waitMs))
            role = .leader(leader)
            answerWaitingFetches()
        }
    }

    /// The error for a request that only the leader answers; nil if this node is the leader.
    func leaderError(in epoch: Epoch) -> RaftError? {
        if epoch < election.epoch { return .fencedEpoch }
        if epoch > election.epoch { return .unknownEpoch }
        return isLeader ? nil : .notLeader
    }

    private mutating func updateProgress(after fetch: RaftRequest.Fetch) {
        guard case .leader(var leader) = role, let replica = fetch.replica else { return }
        leader.update(replica, end: fetch.log.offset, leaderEnd: log.end, at: now)
        role = .leader(leader)
        guard voters.contains(replica) else { return }
        updateQuorum()
        commitAsLeader()
        finishHandover()
    }

    /// Answers the fetches that have new records, a new high watermark or a timeout.
    mutating func answerWaitingFetches() {
        guard case .leader(var leader) = role, !leader.waiting.isEmpty else { return }
        let highWatermark = leader.highWatermark
        let due = leader.waiting.filter { waiting in
            waiting.fetch.log.offset < log.end || waiting.deadline <= now
                || highWatermark ?? .zero > waiting.fetch.highWatermark
        }
        guard !due.isEmpty else { return }
        leader.waiting.removeAll { due.contains($0) }
        for waiting in due {
            leader.noteAnswer(to: waiting.fetch.replica, at: min(now, waiting.deadline))
        }
        role = .leader(leader)
        for waiting in due {
            let records = RecordRange(
                range: waiting.fetch.log.offset..<log.end, highWatermark: highWatermark)
            reply(to: waiting.id, .records(records))
        }
    }

    mutating func serve(
        _ chunk: SnapshotChunk, to replica: ReplicaKey?, in epoch: Epoch, _ id: RequestID
    ) {
        if let error = leaderError(in: epoch) { return reject(id, error) }
        guard case .leader(var leader) = role, chunk.position >= 0 else {
            return reject(id, .invalid)
        }
        if let replica, replica.id != local.key.id {
            leader.updateContact(with: replica, at: now)
            role = .leader(leader)
            updateQuorum()
        }
        reply(to: id, .chunk(chunk))
    }
}
