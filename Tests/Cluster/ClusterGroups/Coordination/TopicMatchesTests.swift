import Configuration
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct TopicMatchesTests {
    @Test func `internal topics match like any other`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        try world.broker.create("offsets")
        try world.beat("a", pattern: ".*offsets")
        let group = try #require(try world.partition.consumerGroup("g"))
        #expect(group.matches == [".*offsets": ["__consumer_offsets", "offsets"]])
        let given = try world.beat("a", epoch: 1).assignment
        #expect(given?.topics.count == 2)
    }

    @Test func `only topics that come, grow or go are another version`() throws {
        let world = try BrokerWorld()
        var version: Int64 { world.broker.image.topicsVersion }
        try world.create("t")
        let first = version
        _ = try world.broker.controller.incrementalAlterConfigs(
            [ResourceChange(.topic("t"), [ConfigChange("retention.ms", .set, "1000")])],
            validateOnly: false, now: world.now)
        world.settle()
        #expect(world.broker.image.overrides(of: .topic("t")).count == 1)
        #expect(version == first)
        try world.create("u")
        #expect(version > first)
    }
}
