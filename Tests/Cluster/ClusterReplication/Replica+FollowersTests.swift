import ClusterMetadata
import EventLoop
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct Replica_FollowersTests {
    @Test(arguments: [[1, 3], [1]] as [[Int32]])
    func `ST3: a leader whose sync has failed leaves the partition to the others in sync`(
        isr: [Int32]
    ) throws {
        let world = CopiedPartition(copies: 3)
        world.elect(1, isr: isr)
        let leader = world[1].replica
        let now = world[1].network.now
        world[1].disk.refuse(Refusal(of: [.sync], with: .inputOutput))
        try world.append("a", to: 1)
        world.settle([1])
        // As long as nobody fetches, the others may be no better off.
        #expect(
            leader.proposeInSync(maxLagMs: 30_000, now: now, isEligible: { _ in true }) == nil)
        let next = leader.note(fetchBy: 3, brokerEpoch: 3, at: .zero, ReadRequest(), now: now)
        let proposal = leader.proposeInSync(
            maxLagMs: 30_000, now: now, isEligible: { _ in true })
        #expect(next == (isr.contains(3) ? .now : nil))
        #expect(proposal?.members.map(\.id) == (isr.contains(3) ? [3] : nil))
    }

    @Test func `a fetch that comes late makes the newer session read the partition again`() throws {
        let world = CopiedPartition(copies: 2)
        world.elect(1, isr: [1, 2])
        let leader = world[1].replica
        let now = world[1].network.now
        try world.append("a", to: 1)
        world.settle([1])
        let end = leader.status.endOffset
        _ = leader.note(fetchBy: 2, brokerEpoch: 2, at: end, ReadRequest(), now: now)
        let seen = leader.changeCount.value
        _ = leader.note(fetchBy: 2, brokerEpoch: 2, at: end, ReadRequest(), now: now)
        #expect(leader.changeCount.value == seen)
        _ = leader.note(fetchBy: 2, brokerEpoch: 2, at: .zero, ReadRequest(), now: now)
        #expect(leader.changeCount.value != seen)
    }

    /// Broker 1 leads alone, and the others have fetched all that it has.
    private func caughtUp() -> (CopiedPartition, Replica, Instant) {
        let world = CopiedPartition(copies: 3)
        world.elect(1, isr: [1])
        let leader = world[1].replica
        let now = world[1].network.now
        for id in [2, 3] as [Int32] {
            _ = leader.note(fetchBy: id, brokerEpoch: Int64(id), at: .zero, ReadRequest(), now: now)
        }
        return (world, leader, now)
    }

    @Test func `a follower that is not eligible or is rejected keeps no other out`() throws {
        let (_, leader, now) = caughtUp()
        let first = try #require(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true })
        #expect(first.members.map(\.id) == [1, 2])
        #expect(leader.answer(.rejected, to: first) == .now)
        let second = leader.proposeInSync(maxLagMs: 1, now: now) { _ in true }
        #expect(second?.members.map(\.id) == [1, 3])
        let other = caughtUp().1.proposeInSync(maxLagMs: 1, now: now) { $0.epoch == 3 }
        #expect(other?.members.map(\.id) == [1, 3])
    }

    @Test func `a follower that was rejected is not hurried to fetch again`() throws {
        let (_, leader, now) = caughtUp()
        let proposal = try #require(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true })
        _ = leader.answer(.rejected, to: proposal)
        var request = ReadRequest()
        request.replicaID = 2
        #expect(leader.read(at: .zero, request).standing == .outside)
    }

    @Test func `WK1: readers that wait for a sync are told when a follower is to join`() throws {
        let (world, leader, now) = caughtUp()
        try world.append("a", to: 1)
        let mailbox = try Mailbox<LoopEvent>()
        _ = leader.progress(tell: mailbox)
        #expect(leader.read(at: .zero, ReadRequest()).awaitsSync)
        #expect(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true } != nil)
        #expect(!leader.read(at: .zero, ReadRequest()).awaitsSync)
        #expect(mailbox.drain().count == 1)
    }

    @Test func `a proposal that is repeated does not speak for the next incarnation of a follower`()
    {
        let (_, leader, now) = caughtUp()
        _ = leader.proposeInSync(maxLagMs: 1, now: now) { _ in true }
        _ = leader.note(fetchBy: 2, brokerEpoch: 50, at: .zero, ReadRequest(), now: now)
        let repeated = leader.proposeInSync(maxLagMs: 1, now: now) { _ in true }
        #expect(repeated?.members.map(\.epoch) == [-1, 2])
    }

    @Test func `a fetch of long ago admits nobody`() {
        let (_, leader, now) = caughtUp()
        let later = now.advanced(byMilliseconds: 15_000)
        #expect(leader.proposeInSync(maxLagMs: 1, now: later, isEligible: { _ in true }) == nil)
    }

    @Test
    func `a follower whose proposal may still arrive must have all records until the epoch rises`()
        throws
    {
        let (world, leader, now) = caughtUp()
        _ = leader.proposeInSync(maxLagMs: 1, now: now) { _ in true }
        let repeated = try #require(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true })
        #expect(leader.answer(.rejected, to: repeated) == .now)
        try world.append("a", to: 1)
        world.settle([1])
        #expect(leader.status.highWatermark == .zero)
        let fence = try #require(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true })
        #expect(fence.onlyRaisesEpoch)
        #expect(fence.members.map(\.id) == [1])
        #expect(leader.answer(.rejected, to: fence) == .withNextImage)
        #expect(leader.status.highWatermark == .zero)
        _ = leader.answer(.confirmed([1], partitionEpoch: fence.partitionEpoch + 1), to: fence)
        #expect(leader.status.highWatermark == leader.status.endOffset)
    }

    @Test func `a controller that cannot raise the epoch alone does not hold up commits`() throws {
        let (world, leader, now) = caughtUp()
        _ = leader.proposeInSync(maxLagMs: 1, now: now) { _ in true }
        let repeated = try #require(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true })
        _ = leader.answer(.rejected, to: repeated)
        try world.append("a", to: 1)
        world.settle([1])
        let fence = try #require(leader.proposeInSync(maxLagMs: 1, now: now) { _ in true })
        _ = leader.answer(.confirmed([1], partitionEpoch: fence.partitionEpoch), to: fence)
        #expect(leader.status.highWatermark == leader.status.endOffset)
    }
}
