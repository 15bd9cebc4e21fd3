import Testing

@testable import Raft

@Suite struct BallotTests {
    private let voters = (1...5).map { NodeID(rawValue: $0) }

    @Test func `A candidate wins with a majority`() {
        var ballot = Ballot(voters: voters)
        for voter in voters[..<2] { ballot.count(voter, isGranted: true) }
        #expect(!ballot.isWon)
        #expect(!ballot.isLost)
        ballot.count(voters[2], isGranted: true)
        #expect(ballot.isWon)
    }

    @Test func `A candidate loses when a majority is no longer possible`() {
        var ballot = Ballot(voters: voters)
        ballot.count(voters[0], isGranted: true)
        for voter in voters[1..<3] { ballot.count(voter, isGranted: false) }
        #expect(!ballot.isLost)
        ballot.count(voters[3], isGranted: false)
        #expect(ballot.isLost)
    }

    @Test func `Only the first vote of a voter counts`() {
        var ballot = Ballot(voters: voters)
        ballot.count(voters[0], isGranted: false)
        ballot.count(voters[0], isGranted: true)
        ballot.count(NodeID(rawValue: 9), isGranted: true)
        #expect(ballot.granted == [])
        #expect(!ballot.isPending(voters[0]))
        #expect(ballot.isPending(voters[1]))
    }
}
