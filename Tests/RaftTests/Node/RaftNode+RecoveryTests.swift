import Raft
import Simulation
import Testing

@Suite struct RaftNodeRecoveryTests {
    @Test func `a majority of new voters that the settings name elects a leader`() throws {
        let quorum = ManualQuorum(voters: 3, version: 0)
        for node in [1, 2] { try quorum.start(node) }
        try quorum.pass(5_000)
        #expect(quorum.leaders.count == 1)
        try quorum.start(3)
        try quorum.pass(3_000)
        #expect(quorum[3].election != nil && quorum[3].log.end == quorum[1].log.end)
    }

    @Test func `a voter with a new disk and one that lacks records elect nobody`() throws {
        let quorum = try ManualQuorum.running(voters: 3, version: 0)
        try quorum.stop(3)
        _ = try quorum.append(at: 1)
        let committed = try #require(quorum[1].node?.highWatermark)
        #expect(committed > quorum[3].log.end)
        for node in [1, 2] { try quorum.stop(node, isPowerLoss: true) }
        quorum[2].loseDisk(isNoticed: false)
        for node in [2, 3] { try quorum.start(node) }
        try quorum.pass(10_000)
        #expect(quorum.leaders == [])
        try quorum.start(1)
        try quorum.pass(10_000)
        #expect(quorum.leaders == [1] && quorum[2].log.end > committed)
    }
}
