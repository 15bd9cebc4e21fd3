import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Draft_LeadersTests {
    private func partition(_ world: MemberWorld, _ topic: String) throws -> PartitionImage {
        try #require(world.image.topics[topic]?.partitions.first)
    }

    @Test func `a broker that has a new disk leads nothing that it had on the old one`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("alone", on: [[2]])
        try world.create("shared", on: [[2, 3]])
        _ = try world.beat(2, wantsFence: true)
        let directory = Uuid(high: 9, low: 9_000)
        _ = try world.beat(2, wantsShutdown: true)
        try world.register(world.registration(2, directories: [directory]))
        _ = try world.beat(2)
        #expect(world.leaders("alone") == [-1])
        #expect(world.leaders("shared") == [3])

        try world.assign(["alone", "shared"], to: .lostDirectory, on: 2)
        try world.assign(["alone", "shared"], to: directory, on: 2)
        let alone = try partition(world, "alone")
        #expect(alone.leader == -1)
        #expect(alone.isr == [])
        #expect(alone.directories == [directory])
        let shared = try partition(world, "shared")
        #expect(shared.leader == 3)
        #expect(shared.isr == [3])
        #expect(shared.directories[0] == directory)
        _ = try world.controller.elect(.unclean, in: nil, now: world.now)
        #expect(world.leaders("alone") == [2])
    }

    @Test func `an unclean election prefers a replica that is behind to one with a new disk`()
        throws
    {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3]])
        _ = try world.beat(3, wantsFence: true)
        _ = try world.beat(2, wantsFence: true)
        _ = try world.beat(2, wantsShutdown: true)
        let directory = Uuid(high: 9, low: 9_000)
        try world.register(world.registration(2, directories: [directory]))
        try world.assign(["t"], to: .lostDirectory, on: 2)
        try world.assign(["t"], to: directory, on: 2)
        for broker: Int32 in [2, 3] { _ = try world.beat(broker) }
        #expect(world.leaders("t") == [-1])
        _ = try world.controller.elect(.unclean, in: nil, now: world.now)
        #expect(world.leaders("t") == [3])
    }

    @Test func `a crashed broker is doubted only where disks were not waited for`() throws {
        let world = try MemberWorld(brokers: 1...3)
        for (name, durability) in [("sync", "sync"), ("async", "async")] {
            let topic = NewTopic(
                name: name, assignments: [(0, [2, 3])],
                configs: [("min.insync.replicas", "2"), ("strom.durability", durability)])
            _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
        }
        try world.succeed(with: world.registration(2))
        _ = try world.beat(3, wantsFence: true)
        _ = try world.beat(2)
        try world.report("sync", by: 2, .synced)
        try world.report("async", by: 2, .unsynced)
        try world.awaitAnswers()
        #expect(world.leaders("sync") == [2])
        #expect(world.leaders("async") == [-1])
        _ = try world.beat(3)
        #expect(world.leaders("async") == [3])
    }

    @Test
    func `a crashed broker is doubted if its own file says that it does not wait for its disk`()
        throws
    {
        let world = try MemberWorld(brokers: 1...3)
        let topic = NewTopic(
            name: "t", assignments: [(0, [2, 3])], configs: [("min.insync.replicas", "2")])
        _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
        var registration = world.registration(2)
        registration.settings = RegisteredSettings(lines: ["strom.durability=async"])
        try world.succeed(with: registration)
        _ = try world.beat(3, wantsFence: true)
        _ = try world.beat(2)
        try world.report("t", by: 2, .unsynced)
        try world.awaitAnswers()
        #expect(world.leaders("t") == [-1])
    }

    @Test(arguments: [false, true])
    func `below the feature level a crashed broker stays eligible, unless it is Apache Kafka`(
        isKafka: Bool
    ) throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.setLevel(0)
        let topic = NewTopic(
            name: "t", assignments: [(0, [2, 3])], configs: [("min.insync.replicas", "2")])
        _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
        let features = SupportedFeature.ofThisBuild.filter {
            !isKafka || !$0.name.hasPrefix("strom.")
        }
        try world.succeed(with: world.registration(2, features: features))
        #expect(try partition(world, "t").eligibleLeaderReplicas == (isKafka ? [] : [2]))
    }

    @Test func `partitions go back to their preferred leaders where these are in sync`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3], [3, 2]])
        _ = try world.beat(2, wantsFence: true)
        _ = try world.beat(2)
        #expect(world.leaders("t") == [3, 3])
        let count = world.recordCount
        try world.controller.returnLeaders(now: world.now)
        #expect(world.recordCount == count)

        let topic = try #require(world.image.topics["t"])
        var next = topic.partitions[0]
        next.isr = [2, 3]
        let record = try #require(
            PartitionChangeRecord(from: topic.partitions[0], to: next, of: 0, topic: topic.id))
        _ = try world.controller.decide(now: world.now) { $0.add(.partitionChange(record)) }
        try world.controller.returnLeaders(now: world.now)
        #expect(world.leaders("t") == [2, 3])
    }

    @Test func `a topic that comes to allow unclean leaders gets one`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3]])
        _ = try world.beat(3, wantsFence: true)
        try world.confirm()
        _ = try world.beat(2, wantsFence: true)
        _ = try world.beat(3)
        #expect(world.leaders("t") == [-1])
        let change = ConfigChange("unclean.leader.election.enable", .set, "true")
        _ = try world.controller.incrementalAlterConfigs(
            [ResourceChange(.topic("t"), [change])], now: world.now)
        try world.controller.electMissingLeaders(now: world.now)
        #expect(world.leaders("t") == [3])
    }
}
