import Bytes
import Configuration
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

@Suite struct DirectoryMoverTests {
    private typealias World = LocalBroker_DirectoriesTests.World

    /// A broker with a partition in its first directory, and some records there.
    private func world(_ values: [String]) throws -> (World, Replica, target: String) {
        let world = try World()
        try world.broker.create("t")
        world.tick(2)
        let replica = try world.broker.replica("t")
        for (number, value) in values.enumerated() {
            try world.broker.append([value], to: replica, sequence: Int32(number))
        }
        world.broker.settle()
        let source = world.paths(of: "t")[0]
        return (
            world, replica,
            source == "/second" ? world.broker.configuration.dataDirectories[0] : "/second"
        )
    }

    @Test func `a partition moves while it is written to, with its producers`() throws {
        let (world, replica, target) = try world(["a", "b", "c"])
        #expect(world.broker.broker.mover.move(replica, to: target) == .none)
        while world.broker.broker.mover.copyMoving(now: world.broker.now) {}
        try world.broker.append(["d"], to: replica, sequence: 3)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: target])
        try world.broker.append(["e"], to: replica, sequence: 4)
        // A repetition is known as such.
        #expect(
            try world.broker.append(["e"], to: replica, sequence: 4).baseOffset
                == Offset(rawValue: 4))
        world.broker.settle()
        #expect(try world.broker.values(in: replica) == ["a", "b", "c", "d", "e"])
        #expect(replica.status.syncedEnd == Offset(rawValue: 5))

        try world.crash(.powerLoss)
        #expect(world.paths(of: "t") == [0: target])
        #expect(
            try world.broker.values(in: world.broker.replica("t")) == ["a", "b", "c", "d", "e"])
    }

    @Test(arguments: 0..<60) func `a crash in the midst of a move loses nothing`(step: Int) throws {
        let (world, replica, target) = try world((0..<5).map { "\($0)" })
        _ = world.broker.broker.mover.move(replica, to: target)
        // One of the disks refuses everything from some call on, and then the machine stops.
        let disk = step % 3 == 0 ? world.broker.disk : world.second
        let kind = step % 2 == 0 ? CrashKind.powerLoss : .kill
        disk.crash(kind, after: step)
        world.finishMoves()
        disk.disarm()
        try world.crash(kind)
        #expect(try world.broker.values(in: world.broker.replica("t")) == (0..<5).map { "\($0)" })
        world.finishMoves()
        #expect(try world.broker.values(in: world.broker.replica("t")) == (0..<5).map { "\($0)" })
    }

    @Test func `a move is listed from its request until its replica is in the target`() throws {
        let (world, replica, target) = try world(["a", "b"])
        let source = try #require(world.paths(of: "t")[0])
        func lags() -> [String: [Int64]] {
            let statuses = world.broker.broker.directories.statuses.filter { !$0.incoming.isEmpty }
            return Dictionary(
                uniqueKeysWithValues: statuses.map { ($0.path, $0.incoming.map(\.lag)) })
        }
        _ = world.broker.broker.mover.move(replica, to: target)
        #expect(lags() == [target: [2]])
        _ = world.broker.broker.mover.move(replica, to: source)
        #expect(lags() == [:])
        _ = world.broker.broker.mover.move(replica, to: target)
        _ = world.broker.broker.mover.copyMoving(now: world.broker.now)
        #expect(lags() == [target: [0]])
        world.finishMoves()
        #expect(lags() == [:])
    }

    private func copiedBytes(in path: String, _ world: World) throws -> Int64 {
        let directory = try #require(
            world.broker.broker.core.storage.directories.first { $0.path == path })
        return try world.broker.replica("t").progress(ofCopyIn: directory.files).byteCount
    }

    /// A broker that has copied a part of a partition, and the values of that.
    private func halfMoved() throws -> (World, values: [String], target: String) {
        let values = (0..<5).map { String(repeating: "\($0)", count: 400_000) }
        let (world, replica, target) = try world(values)
        _ = world.broker.broker.mover.move(replica, to: target)
        #expect(world.broker.broker.mover.copyMoving(now: world.broker.now))
        return (world, values, target)
    }

    @Test(arguments: [CrashKind.kill, .powerLoss])
    func `a move goes on after a restart, and does not write its copy again`(kind: CrashKind) throws
    {
        let (world, values, target) = try halfMoved()
        let copied = try copiedBytes(in: target, world)
        #expect(copied > 0)
        disk(target, of: world).refuse(
            Refusal(of: [.write], with: .inputOutput, suffix: "t-0/00000000000000000000.log"))
        try world.crash(kind)
        #expect(try copiedBytes(in: target, world) == copied)
        disk(target, of: world).heal()
        world.finishMoves()
        try world.crash(.powerLoss)
        #expect(world.paths(of: "t") == [0: target])
        let isWhole = try BrokerWorld.allValues(in: world.broker.replica("t")) == values
        #expect(isWhole)
    }

    @Test func `a copy with other records than its log begins anew after a restart`() throws {
        let (world, replica, target) = try world(["a"])
        let segment = "t-0/00000000000000000000.log"
        announce(replica, to: target, in: world)
        // The leader epoch of its batch, which no checksum covers.
        disk(target, of: world).corrupt(segment) { $0[15] ^= 1 }
        try world.crash(.kill)
        #expect(try copiedBytes(in: target, world) == 0)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: target])
    }

    @Test func `a move that a restart has interrupted can be taken back`() throws {
        let (world, _, target) = try halfMoved()
        let source = try #require(world.paths(of: "t")[0])
        try world.crash(.kill)
        #expect(try world.broker.broker.mover.move(world.broker.replica("t"), to: source) == .none)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: source])
        #expect(try disk(target, of: world).list("").allSatisfy { !$0.name.hasPrefix("t-0") })
    }

    @Test func `a move can be taken back, and needs a directory that is there`() throws {
        let (world, replica, target) = try world(["a"])
        let source = try #require(world.paths(of: "t")[0])
        #expect(world.broker.broker.mover.move(replica, to: "/elsewhere") == .logDirNotFound)
        #expect(world.broker.broker.mover.move(replica, to: target) == .none)
        while world.broker.broker.mover.copyMoving(now: world.broker.now) {}
        #expect(world.broker.broker.mover.move(replica, to: source) == .none)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: source])
        #expect(try world.broker.values(in: replica) == ["a"])
        #expect(world.broker.broker.directories.statuses.allSatisfy { $0.incoming.isEmpty })
    }

    @Test func `deleted records stay deleted, and an empty log keeps its offsets`() throws {
        let (world, replica, target) = try world(["a", "b"])
        _ = try world.broker.broker.checkpoints.deleteRecords(of: replica, before: nil)
        world.tick()
        _ = world.broker.broker.mover.move(replica, to: target)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: target])
        #expect(replica.status.startOffset == Offset(rawValue: 2))
        try world.crash(.kill)
        let after = try world.broker.replica("t")
        #expect(after.status.endOffset == Offset(rawValue: 2))
        #expect(try world.broker.values(in: after, from: 2) == [])
    }

    /// Makes the move of a partition copy what there is, and tell the controller.
    private func announce(_ replica: Replica, to target: String, in world: World) {
        #expect(world.broker.broker.mover.move(replica, to: target) == .none)
        while world.broker.broker.mover.copyMoving(now: world.broker.now) {}
        world.tick()
    }

    private func disk(_ path: String, of world: World) -> SimulatedDisk {
        path == "/second" ? world.second : world.broker.disk
    }

    /// Deletes the topic and creates it again, in the other directory.
    private func renewTopic(on target: String, in world: World) throws {
        let broker = world.broker
        _ = try broker.broker.controller.deleteTopics([.init(name: "t")], now: broker.now)
        broker.settle()
        for name in ["other", "t"] { try broker.create(name) }
        try #require(world.paths(of: "t") == [0: target])
        try broker.append(["x"], to: broker.replica("t"))
        broker.settle()
    }

    @Test(arguments: [false, true])
    func `the move of a deleted topic leaves a later one of its name alone`(hasBegun: Bool) throws {
        let (world, replica, target) = try world(["a"])
        _ = world.broker.broker.mover.move(replica, to: target)
        if hasBegun { _ = world.broker.broker.mover.copyMoving(now: world.broker.now) }
        try renewTopic(on: target, in: world)
        world.finishMoves()
        try world.crash(.kill)
        #expect(try world.broker.values(in: world.broker.replica("t")) == ["x"])
    }

    @Test func `a marker without a copy does not take a later log for one`() throws {
        let (world, replica, target) = try world(["a"])
        let marker = RetiredName(partition: replica.partition, topicID: .zero, kind: .future)
        _ = try world.broker.broker.controller.deleteTopics(
            [.init(name: "t")], now: world.broker.now)
        world.broker.settle()
        try disk(target, of: world).makeDirectory(marker.description)
        try world.crash(.kill)
        try renewTopic(on: target, in: world)
        try world.crash(.kill)
        #expect(try world.broker.values(in: world.broker.replica("t")) == ["x"])
    }

    @Test func `a copy that the disk does not remove never counts`() throws {
        let (world, replica, target) = try world(["a"])
        let source = try #require(world.paths(of: "t")[0])
        announce(replica, to: target, in: world)
        try world.broker.append(["b"], to: replica)
        world.broker.settle()
        _ = world.broker.broker.mover.move(replica, to: source)
        disk(target, of: world).refuse(Refusal(of: [.rename, .list], with: .tooManyOpenFiles))
        _ = world.broker.broker.mover.copyMoving(now: world.broker.now)
        disk(target, of: world).heal()
        try world.crash(.kill)
        #expect(try world.broker.values(in: world.broker.replica("t")) == ["a", "b"])
    }

    @Test func `a partition waits for its old directory, though the metadata names the new one`()
        throws
    {
        let (world, replica, target) = try world(["a"])
        try #require(target == "/second")
        _ = world.broker.broker.mover.move(replica, to: target)
        world.finishMoves()
        announce(replica, to: "/first", in: world)
        world.broker.others = []
        world.broker.unusable = ["/second"]
        for _ in 0..<2 {
            try world.crash(.kill)
            #expect(try !world.broker.replica("t").status.isOnline)
        }
        world.broker.others = [World.environment(world.second)]
        world.broker.unusable = []
        try world.crash(.kill)
        world.tick(2)
        #expect(try world.broker.values(in: world.broker.replica("t")) == ["a"])
    }

    @Test func `a copy that the start of its log has passed begins anew`() throws {
        let (world, replica, target) = try world(["a"])
        announce(replica, to: target, in: world)
        _ = world.broker.broker.mover.copyMoving(now: world.broker.now)
        try world.broker.append(["b"], to: replica)
        world.broker.settle()
        _ = try world.broker.broker.checkpoints.deleteRecords(of: replica, before: nil)
        world.tick()
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: target])
        #expect(
            disk(target, of: world).files.keys.filter {
                $0.hasPrefix("t-0/") && $0.hasSuffix(".log")
            } == ["t-0/00000000000000000002.log"])
    }

    @Test(arguments: 0..<40)
    func `records that were deleted during a move do not return with a crash`(step: Int) throws {
        let (world, replica, target) = try world(["a", "b", "c"])
        announce(replica, to: target, in: world)
        _ = try world.broker.broker.checkpoints.deleteRecords(
            of: replica, before: Offset(rawValue: 2))
        world.tick()
        _ = world.broker.broker.mover.copyMoving(now: world.broker.now)
        disk(target, of: world).crash(.kill, after: step)
        world.tick()
        disk(target, of: world).disarm()
        try world.crash(.kill)
        #expect(try BrokerWorld.allValues(in: world.broker.replica("t")) == ["c"])
    }

    @Test func `a log keeps the settings that were changed during its move`() throws {
        let (world, replica, target) = try world(["a"])
        announce(replica, to: target, in: world)
        let change = ResourceChange(.topic("t"), [ConfigChange("retention.ms", .set, "-1")])
        _ = try world.broker.broker.controller.incrementalAlterConfigs(
            [change], now: world.broker.now)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: target])
        #expect(replica.state.withLock { $0.log?.configuration.retentionMs } == -1)
    }

    @Test func `a partition stays where it is if its new directory fails`() throws {
        let (world, replica, target) = try world(["a"])
        try #require(target == "/second")
        announce(replica, to: target, in: world)
        _ = world.broker.broker.core.storage.directories[1].fail(
            .inputOutput, at: Instant(nanoseconds: 0))
        world.tick(2)
        world.finishMoves()
        #expect(world.paths(of: "t") == [0: "/first"])
        #expect(try world.broker.values(in: replica) == ["a"])
    }
}
