import ClusterMetadata
import EventLoop
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ClusterReplication

@Suite struct LeaderAcksTests {
    private let world = CopiedPartition(copies: 3)
    private var leader: Replica { world[1].replica }

    private func propose(afterMs time: Int64) -> Replica.InSyncProposal? {
        let now = world[1].network.now.advanced(byMilliseconds: time)
        return leader.proposeInSync(maxLagMs: .max, now: now) { _ in true }
    }

    private func confirm(_ proposal: Replica.InSyncProposal) {
        let members = proposal.members.map(\.id)
        _ = leader.answer(
            .confirmed(members, partitionEpoch: proposal.partitionEpoch + 1), to: proposal)
    }

    private func awaits(_ batch: AppendedBatch) throws -> Bool {
        try leader.awaitsCommit(of: batch, tell: Mailbox<LoopEvent>())
    }

    @Test func `a leader that knows its epoch to be over acknowledges nothing until the next`()
        throws
    {
        world.elect(1)
        let waiting = try world.append("a", to: 1)
        #expect(!leader.endLeadership(in: .none))
        #expect(leader.endLeadership(in: leader.leaderEpoch))
        #expect(throws: ReplicaError.self) { try awaits(waiting) }
        #expect(throws: ReplicaError.self) { try world.append("b", to: 1) }
        world.elect(1)
        #expect(try awaits(world.append("c", to: 1)))
    }

    @Test func `a write waits until the mark is stored, and again once its end is asked for`()
        throws
    {
        world.elect(1)
        let first = try world.append("a", to: 1)
        #expect(first.lacksMark)
        leader.wantLeaderAcks()
        let begin = try #require(propose(afterMs: 0))
        #expect(begin.hasLeaderAcks)
        #expect(try awaits(first))
        confirm(begin)
        #expect(try !awaits(first))

        #expect(try !world.append("b", to: 1).lacksMark)
        #expect(propose(afterMs: 1000) == nil)
        #expect(propose(afterMs: 999 + LeaderAcks.quietMs) == nil)
        let end = try #require(propose(afterMs: 1000 + LeaderAcks.quietMs))
        #expect(!end.hasLeaderAcks)
        #expect(try awaits(world.append("c", to: 1)))
    }

    @Test func `a write to a small set does not wait, and the set grows only with the mark`() throws
    {
        world.elect(1, isr: [1, 2])
        #expect(try !awaits(world.append("a", to: 1)))
        leader.wantLeaderAcks()
        _ = leader.note(
            fetchBy: 3, brokerEpoch: 3, at: .zero, ReadRequest(), now: world[1].network.now)
        let proposal = try #require(propose(afterMs: 0))
        #expect(proposal.members.count == 3)
        #expect(proposal.hasLeaderAcks)
    }
}
