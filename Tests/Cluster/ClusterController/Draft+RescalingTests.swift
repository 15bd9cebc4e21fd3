import ClusterMetadata
import Configuration
import Testing

@testable import ClusterController
@testable import ClusterFixtures

@Suite struct DraftRescalingTests {
    private let world: MemberWorld

    /// Broker 2 is leaving, and has only hidden children.
    init() throws {
        world = try MemberWorld(brokers: 1...2)
        try world.create("t", on: [[1]])
        try set(.topic("t"), "cleanup.policy", "compact")
        try set(.topic("t"), TopicSettings.partitionerName, "murmur2")
        try world.controller.decide(now: world.now) { draft in
            Result { try draft.rescale("t", to: 4) }
        }.value.get()
        try #require(world.leaders("t").contains(2))
        try set(.allBrokers, NodeMode.leavingSetting, "2")
    }

    private func set(_ resource: ConfigResource, _ name: String, _ value: String) throws {
        let change = ResourceChange(resource, [ConfigChange(name, .set, value)])
        let results = try world.controller.incrementalAlterConfigs([change], now: world.now)
        try #require(results.value[0].error == nil)
    }

    @Test func `children are hidden unless the caller asks for all partitions`() throws {
        let topic = try #require(world.image.topics["t"])
        #expect([topic.partitions.count, topic.allPartitions.count] == [1, 4])
        #expect(topic.partition(3) == nil)
        #expect(topic.anyPartition(3) != nil)
    }

    @Test func `hidden children do not keep a broker from being decommissioned`() throws {
        _ = try world.controller.unregister(2, observed: [], now: world.now)
        #expect(world.image.decommissionedNodes == [2])
        #expect(!world.leaders("t").contains(2))
    }

    @Test func `children that have switched do`() throws {
        let topic = try #require(world.image.topics["t"])
        let now = world.now
        _ = try world.controller.decide(now: now) {
            $0.switchPartitions(of: topic, at: [0], now: now)
        }
        #expect(throws: ClusterError.self) {
            try world.controller.unregister(2, observed: [], now: now)
        }
    }
}
