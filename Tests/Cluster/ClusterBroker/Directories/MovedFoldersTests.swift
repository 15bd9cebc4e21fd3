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

@Suite struct MovedFoldersTests {
    private typealias World = LocalBroker_DirectoriesTests.World

    private static let segment = "t-0/00000000000000000000.log"
    private let all = ["a", "b", "c", "d"]

    /// A broker that was killed with "t" in its second directory; only the journal there has "c" and "d".
    private func killed() throws -> World {
        let world = try World { $0.journalLimits.smallSyncs = 0 }
        for name in ["other", "t"] { try world.broker.create(name) }
        world.tick(2)
        try #require(world.paths(of: "t") == [0: "/second"])
        var size = 0
        for value in all {
            try world.broker.append([value], to: world.broker.replica("t"))
            world.broker.settle()
            guard value == "b" else { continue }
            world.broker.broker.checkpoints.checkpoint(world.broker.broker.replicas.inUse)
            size = world.second.files[Self.segment]?.count ?? 0
        }
        for disk in [world.broker.disk, world.second] {
            disk.crash(.kill)
            disk.restart()
        }
        world.second.corrupt(Self.segment) { $0 = Array($0.prefix(size)) }
        return world
    }

    private func moved() throws -> World {
        let world = try killed()
        try world.second.move("t-0", to: world.broker.disk)
        return world
    }

    private func values(_ world: World) throws -> [String] {
        world.tick(2)
        return try BrokerWorld.allValues(in: world.broker.replica("t"))
    }

    private func losses(_ world: World) -> Int32? {
        world.broker.broker.image.topics["t"]?.partition(0)?.lossCount
    }

    @Test(arguments: 0..<40, [CrashKind.kill, .powerLoss])
    func `a folder gets its tail, wherever a crash interrupts the start`(step: Int, kind: CrashKind)
        throws
    {
        let world = try moved()
        world.broker.disk.crash(kind, after: step)
        try? world.broker.begin(clean: false)
        world.broker.disk.disarm()
        try world.crash(kind)
        #expect(try values(world) == all)
        world.tick(8)
        try world.crash(.powerLoss)
        #expect(try values(world) == all)
        #expect(world.paths(of: "t") == [0: "/first"])
        #expect(losses(world) == 0)
    }

    @Test func `a copy gets the tail as its original does`() throws {
        let world = try killed()
        try world.second.copy("t-0", to: world.broker.disk)
        try world.crash(.kill)
        #expect(try values(world) == all)
        let copy = world.broker.disk.files.first {
            $0.key.hasPrefix("t-0.") && $0.key.hasSuffix(".log")
        }
        #expect(copy?.value == world.second.files[Self.segment])
    }

    @Test func `a dropped directory counts a loss, and overwrites nothing when it returns`() throws
    {
        let world = try moved()
        world.broker.others = []
        try world.crash(.kill)
        #expect(try values(world) == ["a", "b"])
        #expect(losses(world) == 1)
        try world.broker.append(["x"], to: world.broker.replica("t"), acks: 1)
        world.broker.others = [World.environment(world.second)]
        try world.crash(.kill)
        #expect(try values(world) == ["a", "b", "x"])
        #expect(losses(world) == 1)
    }

    @Test(arguments: 0..<60) func `no crash of the start hides that loss`(step: Int) throws {
        let world = try moved()
        world.broker.others = []
        world.broker.disk.crash(.kill, after: step)
        try? world.broker.begin(clean: false)
        world.broker.disk.disarm()
        try world.crash(.kill)
        #expect(try #require(losses(world)) > 0)
    }

    @Test func `after an orderly stop the old directory is not needed`() throws {
        let world = try killed()
        try world.crash(.kill)
        #expect(world.broker.broker.stop())
        try world.second.move("t-0", to: world.broker.disk)
        world.broker.others = []
        try world.broker.begin(clean: true)
        #expect(try values(world) == all)
        #expect(losses(world) == 0)
    }

    @Test(arguments: [true, false])
    func `a folder waits while its old directory cannot be used`(returns: Bool) throws {
        let world = try moved()
        world.broker.others = []
        world.broker.unusable = ["/second"]
        try world.crash(.kill)
        try world.broker.begin(clean: world.broker.broker.stop())
        #expect(try !world.broker.replica("t").status.isOnline)
        world.broker.others = returns ? [World.environment(world.second)] : []
        world.broker.unusable = []
        try world.broker.begin(clean: world.broker.broker.stop())
        #expect(try values(world) == (returns ? all : ["a", "b"]))
        #expect(losses(world) == (returns ? 0 : 1))
    }

    @Test func `the journal stays while the new disk refuses the tail`() throws {
        let world = try moved()
        world.broker.disk.refuse(Refusal(of: [.write], with: .noSpace, suffix: Self.segment))
        try world.broker.begin(clean: false)
        world.tick(10)
        #expect(try !world.broker.replica("t").status.isOnline)
        world.broker.disk.heal()
        try world.crash(.powerLoss)
        #expect(try values(world) == all)
    }

    @Test func `a journal that was deleted behind a folder counts a loss`() throws {
        let world = try moved()
        var properties = MetaProperties(nodeID: 1, clusterID: "c", directoryID: .zero)
        properties.hasJournal = true
        try CheckpointFile.replace(
            MetaProperties.fileName, with: Array(properties.text.utf8), on: world.second)
        try world.second.remove("strom.journal.0")
        try world.crash(.kill)
        #expect(losses(world) == 1)
    }

    @Test func `a folder that was away during the start counts a loss when it is back`() throws {
        let world = try killed()
        let elsewhere = SimulatedDisk(seed: 3)
        try world.second.move("t-0", to: elsewhere)
        try world.crash(.kill)
        #expect(world.broker.broker.stop())
        try elsewhere.move("t-0", to: world.second)
        try world.broker.begin(clean: true)
        #expect(try values(world) == ["a", "b"])
        #expect(losses(world) == 1)
    }

    @Test func `deleted records stay deleted`() throws {
        let world = try killed()
        try world.crash(.kill)
        _ = try world.broker.broker.checkpoints.deleteRecords(
            of: world.broker.replica("t"), before: Offset(rawValue: 3))
        #expect(world.broker.broker.stop())
        try world.second.move("t-0", to: world.broker.disk)
        try world.broker.begin(clean: true)
        #expect(try values(world) == ["d"])
    }
}
