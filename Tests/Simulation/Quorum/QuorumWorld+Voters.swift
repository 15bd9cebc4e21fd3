internal import Raft

/// Lost disks and changes of the voters.
extension QuorumWorld {
    /// Replaces a disk, unless the quorum has not recovered from the loss of another one.
    func loseDisk(of node: Int) {
        guard isComplete else { return }
        stop(node, isPowerLoss: true)
        note("node \(members[node].id) loses its disk")
        members[node].loseDisk()
    }

    /// Whether all voters have their original disks, and no change of the voters is in progress.
    ///
    /// Then a quorum of at least three voters can lose one disk without losing data.
    private var isComplete: Bool {
        guard let leader, let node = members[leader].node, !environments[leader].hasTask,
            node.highWatermark == checkers.committed.end,
            node.memberships.latestOffset ?? .zero < node.highWatermark,
            node.voters.voters.count > 2
        else { return false }
        let haveVoted = node.voters.ids.allSatisfy { members[Int($0.rawValue) - 1].election != nil }
        return haveOriginalDisks(node.voters) && members.allSatisfy { !$0.hasLostDisk }
            && (haveVoted || node.memberships.latest.canChange)
    }

    private func haveOriginalDisks(_ voters: VoterSet) -> Bool {
        voters.voters.allSatisfy { voter in
            voter.key.matches(members[Int(voter.key.id.rawValue) - 1].voter.key)
        }
    }

    /// Adds a node to the voters or removes it, unless a lost voter must be replaced first.
    func changeVoters(_ node: Int) throws {
        guard let leader, let voters = members[leader].node?.voters, haveOriginalDisks(voters)
        else { return }
        let voter = members[node].voter
        if !voters.contains(voter.key) {
            try send(.addVoter(voter.key, voter.endpoints, waitsForCommit: true), to: leader)
        } else if voters.voters.count > 1 {
            try send(.removeVoter(voter.key), to: leader)
        }
    }
}
