import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Draft_DisksTests {
    private func directory(_ broker: Int32) -> Uuid { Uuid(high: 2, low: UInt64(broker)) }

    private func trouble(_ broker: Int32) -> DiskReport {
        DiskReport(unwritable: [directory(broker)])
    }

    private func sets(_ world: MemberWorld, _ topic: String = "t") -> [[Int32]] {
        world.image.topics[topic]?.partitions.map { $0.isr.sorted() } ?? []
    }

    @Test func `a broker with trouble gives up all but what it has alone`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3], [3, 1, 2]])
        try world.create("alone", on: [[3]])
        #expect(try !world.beat(3, disks: trouble(3)).isFenced)
        #expect(world.leaders("t") == [1, 1])
        #expect(sets(world) == [[1, 2], [1, 2]])
        #expect(world.leaders("alone") == [3])
        #expect(sets(world, "alone") == [[3]])
        let count = world.recordCount
        _ = try world.beat(3, disks: trouble(3))
        #expect(world.recordCount == count)
    }

    @Test func `disks that fail one after the other leave the last one its partitions`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3]])
        for id in [1, 2, 3, 1, 2, 3] as [Int32] { _ = try world.beat(id, disks: trouble(id)) }
        #expect(world.leaders("t") == [3])
        #expect(sets(world) == [[3]])
    }

    @Test func `disks that stall together change nothing`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3], [2, 3, 1]])
        let count = world.recordCount
        func slow(_ id: Int32) -> DiskReport { DiskReport(doubtful: [directory(id)]) }
        for report in [slow, trouble, slow, { _ in .sound }] {
            for id in 1...3 as ClosedRange<Int32> { _ = try world.beat(id, disks: report(id)) }
        }
        #expect(world.recordCount == count)
    }

    @Test func `new partitions go to brokers that can store them`() throws {
        let world = try MemberWorld(brokers: 1...2)
        _ = try world.beat(2, disks: trouble(2))
        let topic = NewTopic(name: "t", partitionCount: 4, replicationFactor: 1)
        _ = try world.controller.createTopics([topic], now: world.now)
        #expect(world.leaders("t") == [1, 1, 1, 1])
    }

    @Test func `a member with a slow disk is passed over`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3]])
        _ = try world.beat(2, disks: DiskReport(doubtful: [directory(2)]))
        _ = try world.beat(1, disks: trouble(1))
        #expect(world.leaders("t") == [3])
        #expect(sets(world) == [[2, 3]])
    }

    @Test func `only the replicas of the troubled directory leave, and the failed ones`() throws {
        let world = try MemberWorld(brokers: 1...1)
        let second = Uuid(high: 3, low: 3)
        try world.register(world.registration(2, directories: [directory(2), second]))
        _ = try world.beat(2)
        for name in ["a", "b", "c"] { try world.create(name, on: [[2, 1]]) }
        try world.assign(["a"], to: second, on: 2)
        try world.assign(["b", "c"], to: directory(2), on: 2)
        let failed = PartitionKey(topic: try #require(world.image.topics["c"]).id, partition: 0)
        var request = BrokerHeartbeatRequest()
        DiskReport(unwritable: [second], failedReplicas: [failed]).write(to: &request)
        _ = try world.beat(2, disks: DiskReport(request))
        #expect(["a", "b", "c"].flatMap(world.leaders) == [1, 2, 1])
    }

    @Test func `a replica joins no set from a troubled directory`() throws {
        let world = try MemberWorld(brokers: 1...2)
        try world.create("t", on: [[1, 2]])
        func isRefused() throws -> Bool {
            let partition = try world.partition()
            return try world.controller.decide(now: world.now) {
                $0.isUnwritable(joining: 2, partition)
            }.value
        }
        _ = try world.beat(2, disks: trouble(2))
        #expect(try isRefused())
        _ = try world.beat(2)
        #expect(try !isRefused())
    }
}
