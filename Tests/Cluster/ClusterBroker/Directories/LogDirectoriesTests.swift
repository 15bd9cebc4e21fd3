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

@Suite struct LocalBroker_DirectoriesTests {
    /// A broker with a second data directory.
    final class World {
        let second = SimulatedDisk(seed: 9)
        let broker: BrokerWorld
        private var milliseconds: Int64 = 0
        private static let id = Uuid(high: 7, low: 8)

        init(equip: @escaping (inout BrokerEnvironment) -> Void = { _ in }) throws {
            broker = try BrokerWorld(others: [Self.environment(second)]) {
                $0.dataDirectories = ["/first", "/second"]
            } equip: {
                equip(&$0)
            }
        }

        static func environment(_ disk: SimulatedDisk, clean: Bool = false) -> LogDirectoryInfo {
            LogDirectoryInfo(path: "/second", disk: disk, id: id, wasStoppedClean: clean)
        }

        /// Rounds of upkeep, a second and more after each other, with all syncs.
        func tick(_ times: Int = 1) {
            for _ in 0..<times {
                milliseconds += 1100
                broker.broker.scheduler.tick(
                    now: Instant(nanoseconds: milliseconds * 1_000_000), wallTime: broker.now)
                broker.settle()
            }
        }

        /// Ends without a word, both disks with it, and starts again.
        func crash(_ kind: CrashKind) throws {
            second.crash(kind)
            second.restart()
            try broker.crash(kind)
        }

        /// Copies what moves, until it has moved.
        func finishMoves() {
            for _ in 0..<5 {
                while broker.broker.mover.copyMoving(now: broker.now) {}
                tick()
            }
        }

        func paths(of topic: String) -> [Int32: String] {
            var paths: [Int32: String] = [:]
            for directory in broker.broker.directories.statuses {
                for replica in directory.replicas where replica.partition.topic == topic {
                    paths[replica.partition.partition.rawValue] = directory.path
                }
            }
            return paths
        }

        func assigned(_ topic: String) -> [Uuid] {
            broker.broker.image.topics[topic]?.partitions.map { $0.directory(on: 1) } ?? []
        }
    }

    @Test func `new partitions go to the directory with the fewest, and the metadata says where`()
        throws
    {
        let world = try World()
        try world.broker.create("t", partitions: 4)
        #expect(Set(world.paths(of: "t").values).count == 2)
        #expect(world.paths(of: "t").values.count { $0 == "/second" } == 2)
        world.tick(2)
        let ids = Set(world.assigned("t"))
        #expect(ids == [Uuid(high: 7, low: 7), Uuid(high: 7, low: 8)])

        let places = world.paths(of: "t")
        for partition in 0..<4 {
            try world.broker.append(
                ["\(partition)"], to: world.broker.replica("t", Int32(partition)))
        }
        world.broker.settle()
        try world.crash(.powerLoss)
        #expect(world.paths(of: "t") == places)
        for partition in 0..<4 {
            let replica = try world.broker.replica("t", Int32(partition))
            #expect(try world.broker.values(in: replica) == ["\(partition)"])
        }
    }

    @Test func `each directory has the checkpoints of its own partitions`() throws {
        let world = try World()
        try world.broker.create("t", partitions: 2)
        for partition in [0, 1] as [Int32] {
            try world.broker.append(["x"], to: world.broker.replica("t", partition))
        }
        world.broker.settle()
        #expect(world.broker.broker.stop())
        for disk in [world.broker.disk, world.second] {
            let rows = try #require(try OffsetCheckpoint.load(.recoveryPoint, from: disk))
            #expect(rows.offsets.keys.count { $0.topic == "t" } == 1)
        }
    }

    @Test func `a directory that fails takes only its own partitions offline`() throws {
        let world = try World()
        try world.broker.create("t", partitions: 2)
        world.tick(2)
        let bad = try #require(world.paths(of: "t").first { $0.value == "/second" }?.key)
        let replica = try world.broker.replica("t", bad)
        try world.broker.append(["kept"], to: replica)
        world.broker.settle()
        replica.fail(.disk(.inputOutput))
        world.tick(3)
        let partitions = try #require(world.broker.broker.image.topics["t"]).partitions
        #expect(partitions[Int(bad)].leader == -1)
        #expect(partitions[Int(1 - bad)].leader == 1)
        #expect(world.broker.broker.failure == nil)
        #expect(world.broker.broker.directories.statuses.map(\.isOnline) == [true, false])

        try world.crash(.kill)
        #expect(world.broker.broker.image.topics["t"]?.partitions.allSatisfy(\.hasLeader) == true)
        #expect(try world.broker.values(in: world.broker.replica("t", bad)) == ["kept"])
    }

    @Test
    func
        `a directory that cannot be used at the start is missed, and its records are not given up`()
        throws
    {
        let world = try World()
        try world.broker.create("t", partitions: 2)
        world.tick(2)
        let away = try #require(world.paths(of: "t").first { $0.value == "/second" }?.key)
        try world.broker.append(["kept"], to: world.broker.replica("t", away))
        world.broker.settle()
        _ = world.broker.broker.stop()

        world.broker.others = []
        world.broker.unusable = ["/second"]
        try world.broker.begin(clean: true)
        world.tick(2)
        #expect(world.broker.broker.image.topics["t"]?.partitions[Int(away)].leader == -1)
        #expect(try !world.broker.replica("t", away).status.isOnline)
        _ = world.broker.broker.stop()

        world.broker.unusable = []
        world.broker.others = [World.environment(world.second, clean: true)]
        try world.broker.begin(clean: true)
        #expect(try world.broker.values(in: world.broker.replica("t", away)) == ["kept"])
    }

    @Test func `a directory that was left out for one start leads again`() throws {
        let world = try World()
        try world.broker.create("t", partitions: 2)
        world.tick(2)
        let away = try #require(world.paths(of: "t").first { $0.value == "/second" }?.key)
        try world.broker.append(["kept"], to: world.broker.replica("t", away))
        world.broker.settle()
        for others in [[], [World.environment(world.second, clean: true)]] {
            _ = world.broker.broker.stop()
            world.broker.others = others
            try world.broker.begin(clean: true)
            world.tick(4)
        }
        #expect(world.broker.broker.image.topics["t"]?.partitions[Int(away)].leader == 1)
        #expect(try world.broker.values(in: world.broker.replica("t", away)) == ["kept"])
    }

    @Test func `records that are gone with their directory are not replaced in silence`() throws {
        let world = try World()
        try world.broker.create("t", partitions: 2)
        world.tick(2)
        let gone = try #require(world.paths(of: "t").first { $0.value == "/second" }?.key)
        _ = world.broker.broker.stop()
        world.broker.others = []
        try world.broker.begin(clean: true)
        world.tick(4)
        #expect(world.broker.broker.image.topics["t"]?.partitions[Int(gone)].leader == -1)
        _ = try world.broker.broker.controller.elect(.unclean, in: nil, now: world.broker.now)
        world.broker.settle()
        let replica = try world.broker.replica("t", gone)
        try world.broker.append(["new"], to: replica)
        world.broker.settle()
        #expect(try world.broker.values(in: replica) == ["new"])
    }
}
