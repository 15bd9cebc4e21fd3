package import Raft

/// How a quorum grows out of a single voter.
///
/// Two voters are worse than one: the metadata could not be changed while either is down. So the
/// quorum grows to three voters at once, as soon as two more nodes have the metadata.
package enum QuorumGrowth {
    /// The next change, or nil for none.
    ///
    /// `followers` have fetched the metadata a moment ago. `controllers` are the nodes that can vote, with
    /// their addresses. The leader makes one change after the other.
    package static func next(
        of membership: Membership, followers: [ReplicaKey],
        controllers: [NodeID: [VoterEndpoint]]
    ) -> RaftRequest? {
        let voters = membership.voters
        let candidates = followers.filter { voters[$0.id] == nil && controllers[$0.id] != nil }
        let missing = Self.size - voters.voters.count
        guard missing > 0, !voters.voters.isEmpty, candidates.count >= missing else { return nil }
        guard membership.canChange else { return .upgrade(to: 1) }
        return candidates.min { $0.id < $1.id }.flatMap { candidate in
            controllers[candidate.id].map { .addVoter(candidate, $0, waitsForCommit: true) }
        }
    }

    /// The number of voters that a quorum grows to.
    package static let size = 3
}
