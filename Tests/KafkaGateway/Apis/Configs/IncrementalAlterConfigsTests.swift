import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct IncrementalAlterConfigsTests {
    @Test func `values are set, deleted, appended and subtracted`() throws {
        let world = try ApiWorld()
        try world.create("t", configs: ["retention.ms": "1"])
        #expect(try world.alter(2, "t", ("flush.ms", 0, "7"), ("retention.ms", 1, nil)) == 0)
        #expect(try world.alter(2, "t", ("cleanup.policy", 2, "compact")) == 0)
        let overrides = world.context.image.overrides(of: .topic("t"))
        #expect(overrides == ["flush.ms": "7", "cleanup.policy": "delete,compact"])
        #expect(try world.alter(2, "t", ("cleanup.policy", 3, "delete")) == 0)
        #expect(
            world.context.image.overrides(of: .topic("t"))["cleanup.policy"] == "compact")
    }

    @Test func `one bad change of a resource, and none is made`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let cases: [(change: (String, Int8, String?), code: Int16)] = [
            (("segment.bytes", 0, "few"), 40), (("no.such.key", 0, "1"), 40),
            (("segment.bytes", 0, nil), 42), (("segment.bytes", 2, "1"), 40),
            (("segment.bytes", 9, "1"), 42),
        ]
        for (change, code) in cases {
            #expect(try world.alter(2, "t", ("flush.ms", 0, "7"), change) == code, "\(change)")
        }
        #expect(try world.alter(2, "t", ("flush.ms", 0, "7"), ("flush.ms", 0, "8")) == 42)
        #expect(world.context.image.overrides(of: .topic("t")).isEmpty)
    }

    @Test func `a broker's settings change while it runs, but for those that need a restart`()
        throws
    {
        let world = try ApiWorld()
        #expect(try world.alter(4, "", ("log.flush.interval.messages", 0, "77")) == 0)
        #expect(try world.alter(4, "1", ("num.partitions", 0, "3")) == 42)
        #expect(try world.alter(4, "1", ("log.cleaner.backoff.ms", 0, "soon")) == 42)
        for (key, value) in [
            ("log.retention.ms", "0"), ("log.roll.ms", "0"),
            ("max.connections.per.ip.overrides", "x"),
        ] {
            #expect(try world.alter(4, "", (key, 0, value)) == 42, "\(key)=\(value)")
        }
        try world.create("t")
        let inherited = try world.describe(2, "t", ["flush.messages"]).configs[0]
        #expect((inherited.value, inherited.configSource) == ("77", 3))
    }

    @Test func `what is not on the disk in time is told to be late, unless no disk is in it`()
        throws
    {
        let world = try ApiWorld()
        let held = try world.begin(IncrementalAlterConfigs.self) { request in
            request.resources = [
                .init(4, "", ("log.cleaner.backoff.ms", 0, "5")),
                .init(8, "1", ("cluster", 0, "WARN")),
                .init(2, "nowhere", ("flush.ms", 0, "5")),
            ]
        }
        world.pass(milliseconds: 30_000)
        try world.proceed(held)
        #expect(held.answer?.responses.map(\.errorCode) == [7, 0, 3])
    }

    @Test func `a list grows no longer than it can be written`() throws {
        let world = try ApiWorld()
        try world.create("t")
        func replicas(_ brokers: Range<Int>) -> String {
            brokers.map { "0:\($0)" }.joined(separator: ",")
        }
        let key = "leader.replication.throttled.replicas"
        #expect(try world.alter(2, "t", (key, 2, replicas(10_000..<13_000))) == 0)
        #expect(try world.alter(2, "t", (key, 2, replicas(13_000..<16_000))) == 40)
        let overrides = world.context.image.overrides(of: .topic("t"))
        #expect(overrides == [key: replicas(10_000..<13_000)])
    }

    @Test func `a broker's own settings are changed through that broker`() throws {
        let world = try ApiWorld()
        for name in ["2", "-1", "x", "01"] {
            #expect(try world.alter(4, name, ("log.cleaner.backoff.ms", 0, "5")) == 42, "\(name)")
        }
        #expect(try world.alter(4, "1", ("log.cleaner.backoff.ms", 0, "5")) == 0)
    }

    @Test func `an unknown operation on one resource keeps no other from being changed`() throws {
        let world = try ApiWorld()
        for name in ["a", "b", "c"] { try world.create(name) }
        let response = try world.ask(IncrementalAlterConfigs.self) { request in
            request.resources = [
                .init(2, "a", ("flush.ms", 0, "7")), .init(2, "b", ("flush.ms", 4, "7")),
                .init(2, "c", ("flush.ms", 4, "7")), .init(2, "c", ("flush.ms", 0, "7")),
            ]
        }
        #expect(response.responses.map(\.resourceName) == ["a", "b", "c"])
        #expect(response.responses.map(\.errorCode) == [0, 42, 42])
        let image = world.context.image
        #expect(image.overrides(of: .topic("a")) == ["flush.ms": "7"])
        #expect(image.overrides(of: .topic("b")).isEmpty)
        #expect(image.overrides(of: .topic("c")).isEmpty)
    }

    @Test func `what a group cannot be set to is a bad config`() throws {
        let world = try ApiWorld()
        for (key, value) in [
            ("consumer.session.timeout.ms", "1"), ("consumer.session.timeout.ms", "x"),
            ("no.such.key", "1"),
        ] {
            #expect(try world.alter(32, "g", (key, 0, value)) == 40, "\(key)=\(value)")
        }
        #expect(try world.alter(32, "", ("consumer.session.timeout.ms", 0, "50000")) == 42)
    }
}
