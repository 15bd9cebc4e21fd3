/// The work of a follower (KIP-595).
extension RaftNode {
    /// Whether the log is synced and does not change, so that a fetch can acknowledge all of it.
    private var mayFetch: Bool { task == nil && log.synced == log.end && !isOutOfService }

    /// Sends the next request to the leader.
    mutating func fetch(_ follower: FollowerState) {
        guard mayFetch, !follower.isLeaderGone else { return }
        let leader = Receiver.node(follower.leader)
        guard pending.isFree(leader, at: now) else { return }
        if let update = voterUpdate(follower) { return send(update, to: leader) }
        guard let download = follower.download else { return send(.fetch(nextFetch), to: leader) }
        send(
            .fetchSnapshot(
                download.snapshot, from: download.position, by: countedReplica,
                epoch: election.epoch), to: leader)
    }

    private var nextFetch: RaftRequest.Fetch {
        RaftRequest.Fetch(
            epoch: election.epoch, replica: countedReplica, log: log.tip,
            highWatermark: highWatermark, waitMs: settings.fetchWaitMs)
    }

    /// The leader must not count the copy of a voter that recovers.
    private var countedReplica: ReplicaKey? { recovery == nil ? local.key : nil }

    /// Sends a fetch to one of the voters, or to a bootstrap server if no voter is available, to
    /// find the leader.
    ///
    /// The leader answers with records.
    ///
    /// A voter that has voted for another node waits for BeginQuorumEpoch instead.
    mutating func searchLeader() {
        let hasVoted = election.vote.map { $0.id != local.key.id } ?? false
        guard mayFetch, pending.requests.isEmpty, !hasVoted || !isVoter else { return }
        let voters = otherVoters.map { Receiver.node($0.id) }
        let servers = (0..<settings.bootstrapServers).map(Receiver.bootstrapServer)
        guard let server = nextFree(of: voters) ?? nextFree(of: servers) else { return }
        send(.fetch(nextFetch), to: server)
    }

    private mutating func nextFree(of receivers: [Receiver]) -> Receiver? {
        for _ in receivers {
            nextServer += 1
            let receiver = receivers[nextServer % receivers.count]
            if pending.isFree(receiver, at: now) { return receiver }
        }
        return nil
    }

    // MARK: Replies of the leader

    mutating func receiveFromLeader(_ content: RaftReply.Content) {
        guard case .follower(var follower) = role, task == nil else { return }
        follower.hasFetched = true
        follower.deadline = now + settings.followerTimeoutMs
        if case .records(let records) = content, let highWatermark = records.highWatermark {
            follower.highWatermark = highWatermark
        }
        role = .follower(follower)
        switch content {
        case .records(let records):
            let batches = validBatches(records.batches)
            if !batches.isEmpty { startTask(.append(batches)) }
            commitAsFollower()
        case .diverging(let position): truncate(for: position)
        case .snapshot(let snapshot): startDownload(of: snapshot)
        case .chunk(let chunk): store(chunk)
        default: break
        }
    }

    /// Returns the batches up to the first one that does not continue the log.
    private func validBatches(_ batches: [LogBatch]) -> [LogBatch] {
        var tip = log.tip
        return Array(
            batches.prefix { batch in
                guard batch.base == tip.offset, batch.end > batch.base, batch.epoch >= tip.epoch,
                    batch.epoch <= election.epoch
                else { return false }
                tip = LogPosition(epoch: batch.epoch, offset: batch.end)
                return true
            })
    }

    /// Truncates the records that the leader does not have.
    private mutating func truncate(for diverging: LogPosition) {
        let offset = log.truncationOffset(for: diverging)
        guard offset >= keptEnd else { return reportConflict(at: diverging) }
        if offset < log.end {
            startTask(.truncate(to: offset))
        } else if let leader = election.leader {
            // The reply makes no sense. Try again later.
            backOff(from: .node(leader))
        }
    }

    /// No leader may take the records before this offset from the node.
    var keptEnd: LogOffset { max(highWatermark, committedBefore) }

    mutating func reportConflict(at position: LogPosition) {
        ready.conflict = position
        leaveService()
    }

    /// Raises the high watermark to the leader's, as far as this node has the records.
    mutating func commitAsFollower() {
        guard case .follower(let follower) = role, let highWatermark = follower.highWatermark
        else { return }
        commit(to: min(highWatermark, log.end))
        finishRecovery(follower)
    }
}
