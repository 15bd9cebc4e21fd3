import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Draft_EligibleLeadersTests {
    private let name = "min.insync.replicas"

    private func change(
        _ world: MemberWorld, _ resource: ConfigResource, _ value: String?
    ) throws -> ClusterError? {
        try world.controller.incrementalAlterConfigs(
            [ResourceChange(resource, [.init(name, value == nil ? .delete : .set, value)])],
            now: world.now
        ).value[0].error
    }

    @Test func `all brokers have one min.insync.replicas while eligible leaders are kept`() throws {
        let world = try MemberWorld(brokers: 1...2)
        let end = FeatureUpdate(SupportedFeature.eligibleLeaders, to: 0, .safeDowngrade)
        #expect(try world.controller.updateFeatures([end], now: world.now).value == [nil])
        #expect(try change(world, .allBrokers, nil) == nil)
        #expect(try change(world, .broker(2), "2") == nil)
        let update = FeatureUpdate(SupportedFeature.eligibleLeaders, to: 1, .upgrade)
        #expect(try world.controller.updateFeatures([update], now: world.now).value == [nil])
        #expect(world.image.overrides(of: .broker(2)) == [:])
        #expect(world.image.overrides(of: .allBrokers) == [name: "1"])
        guard case .invalidConfig = try change(world, .broker(2), "2"),
            case .invalidConfig = try change(world, .allBrokers, nil)
        else {
            Issue.record("the brokers may differ")
            return
        }
        #expect(try change(world, .allBrokers, "2") == nil)
        #expect(world.image.overrides(of: .allBrokers) == [name: "2"])
    }

    @Test func `another min.insync.replicas makes the eligible leaders of a topic void`() throws {
        let world = try MemberWorld(brokers: 1...3)
        #expect(try change(world, .allBrokers, "2") == nil)
        for topic in ["t", "u"] { try world.create(topic, on: [[2, 3]]) }
        try world.create("offline", on: [[2]])
        _ = try world.beat(2, wantsFence: true)
        func eligible(_ topic: String) -> [Int32]? {
            world.image.topics[topic]?.partitions[0].eligibleLeaderReplicas
        }
        #expect(eligible("t") == [2])
        #expect(eligible("u") == [2])
        #expect(try change(world, .topic("t"), "1") == nil)
        #expect(eligible("t") == [])
        #expect(eligible("u") == [2])
        #expect(try change(world, .allBrokers, "3") == nil)
        #expect(eligible("u") == [])
        #expect(eligible("offline") == [2])
    }

    /// Broker 3 is away and eligible, and broker 2 leads alone.
    private func worldWithEligibleLeader() throws -> MemberWorld {
        let world = try MemberWorld(brokers: 1...3)
        #expect(try change(world, .allBrokers, "2") == nil)
        try world.create("t", on: [[2, 3]])
        _ = try world.beat(3, wantsFence: true)
        try #require(world.image.topics["t"]?.partitions[0].eligibleLeaderReplicas == [3])
        return world
    }

    @Test func `nobody stays eligible when the feature ends`() throws {
        let world = try worldWithEligibleLeader()
        let end = FeatureUpdate(SupportedFeature.eligibleLeaders, to: 0, .safeDowngrade)
        #expect(try world.controller.updateFeatures([end], now: world.now).value == [nil])
        #expect(world.image.topics["t"]?.partitions[0].eligibleLeaderReplicas == [])
    }

    @Test func `nobody stays eligible beside a new leader that commits alone`() throws {
        let world = try worldWithEligibleLeader()
        _ = try world.beat(2, wantsFence: true)
        #expect(try change(world, .allBrokers, "1") == nil)
        #expect(world.image.topics["t"]?.partitions[0].eligibleLeaderReplicas == [2, 3])
        _ = try world.beat(2)
        let partition = try #require(world.image.topics["t"]?.partitions[0])
        #expect(partition.leader == 2)
        #expect(partition.eligibleLeaderReplicas == [])
    }
}
