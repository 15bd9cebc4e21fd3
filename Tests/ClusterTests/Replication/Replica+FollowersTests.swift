import KafkaProtocol
import LogEngine
import Simulation
import Syscalls
import Testing

@testable import ClusterReplication

@Suite struct Replica_FollowersTests {
    @Test(arguments: [[1, 3], [1]] as [[Int32]])
    func `ST3: a leader whose sync has failed leaves the partition to the others in sync`(
        isr: [Int32]
    ) throws {
        let world = CopiedPartition(copies: 3)
        world.elect(1, isr: isr)
        let (leader, now) = (world[1].replica, world[1].network.now)
        world[1].disk.refuse(Refusal(of: [.sync], with: .inputOutput))
        try world.append("a", to: 1)
        world.settle([1])
        // As long as nobody fetches, the others may be no better off.
        #expect(
            leader.proposeInSync(longestLagMs: 30_000, now: now, isEligible: { _ in true }) == nil)
        let next = leader.note(fetchBy: 3, brokerEpoch: 3, at: .zero, ReadRequest(), now: now)
        let proposal = leader.proposeInSync(
            longestLagMs: 30_000, now: now, isEligible: { _ in true })
        #expect(next == (isr.contains(3) ? .now : nil))
        #expect(proposal?.members.map(\.id) == (isr.contains(3) ? [3] : nil))
    }

    /// Broker 1 leads alone, and the others have fetched all that it has.
    private func caughtUp() -> (CopiedPartition, Replica, Instant) {
        let world = CopiedPartition(copies: 3)
        world.elect(1, isr: [1])
        let (leader, now) = (world[1].replica, world[1].network.now)
        for id in [2, 3] as [Int32] {
            _ = leader.note(fetchBy: id, brokerEpoch: Int64(id), at: .zero, ReadRequest(), now: now)
        }
        return (world, leader, now)
    }

    @Test func `a follower that is not eligible or is rejected keeps no other out`() throws {
        let (_, leader, now) = caughtUp()
        let first = try #require(leader.proposeInSync(longestLagMs: 1, now: now) { _ in true })
        #expect(first.members.map(\.id) == [1, 2])
        #expect(leader.answer(.rejected, to: first) == .now)
        let second = leader.proposeInSync(longestLagMs: 1, now: now) { _ in true }
        #expect(second?.members.map(\.id) == [1, 3])
        let other = caughtUp().1.proposeInSync(longestLagMs: 1, now: now) { $0.epoch == 3 }
        #expect(other?.members.map(\.id) == [1, 3])
    }

    @Test func `a proposal that is repeated does not speak for the next incarnation of a follower`()
    {
        let (_, leader, now) = caughtUp()
        _ = leader.proposeInSync(longestLagMs: 1, now: now) { _ in true }
        _ = leader.note(fetchBy: 2, brokerEpoch: 50, at: .zero, ReadRequest(), now: now)
        let repeated = leader.proposeInSync(longestLagMs: 1, now: now) { _ in true }
        #expect(repeated?.members.map(\.epoch) == [-1, 2])
    }

    @Test func `a fetch of long ago admits nobody`() {
        let (_, leader, now) = caughtUp()
        let later = now.advanced(byMilliseconds: 15_000)
        #expect(leader.proposeInSync(longestLagMs: 1, now: later, isEligible: { _ in true }) == nil)
    }
}
