import Bytes
import Testing

@testable import ClusterGroups

/// In these worlds a pattern matches the topics whose names begin with it.
@Suite struct ConsumerGroupPatternsTests {
    @Test func `the topics of a new pattern come one heartbeat after the named ones`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 1, "orders": 1, "orders-2": 1])
        let joined = try world.join("a", ["t"], pattern: "orders")
        #expect(joined.epoch == 1)
        #expect(joined.assignment == world.partitions(["t": [0]]))
        let next = try world.beat("a")
        #expect(next.epoch == 2)
        #expect(
            next.assignment == world.partitions(["t": [0], "orders": [0], "orders-2": [0]]))
    }

    @Test func `a pattern that another member has already counts at once`() throws {
        var world = ConsumerGroupWorld(topics: ["orders": 2])
        try world.join("a", [], pattern: "o")
        try world.join("b", [], pattern: "o")
        #expect(world.group.epoch == 3)
        #expect(world.group.targets.values.map(\.count).sorted() == [1, 1])
    }

    @Test func `a pattern without topics moves nothing`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 1])
        try world.join("a", ["t"])
        try world.join("b", [], pattern: "none")
        #expect(world.group.epoch == 1)
        #expect(world.group.stateName == "Stable")
        #expect(world.group.matches == ["none": []])
    }

    @Test func `heartbeats look at no topic and match no pattern while the topics stay`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 4, "t2": 4])
        for id in ["a", "b"] { try world.join(id, [], pattern: "t") }
        try world.settle("a", "b")
        _ = world.takeLooks()
        let before = world.steadyCount
        try world.beat("a")
        try world.beat("b")
        #expect(world.steadyCount == before + 2)
        #expect(world.takeLooks() == (0, 0))
        world.setTopic("t3", 1)
        try world.settle("a", "b")
        #expect(world.clients.values.reduce(0) { $0 + $1.owned.count } == 9)
        #expect(world.takeLooks().patterns == 1, "once for each version of the topics")
    }

    @Test func `a member that changes its pattern lets go of what the old one matched`() throws {
        var world = ConsumerGroupWorld(topics: ["orders": 1, "payments": 1])
        try world.join("a", [], pattern: "orders")
        try world.settle("a")
        #expect(world.clients["a"]?.owned == world.partitions(["orders": [0]]))
        try world.beat("a", pattern: "payments")
        try world.settle("a")
        #expect(world.clients["a"]?.owned == world.partitions(["payments": [0]]))
        #expect(world.written.contains(.regularExpression("orders", nil)))
        try world.beat("a", pattern: "")
        try world.settle("a")
        #expect(world.clients["a"]?.owned.isEmpty == true)
        #expect(world.group.matches.isEmpty)
    }

    @Test func `what is no regular expression is refused`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 1])
        #expect(throws: ConsumerGroupError.invalidRegularExpression) {
            try world.join("a", [], pattern: "(")
        }
    }

    @Test func `patterns outlive a restart`() throws {
        var world = ConsumerGroupWorld(topics: ["orders": 2])
        try world.join("a", [], pattern: "o")
        try world.settle("a")
        let epoch = world.group.epoch
        world.restart()
        #expect(try world.beat("a").assignment == nil)
        #expect(world.group.epoch == epoch)
    }
}
