import BrokerSimulation
import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct ReplicaReconcilerTests {
    private func delete(_ topic: String, in world: BrokerWorld) throws {
        _ = try world.broker.controller.deleteTopics([.init(name: topic)], now: world.now)
        world.settle()
    }

    @Test func `a topic that goes while checkpoints are written leaves its name without a past`()
        throws
    {
        let world = try BrokerWorld()
        for topic in ["t", "u"] {
            try world.create(topic)
            try world.append(["a", "b", "c"], to: world.replica(topic))
            world.settle()
        }
        try delete("u", in: world)
        world.broker.core.storage.directories[0].retired.removeDeleted {
            let isWritten = world.broker.checkpoints.checkpoint(world.broker.replicas.inUse)
            try? delete("t", in: world)
            return isWritten
        }
        #expect(!world.disk.files.keys.contains { $0.hasPrefix("u-0") })
        try world.create("t")
        try world.append(["d"], to: world.replica("t"))
        world.settle()
        try world.crash(.kill)
        #expect(try world.values(in: world.replica("t")) == ["d"])
    }

    @Test func `a broker does not lead in the epochs of its earlier incarnation`() throws {
        let world = try BrokerWorld()
        let topic = try world.create("t")
        var image = world.broker.image
        _ = world.broker.stop()
        let resources = try BrokerResources(
            .alone(on: world.disk, wasStoppedClean: true), world.configuration, now: world.now)
        let reconciler = ReplicaReconciler(resources, given: world.configuration)
        let lifecycle = Uuid(high: 9, low: 9)
        reconciler.awaitedIncarnation.withLock { $0 = lifecycle }
        var changes = ImageChanges()
        changes.topics = [topic.id]
        reconciler.follow(changes, to: image)
        #expect(resources.replicas.all.map(\.status.isLeader) == [false])
        var registration = RegisterBrokerRecord(try #require(image.brokers[1]))
        registration.incarnationId = lifecycle
        image.apply(.registerBroker(registration))
        reconciler.follow(changes, to: image)
        #expect(resources.replicas.all.map(\.status.isLeader) == [true])
    }

    /// The directory goes while the broker runs, or before it starts.
    @Test(arguments: [true, false])
    func `a topic whose directory was lost leaves its name without a past`(isRunning: Bool) throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a", "b", "c"], to: world.replica("t"))
        world.settle()
        #expect(world.broker.checkpoints.checkpoint(world.broker.replicas.inUse))
        try world.disk.removeTree("t-0")
        if !isRunning {
            try world.crash(.kill)
            #expect(try !world.replica("t").status.isOnline)
        }
        try delete("t", in: world)
        try world.create("t")
        try world.append(["d"], to: world.replica("t"))
        world.settle()
        try world.crash(.kill)
        #expect(try world.values(in: world.replica("t")) == ["d"])
    }

    @Test func `a topic whose directory a crash left behind leaves its name without a past`() throws
    {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a", "b", "c"], to: world.replica("t"))
        world.settle()
        #expect(world.broker.checkpoints.checkpoint(world.broker.replicas.inUse))
        // The process dies between the commit and what follows from it.
        world.disk.refuse(Refusal(of: [.rename], with: .inputOutput))
        try delete("t", in: world)
        world.disk.heal()
        try world.crash(.kill)
        try world.create("t")
        try world.append(["d"], to: world.replica("t"))
        world.settle()
        try world.crash(.kill)
        #expect(try world.values(in: world.replica("t")) == ["d"])
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
        #expect(try !world.disk.list("").contains { $0.name.hasSuffix("-delete") })
    }

    @Test func `the longest name is left without a past as well, in all partitions`() throws {
        let world = try BrokerWorld()
        let topic = String(repeating: "t", count: 249)
        func fill(_ values: [String]) throws {
            try world.create(topic, partitions: 3)
            for partition in 0..<3 as Range<Int32> {
                try world.append(values, to: world.replica(topic, partition))
            }
            world.settle()
        }
        try fill(["a", "b", "c"])
        #expect(world.broker.checkpoints.checkpoint(world.broker.replicas.inUse))
        try delete(topic, in: world)
        let graves = try world.disk.list("").map(\.name).filter { $0.hasSuffix("-delete") }
        #expect(graves.count == 3)
        #expect(graves.allSatisfy { $0.utf8.count <= 255 })
        try world.crash(.kill)
        try fill(["d"])
        try world.crash(.kill)
        for partition in 0..<3 as Range<Int32> {
            #expect(try world.values(in: world.replica(topic, partition)) == ["d"])
        }
    }

    @Test func `a deleted topic takes no past from one whose long name begins alike`() throws {
        let world = try BrokerWorld()
        let names = ["kept", "gone"].map { String(repeating: "t", count: 240) + $0 }
        for name in names {
            try world.create(name)
            for value in ["a", "b", "c"] { try world.append([value], to: world.replica(name)) }
        }
        world.settle()
        let kept = try world.replica(names[0])
        let start = try world.broker.checkpoints.deleteRecords(
            of: kept, before: Offset(rawValue: 2))
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
        #expect(kept.isStartDurable(at: start))
        try delete(names[1], in: world)
        try world.crash(.kill)
        #expect(try world.replica(names[0]).status.startOffset == start)
        #expect(try world.values(in: world.replica(names[0]), from: 2) == ["c"])
    }

    /// The names are committed, and the process dies before the directory is renamed.
    @Test func `the directory of a topic that was deleted just before a crash is removed`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        world.disk.refuse(Refusal(of: [.rename], with: .inputOutput))
        try delete("t", in: world)
        world.disk.heal()
        try world.crash(.kill)
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
        #expect(try !world.disk.list("").contains { $0.name.hasPrefix("t-0") })
    }

    @Test func `directories that do not say whose they are find a name each`() throws {
        let world = try BrokerWorld()
        for note in ["a", "b", "c"] {
            try world.disk.makeDirectory("lost-0")
            _ = try world.disk.open("lost-0/\(note)", .create)
            try world.restart()
        }
        #expect(world.disk.files.keys.count { $0.contains("-stray/") } == 3)
    }

    @Test func `on a full disk the longer name of what is deleted takes of the reserve`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append(["a"], to: world.replica("t"))
        world.settle()
        world.broker.directories.reserveRoom()
        world.disk.limit(to: world.disk.used)
        world.disk.refuse(Refusal(of: [.rename], with: .noSpace, count: 1))
        try delete("t", in: world)
        #expect(try world.disk.list("").contains { $0.name.hasSuffix("-delete") })
    }

    @Test func `on a full disk a deleted topic makes room`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        try world.append([String(repeating: "a", count: 100_000)], to: world.replica("t"))
        world.settle()
        #expect(world.broker.checkpoints.checkpoint(world.broker.replicas.inUse))
        try delete("t", in: world)
        let space = try world.disk.space()
        world.disk.limit(to: Int(space.total - space.available))
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
        #expect(try world.disk.space().available > 100_000)
        #expect(try !world.disk.list("").contains { $0.name.hasPrefix("t-0") })
    }
}
