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
        let epoch = world.group.epoch
        world.setTopic("t3", 1)
        try world.settle("a", "b")
        #expect(world.clients.values.reduce(0) { $0 + $1.owned.count } == 9)
        #expect(world.group.epoch == epoch + 1, "one rebalance for all members")
    }

    @Test func `a member with fewer permissions neither gets nor takes away a topic`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2, "t2": 2])
        world.hide(["t2"], from: "b")
        try world.join("a", [], pattern: "t")
        try world.settle("a")
        try world.join("b", [], pattern: "t")
        for _ in 0..<2 {
            try world.settle("a", "b")
            #expect(world.clients["a"]?.owned == world.partitions(["t2": [0, 1]]))
            #expect(world.clients["b"]?.owned == world.partitions(["t": [0, 1]]))
            world.restart()
        }
    }

    @Test func `a member with more permissions shows the others no topic`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        world.hide(["t"], from: "b")
        try world.join("b", [], pattern: "t")
        try world.join("a", [], pattern: "t")
        for id in ["b", "a", "b", "a", "b"] {
            try world.beat(id)
            #expect(world.clients["b"]?.given.isEmpty == true)
        }
        #expect(world.clients["a"]?.given == world.partitions(["t": [0, 1]]))
    }

    @Test func `a pattern follows the permissions in both directions`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        for id in ["a", "b"] { try world.join(id, [], pattern: "t") }
        try world.settle("a", "b")
        for hidden: Set<String> in [["t"], []] {
            for id in ["a", "b"] { world.hide(hidden, from: id) }
            try world.settle("a", "b")
            #expect(world.clients.values.map(\.owned.count) == (hidden.isEmpty ? [1, 1] : [0, 0]))
            #expect(world.group.subscribedTopics == Set(["t"]).subtracting(hidden))
        }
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
