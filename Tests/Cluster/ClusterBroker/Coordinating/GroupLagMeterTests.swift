import Bytes
import KafkaMessages
import KafkaProtocol
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterGroups
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct GroupLagTests {
    /// A topic of two batches, two records in the first and one in the second, ten seconds apart.
    private func world() throws -> CoordinatedWorld {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        try world.broker.create("t")
        try world.broker.append(["a", "b"], to: world.broker.replica("t"))
        world.pass(milliseconds: 10_000)
        try world.broker.append(["c"], to: world.broker.replica("t"))
        world.pass(milliseconds: 5000)
        return world
    }

    private func lag(_ world: CoordinatedWorld) -> (records: Int64, milliseconds: Int64)? {
        guard let row = world.broker.broker.lagMeter.measure().first, let lag = row.lag else {
            return nil
        }
        return (lag, row.backlog?.age(atMs: world.broker.now.rawValue) ?? -1)
    }

    @Test(arguments: [(0, 3, 15_000), (1, 2, 15_000), (2, 1, 5000), (3, 0, 0), (9, 0, 0)])
    func `a group is behind by the records that it has not committed, and by the first one's age`(
        committed: Int64, records: Int64, milliseconds: Int64
    ) throws {
        let world = try world()
        try world.commit(committed)
        let measured = try #require(lag(world))
        #expect(measured == (records, milliseconds))
    }

    @Test func `a log is looked into only where a group has moved, or the log's start`() throws {
        let world = try world()
        try world.commit(1)
        let first = try #require(lag(world))
        #expect(first == (2, 15_000))
        world.broker.disk.refuse(Refusal(of: [.open, .read], with: .inputOutput))
        world.broker.wall += 1000
        let unmoved = try #require(lag(world))
        #expect(unmoved == (2, 16_000))
        let backlogs = world.broker.broker.lagMeter.measure()
        #expect(backlogs.first?.backlog?.isExact == true)
        world.broker.disk.heal()
        _ = try world.broker.replica("t").deleteRecords(before: Offset(rawValue: 2))
        world.pass(milliseconds: 0)
        let moved = try #require(lag(world))
        #expect(moved == (1, 6000))
    }

    @Test func `what is deleted cannot be read, and does not count`() throws {
        let world = try world()
        try world.commit(0)
        _ = try world.broker.replica("t").deleteRecords(before: Offset(rawValue: 2))
        world.pass(milliseconds: 0)
        let measured = try #require(lag(world))
        #expect(measured == (1, 5000))
    }

    @Test func `a group that has committed nothing has no lag, nor has a topic that is gone`()
        throws
    {
        let world = try world()
        #expect(lag(world) == nil)
        try world.commit(0) { $0.offsets[0].committed.topicID = Uuid(high: 1, low: 1) }
        #expect(lag(world) == nil, "it is of a topic that had the name before")
        try world.commit(0)
        _ = try world.broker.broker.controller.deleteTopics(
            [.init(name: "t")], now: world.broker.now)
        world.pass(milliseconds: 0)
        #expect(lag(world) == nil)
    }
}
