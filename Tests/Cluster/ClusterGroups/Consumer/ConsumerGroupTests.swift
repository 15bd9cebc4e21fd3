import Bytes
import SimulationCore
import Syscalls
import Testing

@testable import ClusterGroups

/// The statements N-1 … N-6 of docs/internals/kafka-semantics.md, as far as one group sees them.
@Suite struct ConsumerGroupTests {
    @Test func `a first member is given everything at once, in epoch 1`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 3])
        let answer = try world.join("a", "t")
        #expect(answer.epoch == 1)
        #expect(answer.assignment == world.partitions(["t": [0, 1, 2]]))
        #expect(world.group.stateName == "Stable")
        #expect(world.group.epoch == 1)
        #expect(world.group.assignmentEpoch == 1)
    }

    @Test func `a partition goes to its new owner only after the old one let go`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 3])
        try world.join("a", "t")
        try world.confirm("a")
        #expect(try world.join("b", "t").assignment?.isEmpty == true)
        #expect(world.group.stateName == "Reconciling")
        #expect(try world.beat("a").epoch == 1)
        let kept = try #require(world.clients["a"]?.given)
        #expect(kept.count == 2)
        #expect(try world.beat("b").assignment == nil)
        #expect(try world.confirm("a").epoch == 2)
        try world.beat("b")
        #expect(world.clients["b"]?.given.union(kept) == world.partitions(["t": [0, 1, 2]]))
        #expect(world.group.stateName == "Stable")
    }

    @Test func `whoever does not let go in time is taken out`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        try world.join("a", "t", rebalanceTimeoutMs: 1500)
        try world.confirm("a")
        try world.join("b", "t")
        try world.beat("a")
        world.wait(1400)
        #expect(try world.beat("a").epoch == 1)
        world.wait(100)
        #expect(throws: ConsumerGroupError.unknownMember) { try world.beat("a") }
        try world.settle("b")
        #expect(world.clients["b"]?.owned == world.partitions(["t": [0, 1]]))
    }

    @Test func `a heartbeat for which there is nothing to do is answered at once`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        try world.join("a", "t")
        try world.confirm("a")
        #expect(world.steadyCount == 0)
        try world.beat("a")
        #expect(world.steadyCount == 1)
        world.setTopic("t", 3)
        #expect(try world.beat("a").assignment == world.partitions(["t": [0, 1, 2]]))
        #expect(world.steadyCount == 1)
        world.wait(30_000)
        try world.beat("a")
        world.wait(30_000)
        #expect(world.steadyCount == 2)
        #expect(world.group.members.count == 1)
    }

    @Test func `a silent member is taken out after its session timeout`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        try world.join("a", "t")
        world.wait(44_999)
        try world.beat("a")
        world.wait(45_000)
        #expect(world.group.members.isEmpty)
        #expect(world.group.stateName == "Empty")
    }

    @Test func `epochs above the known one are fenced, and lost answers are forgiven`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        try world.join("a", "t")
        try world.confirm("a")
        let before = try #require(world.clients["a"]).owned
        try world.join("b", "t")
        try world.beat("a")
        try world.confirm("a")
        let now = try #require(world.clients["a"]).owned
        #expect(throws: ConsumerGroupError.fencedMemberEpoch) { try world.beat("a", epoch: 3) }
        #expect(throws: ConsumerGroupError.fencedMemberEpoch) { try world.beat("a", epoch: 1) }
        #expect(throws: ConsumerGroupError.fencedMemberEpoch) {
            try world.beat("a", epoch: 1, owned: before)
        }
        #expect(try world.beat("a", epoch: 1, owned: now).epoch == 2)
    }

    @Test func `a static member that returns finds what it had, and nobody else moves`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        try world.join("r", "t", instance: "rock")
        try world.confirm("r")
        try world.join("b", "t")
        try world.settle("r", "b")
        let had = try #require(world.clients["r"]).owned
        try world.leave("r", epoch: -2)
        #expect(try world.beat("b").assignment == nil)
        #expect(throws: ConsumerGroupError.fencedMemberEpoch) { try world.beat("r", epoch: 2) }
        #expect(try world.join("r2", "t", instance: "rock").assignment == had)
        #expect(world.group.epoch == 2)
        #expect(throws: ConsumerGroupError.fencedInstance) { try world.beat("r", epoch: 2) }
        #expect(throws: ConsumerGroupError.unreleasedInstance) {
            try world.join("r3", "t", instance: "rock")
        }
    }

    @Test func `the id of another member is no new self of a static one`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 2])
        try world.join("r", "t", instance: "rock")
        try world.join("b", "t")
        try world.settle("r", "b")
        try world.leave("r", epoch: -2)
        #expect(throws: ConsumerGroupError.unreleasedInstance) {
            try world.join("b", "t", instance: "rock")
        }
        #expect(Set(world.group.members.map(\.id)).count == 2)
    }

    @Test func `topics that come, grow and go move the group epoch`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 1])
        try world.join("a", "t", "later")
        try world.settle("a")
        world.setTopic("later", 2)
        try world.settle("a")
        #expect(world.clients["a"]?.owned == world.partitions(["t": [0], "later": [0, 1]]))
        world.setTopic("t", 3)
        try world.settle("a")
        #expect(world.clients["a"]?.owned.count == 5)
        world.setTopic("later", nil)
        try world.settle("a")
        #expect(world.clients["a"]?.owned == world.partitions(["t": [0, 1, 2]]))
        #expect(world.group.epoch == 4)
    }

    @Test func `the records are the group`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 4, "u": 2])
        try world.join("a", "t", instance: "rock")
        try world.confirm("a")
        try world.join("b", "t", "u")
        try world.beat("a")
        var loaded = ConsumerGroup(id: "g", settings: .init())
        for record in world.written {
            loaded.replay(record)
        }
        loaded.beginService(now: world.now)
        #expect(loaded.epoch == world.group.epoch)
        #expect(loaded.assignmentEpoch == world.group.assignmentEpoch)
        #expect(loaded.targets == world.group.targets)
        #expect(loaded.members.map(\.id) == world.group.members.map(\.id))
        for (one, other) in zip(loaded.members, world.group.members) {
            #expect(one.assigned == other.assigned)
            #expect(one.state == other.state)
            #expect(one.epoch == other.epoch)
            #expect(one.topicNames == other.topicNames)
        }
    }

    @Test func `a member keeps its share, also where compaction put its name behind that`() throws {
        var world = ConsumerGroupWorld(topics: ["t": 4])
        try world.join("a", "t")
        try world.confirm("a")
        try world.beat("a", host: "elsewhere")
        world.restart()
        #expect(try world.join("b", "t").assignment?.isEmpty == true)
        #expect(try world.beat("a").epoch == 1)
        #expect(world.clients["a"]?.given.count == 2)
    }

    @Test(arguments: 0..<200)
    func `no partition ever has two owners`(seed: UInt64) throws {
        var world = ConsumerGroupWorld(topics: ["t": 6, "u": 3])
        var random = SeededGenerator(seed: seed)
        for step in 0..<60 {
            let id = "m\(Int.random(in: 0..<5, using: &random))"
            let isIn = world.clients[id] != nil
            switch Int.random(in: 0..<10, using: &random) {
            case 0 where !isIn, 1 where !isIn, 2 where !isIn:
                let name = Bool.random(using: &random) ? "t" : "u"
                let isPattern = Bool.random(using: &random)
                try world.join(id, isPattern ? [] : [name], pattern: isPattern ? name : nil)
            case 3 where isIn && step % 3 == 0: try world.leave(id, epoch: -1)
            case 4: world.setTopic("t", Int32.random(in: 1...8, using: &random))
            case 5 where isIn: world.clients[id] = nil
            case 6 where isIn: _ = try? world.beat(id, host: "\(step)")
            case 7 where step % 5 == 0: world.restart()
            case _ where isIn:
                _ = try? world.beat(id)
                if Bool.random(using: &random) { _ = try? world.confirm(id) }
            default: break
            }
            world.wait(Int64.random(in: 0...3000, using: &random))
            world.forgetTakenOut()
            #expect(world.hasNoDoubleOwner, "seed \(seed), step \(step)")
        }
    }
}
