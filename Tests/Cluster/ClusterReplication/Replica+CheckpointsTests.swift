import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct ReplicaCheckpointsTests {
    private static let segment = "t-0/00000000000000000000.log"
    private static let partition = TopicPartition(
        topic: "t", partition: PartitionIndex(rawValue: 0))

    /// Lets five seconds pass, and upkeep do what is due.
    private func tick(_ world: BrokerWorld) {
        world.wall += 5000
        world.broker.scheduler.tick(
            now: Instant(nanoseconds: world.wall * 1_000_000), wallTime: world.now)
    }

    /// A topic of three records, of which the first was deleted, with checkpoints that say so.
    private func settled() throws -> BrokerWorld {
        let world = try BrokerWorld()
        try world.create("t")
        for value in ["a", "b", "c"] {
            try world.append([value], to: world.replica("t"))
            world.settle()
        }
        _ = try world.broker.checkpoints.deleteRecords(
            of: world.replica("t"), before: Offset(rawValue: 1))
        for _ in 0..<2 { tick(world) }
        return world
    }

    /// What the checkpoints say of the partition: recovery point, high watermark, start.
    private func rows(_ world: BrokerWorld) throws -> [Int64?] {
        try [OffsetCheckpoint.Name.recoveryPoint, .highWatermark, .logStart].map { name in
            try OffsetCheckpoint.load(name, from: world.disk)?.offsets[Self.partition]?.rawValue
        }
    }

    @Test func `a log that is damaged is so after every restart, and nothing of it is cut (ST9)`()
        throws
    {
        let world = try settled()
        world.disk.corrupt(Self.segment) { $0[$0.count / 2] ^= 1 }
        let damaged = world.disk.files[Self.segment]
        for turn in 0..<4 {
            if turn == 2 {
                #expect(!world.broker.stop())
                try world.begin(clean: false)
            } else {
                try world.crash(.kill)
            }
            #expect(try !world.replica("t").status.isOnline)
            for _ in 0..<2 { tick(world) }
            #expect(try rows(world) == [3, 3, 1])
            #expect(world.disk.files[Self.segment] == damaged)
        }
    }

    @Test func `a log that goes out of service keeps its rows in the checkpoints`() throws {
        let world = try settled()
        try world.append(["d"], to: world.replica("t"))
        world.settle()
        world.disk.refuse(Refusal(of: [.sync], with: .inputOutput, suffix: Self.segment))
        try world.append(["e"], to: world.replica("t"))
        world.settle()
        world.disk.heal()
        #expect(try !world.replica("t").status.isOnline)
        tick(world)
        #expect(try rows(world) == [3, 4, 1])
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `an index that could not be synced is believed by no later checkpoint (ST3)`(
        seed: UInt64
    ) throws {
        let world = try TransactedWorld(seed: seed) { $0.layers.given["log.roll.ms"] = "1000" }
        _ = try world.transact(commits: false)
        world.finish()
        world.broker.wall += 2000
        // Closes the segment with the marker.
        try world.broker.append(["a"], to: world.broker.replica("t"))
        world.broker.settle()
        let index = "t-0/00000000000000000000.txnindex"
        #expect(world.broker.disk.files[index] != nil)
        world.broker.disk.refuse(Refusal(of: [.sync], with: .inputOutput, suffix: index, count: 1))
        for _ in 0..<2 { world.pass(milliseconds: 5000) }
        #expect(try !world.broker.replica("t").status.isOnline)
        try world.crash(.powerLoss)
        var request = ReadRequest()
        request.isolation = .readCommitted
        let result = try world.broker.replica("t").read(at: .zero, request)
        #expect(result.error == nil)
        #expect(result.aborted.count == 1)
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `what async had in the page cache is not missed where the next start waits for disks`(
        seed: UInt64
    ) throws {
        let world = try BrokerWorld(seed: seed) { $0.layers.given["strom.durability"] = "async" }
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        for _ in 0..<2 { tick(world) }
        world.settle()
        #expect(try world.replica("t").status.syncedEnd.rawValue == 1)
        for _ in 0..<50 { try world.append(["b"], to: world.replica("t")) }
        tick(world)
        #expect(try world.replica("t").status.highWatermark.rawValue == 51)
        #expect(try rows(world) == [1, 1, nil])
        world.configuration.layers.given["strom.durability"] = "sync"
        try world.crash(.powerLoss)
        #expect(try world.values(in: world.replica("t")).first == "a")
    }
}
