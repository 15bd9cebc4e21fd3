import Bytes
import EventLoop
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct LakeHoldsTests {
    /// A table's topic with six records, each in a segment that is due.
    private func world(policy: String) throws -> BrokerWorld {
        let world = try BrokerWorld()
        try world.create(
            "t",
            configs: [
                ("strom.lake", "iceberg"), ("strom.lake.mode", "append"), ("segment.ms", "1000"),
                ("cleanup.policy", policy), ("retention.ms", "1"),
                ("min.cleanable.dirty.ratio", "0.01"), ("strom.keys.partitioner", "murmur2"),
            ])
        for value in 0..<6 {
            try world.append(["\(value)"], to: world.replica("t"))
            world.wall += 2000
            world.settle()
        }
        return world
    }

    /// Gives periodic tasks, retention and compaction their turns.
    private func clean(_ world: BrokerWorld) throws {
        for _ in 0..<3 {
            world.wall += 1100
            let now = Instant(nanoseconds: world.wall * 1_000_000)
            world.broker.scheduler.tick(now: now, wallTime: world.now)
            _ = try world.replica("t").applyRetention(now: world.now)
            _ = world.broker.checkpoints.checkpoint(world.broker.replicas.inUse)
            _ = world.broker.cleaner.compact(now: now, wallTime: world.now)
            world.settle()
        }
    }

    @Test func `retention waits where the table ends, also after a restart`() throws {
        let world = try world(policy: "delete")
        try clean(world)
        #expect(try world.replica("t").status.startOffset == .zero)
        try world.commitTable(of: "t", upTo: 2)
        try world.restart()
        try clean(world)
        #expect(try world.replica("t").status.startOffset.rawValue == 2)
    }

    @Test func `a replica is visited only after a change, or while its disk is short of room`()
        throws
    {
        let world = try world(policy: "delete")
        let replica = try world.replica("t")
        let task = try #require(LakeHolds.tasks(of: world.broker.core).first)
        let round = SchedulerRound(
            now: Instant(nanoseconds: 0), wallTime: world.now, trustedTime: world.now,
            trustsStamps: true, hasPaused: false)
        func isVisited() -> Bool {
            let before = replica.state.uses.value
            task.run(round)
            return replica.state.uses.value > before
        }
        #expect([isVisited(), isVisited()] == [true, false])
        try world.commitTable(of: "t", upTo: 2)
        #expect([isVisited(), isVisited()] == [true, false])
        let space = try world.disk.space()
        world.disk.limit(to: Int(space.total - space.available) * 21 / 20)
        #expect([isVisited(), isVisited()] == [true, true])
        world.disk.limit(to: Int(space.total))
        #expect([isVisited(), isVisited()] == [true, false])
        #expect(replica.state.withLock { $0.heldStart.rawValue } == 2)
    }

    @Test func `compaction waits there too`() throws {
        let world = try world(policy: "compact")
        try clean(world)
        #expect(try world.replica("t").cleanedTo == nil)
        try world.commitTable(of: "t", upTo: 2)
        try clean(world)
        #expect(try world.replica("t").cleanedTo?.rawValue == 2)
    }

    @Test func `nothing waits on a disk that is nine tenths full`() throws {
        let world = try world(policy: "delete")
        let space = try world.disk.space()
        world.disk.limit(to: Int(space.total - space.available) * 21 / 20)
        try clean(world)
        let start = try world.replica("t").status.startOffset
        #expect(start.rawValue >= 5)
    }

    @Test(arguments: [false, true])
    func
        `on such a disk compaction waits only for what the parent of a rescaling had at the switch`(
            isRescaled: Bool
        ) throws
    {
        let world = try world(policy: "compact")
        try world.commitTable(of: "t", upTo: 2)
        if isRescaled {
            let now = world.now
            try world.broker.controller.decide(now: now) { draft in
                Result {
                    try draft.rescale("t", to: 2)
                    let topic = try #require(draft.image.topics["t"])
                    draft.switchPartitions(of: topic, at: [6], now: now)
                }
            }.value.get()
            world.settle()
        }
        let space = try world.disk.space()
        world.disk.limit(to: Int(space.total - space.available) * 11 / 10)
        try clean(world)
        let cleanedTo = try #require(try world.replica("t").cleanedTo?.rawValue)
        #expect(isRescaled ? cleanedTo == 2 : cleanedTo >= 5)
    }

    @Test func `retention waits where the log parts from the one that the table has read`() throws {
        let world = try world(policy: "delete")
        try world.commitTable(of: "t", upTo: 20)
        try world.restart()
        for value in ["x", "y"] {
            try world.append([value], to: world.replica("t"))
            world.wall += 2000
            world.settle()
        }
        try clean(world)
        #expect(try world.replica("t").status.startOffset.rawValue == 6)
        let held = try world.replica("t")
        #expect(held.lag(of: world.broker.image.lakeTables.position(of: held)) == 2)
    }
}
