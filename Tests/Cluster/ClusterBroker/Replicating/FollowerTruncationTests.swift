import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct FollowerTruncationTests {
    /// Makes the replica follow broker 2 in an epoch, and begin again at an offset.
    private func restart(
        _ world: BrokerWorld, at offset: Int64, in epoch: Int32, unclean: LeaderEpoch = .none,
        done: @escaping @Sendable () -> Void
    ) throws {
        let replica = try world.replica("t")
        let epoch = LeaderEpoch(rawValue: epoch)
        let image = PartitionImage(
            replicas: [1, 2], isr: [2], leader: 2, leaderEpoch: epoch,
            partitionEpoch: epoch.rawValue, directories: [], uncleanEpoch: unclean)
        replica.applyPartitionChange(image, on: 1, replica.configuration)
        world.broker.core.fetchers.context.truncate(
            Truncation(
                replica: replica, divergence: .tiered(end: Offset(rawValue: offset), nil),
                position: try #require(replica.fetchPosition(in: epoch)), done: done))
    }

    @Test func `committed records are cut only after an unclean election, and are kept aside`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        for value in ["a", "b", "c"] { try world.append([value], to: replica) }
        world.settle()
        // That election came before the records.
        try restart(world, at: 1, in: 5, unclean: replica.leaderEpoch) {}
        world.broker.truncation.truncateFollowers()
        #expect(replica.status.endOffset.rawValue == 3)
        #expect(
            world.broker.core.undecided.withLock { $0.refusals.values.map(\.leader) }
                == [2])
        try restart(world, at: 1, in: 7, unclean: LeaderEpoch(rawValue: 6)) {}
        world.broker.truncation.truncateFollowers()
        #expect(replica.status.endOffset.rawValue == 1)
        #expect(world.disk.files.keys.contains { $0.hasPrefix("t-0.cut-") })
    }

    @Test func `ST4: only the newest truncation waits for room, and is done when it has got some`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        let done = Lock<[Int32]>([])
        let wantsRound = Lock(false)
        world.broker.core.fetchers.context.whenTruncating {
            wantsRound.withLock { $0 = true }
        }
        world.disk.refuse(Refusal(of: [.makeDirectory], with: .noSpace))
        for epoch in [5, 6] as [Int32] {
            try restart(world, at: 100, in: epoch) { done.withLock { $0.append(epoch) } }
            #expect(wantsRound.take())
            world.broker.scheduler.tick(.files, now: Instant(nanoseconds: 0), wallTime: world.now)
            #expect(!wantsRound.take())
        }
        #expect(done.withLock { $0 } == [])
        world.disk.heal()
        world.broker.truncation.truncateFollowers()
        #expect(done.withLock { $0 } == [6])
        #expect(try world.replica("t").status.endOffset.rawValue == 100)
    }

    @Test
    func `RP2: the disk has the lower start and compaction before a truncation moves them back`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        let replica = try world.replica("t")
        for value in ["a", "b", "c"] { try world.append([value], to: replica) }
        world.settle()
        _ = try world.broker.checkpoints.deleteRecords(of: replica, before: nil)
        replica.state.withLock { $0.cleanedTo = Offset(rawValue: 3) }
        try #require(
            world.broker.checkpoints.checkpoint([replica])
                && world.broker.cleaner.storeCleanedOffsets(
                    in: world.broker.core.storage.directories[0])
        )
        try restart(world, at: 1, in: 5) {}
        world.broker.truncation.truncateFollowers()
        try world.crash(.kill)
        #expect(try world.replica("t").status.startOffset.rawValue == 1)
        #expect(try world.replica("t").cleanedTo == nil)
    }
}
