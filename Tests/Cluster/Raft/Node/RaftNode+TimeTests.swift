import QuorumSimulation
import Testing

@testable import Raft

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

    @Test(arguments: [400, 2000, 60_000] as [Int64])
    func `The lease of a patient leader ends before impatient followers give up`(timeoutMs: Int64) {
        var patient = RaftSettings()
        patient.fetchTimeoutMs = timeoutMs
        var impatient = patient
        impatient.isImpatient = true
        #expect(patient.leaseMs < impatient.followerTimeoutMs)
        #expect(patient.leaseMs > patient.fetchWaitMs)
    }

    @Test func `Impatient followers replace a silent leader after a second`() throws {
        var settings = RaftSettings()
        settings.isImpatient = true
        let quorum = try ManualQuorum.running(voters: 3, settings: settings)
        quorum.isolate(1)
        try quorum.pass(700)
        #expect(quorum.leaders == [1])
        try quorum.pass(600)
        #expect(quorum.leaders.count == 2)
        #expect(try !holdsLease(quorum[1]))
    }
}
