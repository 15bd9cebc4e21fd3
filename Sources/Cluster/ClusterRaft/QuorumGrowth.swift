package import Raft

/// How a quorum grows out of a single voter, and replaces voters that are dead.
///
/// Two voters are worse than one: the metadata could not be changed while either is down. So the
/// quorum grows to three voters at once, as soon as two more nodes have the metadata.
package enum QuorumGrowth {
    /// The next change, or nil for none.
    ///
    /// `followers` have fetched the metadata a moment ago. `controllers` are the nodes that can vote, with
    /// their addresses. The next voter comes from the rack with the fewest. The leader makes one change after the other.
    ///
    /// A successor gets its vote before one of the `dead` loses its own. So an even number of voters shows a
    /// replacement that has begun, also to the next leader.
    package static func next(
        of membership: Membership, followers: [ReplicaKey],
        controllers: [NodeID: [VoterEndpoint]], racks: [NodeID: String] = [:], dead: [NodeID] = []
    ) -> RaftRequest? {
        let voters = membership.voters
        let candidates = followers.filter { voters[$0.id] == nil && controllers[$0.id] != nil }
        let missing = Self.size - voters.voters.count
        if missing > 0 {
            guard !voters.voters.isEmpty, candidates.count >= missing else { return nil }
            guard membership.canChange else { return .upgrade(to: 1) }
        } else {
            guard membership.canChange,
                let lost = voters.voters.first(where: { dead.contains($0.key.id) })
            else { return nil }
            if voters.voters.count.isMultiple(of: 2) { return .removeVoter(lost.key) }
        }
        let taken = voters.ids.filter { !dead.contains($0) }.compactMap { racks[$0] }
        func rank(_ node: ReplicaKey) -> (Int, NodeID) {
            (taken.count { $0 == racks[node.id] }, node.id)
        }
        return candidates.min { rank($0) < rank($1) }.flatMap { candidate in
            controllers[candidate.id].map { .addVoter(candidate, $0, waitsForCommit: true) }
        }
    }

    /// The number of voters that a quorum grows to.
    package static let size = 3
}
