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

    @Test func `a long search runs once in the background, and outlives changes of the topics`()
        throws
    {
        let world = try BrokerWorld()
        let names = (0..<8).map { "\($0)" + String(repeating: "a", count: 200) }
        for name in names { try world.create(name) }
        let matches = TopicMatches()
        var waiting: [@Sendable () -> Void] = []
        func topics(_ regex: String) throws -> Set<String>? {
            try matches.topics(matching: regex, in: world.broker.image) { waiting.append($0) }
        }
        let large = "[01](.?){1000}"
        #expect(throws: SearchInProgress.self) { try topics(large) }
        #expect(throws: SearchInProgress.self) { try topics(large) }
        #expect(try topics("2.*") == [names[2]])
        try world.create("1b")
        #expect(try topics("[12]b") == ["1b"])
        try #require(waiting.count == 1)
        waiting.removeFirst()()
        try world.create("0b")
        #expect(try topics(large) == [names[0], names[1], "1b", "0b"])
        #expect(waiting.isEmpty)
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
