import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct RetiredDirectoriesTests {
    @Test func `a directory that cannot be removed is tried again only with the next checkpoints`()
        throws
    {
        let world = try BrokerWorld { $0.logs.checkpointIntervalMs = 5000 }
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        func tick(atMs milliseconds: Int64) {
            world.broker.scheduler.tick(
                now: Instant(nanoseconds: milliseconds * 1_000_000), wallTime: world.now)
        }
        for time in 0...1 as ClosedRange<Int64> { tick(atMs: time) }
        world.disk.refuse(Refusal(of: [.remove], with: .inputOutput))
        _ = try world.broker.controller.deleteTopics([.init(name: "t")], now: world.now)
        world.settle()
        tick(atMs: 200)
        let changes = world.disk.changes
        for round in 2...20 as ClosedRange<Int64> { tick(atMs: 200 * round) }
        #expect(world.disk.changes == changes)

        world.disk.heal()
        tick(atMs: 5000)
        #expect(try !world.disk.list("").contains { $0.name.hasPrefix("t-0") })
    }

    @Test(arguments: [false, true])
    func `RP6: records without the id of their topic are set aside after a crash`(
        isClean: Bool
    ) throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        if isClean { #expect(world.broker.stop()) }
        world.disk.corrupt("t-0/\(PartitionMetadata.fileName)") { $0 = $0.map { _ in 0 } }
        try world.begin(clean: isClean)
        #expect(try world.values(in: world.replica("t")) == (isClean ? ["a"] : []))
        #expect(world.disk.files.keys.contains { $0.contains("-stray/") } == !isClean)
    }

    @Test func `records that a checkpoint tells of stay, though the id of their topic is damaged`()
        throws
    {
        let world = try BrokerWorld(smallTail: 64 << 10)
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        world.broker.checkpoints.checkpoint(world.broker.replicas.inUse)
        world.disk.corrupt("t-0/\(PartitionMetadata.fileName)") { $0 = $0.map { _ in 0 } }
        try world.crash(.kill)
        #expect(try world.values(in: world.replica("t")) == ["a"])
    }

    @Test func `records before the first checkpoint stay if their file still has the topic's id`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        world.disk.corrupt("t-0/\(PartitionMetadata.fileName)") { $0[12] ^= 1 }
        try world.begin(clean: false)
        #expect(try world.values(in: world.replica("t")) == ["a"])
    }

    @Test func `the id that a start had no room for is written with the next records`() throws {
        let world = try BrokerWorld(smallTail: 64 << 10)
        try world.create("t")
        try world.append(["torn"], to: world.replica("t"))
        world.disk.corrupt("t-0/\(PartitionMetadata.fileName)") { $0 = [] }
        world.disk.corrupt("t-0/00000000000000000000.log") { $0 = [] }
        world.disk.refuse(Refusal(of: [.write], with: .noSpace, suffix: "t-0/partition.metadata"))
        try world.begin(clean: false)
        world.disk.heal()
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        try world.crash(.kill)
        #expect(try world.values(in: world.replica("t")) == ["a"])
    }
}
