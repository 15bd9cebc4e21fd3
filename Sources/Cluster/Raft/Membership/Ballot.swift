/// The votes in an election or a pre-vote.
package struct Ballot: Equatable, Sendable {
    package let voters: [NodeID]
    package private(set) var granted: [NodeID] = []
    package private(set) var rejected: [NodeID] = []

    /// Counts a vote.
    ///
    /// Only the first vote of each voter counts.
    package mutating func count(_ voter: NodeID, isGranted: Bool) {
        guard isPending(voter) else { return }
        if isGranted { granted.append(voter) } else { rejected.append(voter) }
    }

    /// Whether the node is a voter and has not voted yet.
    package func isPending(_ voter: NodeID) -> Bool {
        voters.contains(voter) && !granted.contains(voter) && !rejected.contains(voter)
    }

    /// Whether all voters have voted.
    package var isComplete: Bool { granted.count + rejected.count == voters.count }

    package var isWon: Bool { granted.count >= Majority.size(of: voters.count) }

    /// Whether the pending votes are too few to win.
    package var isLost: Bool { voters.count - rejected.count < Majority.size(of: voters.count) }
}
