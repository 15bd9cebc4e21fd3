/// The results of the disk.
extension RaftNode {
    /// Whether epoch and vote are on disk.
    ///
    /// Other nodes must not learn them before.
    var isSaved: Bool { recovery != nil || isBlank || saved.hasSameVote(as: election) }

    mutating func startTask(_ next: LogTask) {
        precondition(task == nil, "the log already changes")
        task = next
        ready.task = next
    }

    mutating func finishSave(of state: ElectionState) {
        saved = state
        guard isSaved else { return }
        ready.replies += heldReplies
        heldReplies = []
        commitAsLeader()
    }

    mutating func finishSync(to offset: LogOffset) {
        log.setSynced(to: offset)
        commitAsLeader()
    }

    mutating func append(_ batches: [LogBatch]) {
        for batch in batches {
            log.append(batch)
            memberships.append(batch)
        }
        answerWaitingFetches()
    }

    mutating func finishTask(with result: LogResult) {
        guard let finished = task else { preconditionFailure("there was no task") }
        task = nil
        switch (finished, result) {
        case (_, .failed): handleFailure(of: finished)
        case (.append, .appended(let batches)):
            append(batches)
            log.setSynced(to: log.end)
        case (.write, .appended(let batches)):
            append(batches)
            batches.forEach { finishWrite(of: $0) }
        case (.truncate(let offset), .truncated):
            log.truncate(to: offset)
            memberships.truncate(to: offset)
        case (.store(let chunk), .stored): finishStore(of: chunk)
        case (.install(let snapshot), .installed(let memberships)):
            finishInstallation(of: snapshot, memberships)
        default: preconditionFailure("\(result) is not a result of \(finished)")
        }
        continueFollowing()
    }

    /// Handles the leader's own batch: the first one of its epoch, or a change of the voters.
    private mutating func finishWrite(of batch: LogBatch) {
        guard case .leader(var leader) = role, batch.epoch == election.epoch else { return }
        if leader.epochStart == nil {
            leader.epochStart = batch.base
            role = .leader(leader)
        }
        finishWriteOfChange(batch)
        updateQuorum()
        commitAsLeader()
    }

    /// Restarts the fetch timeout: the leader has not caused the time that the disk took.
    private mutating func continueFollowing() {
        guard case .follower(var follower) = role else { return }
        if !follower.isLeaderGone { follower.deadline = now + settings.followerTimeoutMs }
        role = .follower(follower)
        commitAsFollower()
    }

    private mutating func handleFailure(of task: LogTask) {
        switch task {
        case .write:
            guard case .leader(let leader) = role else { return }
            guard leader.epochStart == nil else { return finishChange(.rejected(.notWritten)) }
            // Without the first record of its epoch the leader cannot commit anything.
            guard otherVoters.isEmpty else { return resign() }
            becomeUnattached(in: election.epoch)
        case .append, .truncate, .store, .install:
            guard case .follower(let follower) = role else { return }
            setDownload(nil)
            backOff(from: .node(follower.leader))
        }
    }
}
