import QuorumSimulation
import Raft
import Testing

@Suite struct RaftNodeTimeTests {
    private func holdsLease(_ member: QuorumMember) throws -> Bool {
        let node = try #require(member.node)
        return node.holdsLease(at: try #require(node.deadline))
    }

    @Test func `A leader that is cut off loses its lease before it resigns`() throws {
        let quorum = try ManualQuorum.running(voters: 3)
        try quorum.pass(3000)
        #expect(try holdsLease(quorum[1]))
        #expect(try !holdsLease(quorum[2]))
        quorum.isolate(1)
        try quorum.pass(1500)
        #expect(quorum.leaders == [1])
        #expect(try !holdsLease(quorum[1]))
    }
}
