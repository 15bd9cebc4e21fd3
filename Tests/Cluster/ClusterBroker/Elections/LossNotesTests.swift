import Bytes
import Configuration
import KafkaProtocol
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import LogEngine
@testable import ClusterFixtures

@Suite struct LossNotesTests {
    private static let segment = "t-0/00000000000000000000.log"

    /// A broker alone, whose topics `t` and `u` have two batches each.
    private func world(durability: String = "sync") throws -> BrokerWorld {
        let world = try BrokerWorld()
        try world.create("t", configs: [("strom.durability", durability)])
        try world.create("u")
        for value in ["a", "b"] {
            for topic in ["t", "u"] { try world.append([value], to: world.replica(topic)) }
            world.settle()
        }
        return world
    }

    private func losses(_ world: BrokerWorld) -> [Int32] {
        ["t", "u"].compactMap { world.broker.image.topics[$0]?.partition(0)?.lossCount }
    }

    /// Stops the broker, changes its files, and starts it with a look through its logs.
    private func restart(_ world: BrokerWorld, _ change: () throws -> Void) throws {
        _ = world.broker.stop()
        try change()
        try world.begin(clean: false)
    }

    @Test(arguments: ["sync", "async"])
    func `a crash is a loss only where records are acknowledged before the disk has them`(
        durability: String
    ) throws {
        let world = try world(durability: durability)
        try world.restart()
        #expect(losses(world) == [0, 0])
        try world.crash(.powerLoss)
        #expect(losses(world) == [durability == "async" ? 1 : 0, 0])
    }

    @Test func `a damaged log is a loss once it is cut off, and only once`() throws {
        let world = try world()
        try restart(world) { world.disk.corrupt(Self.segment) { $0.removeLast(10) } }
        #expect(try world.replica("t").failure != nil)
        #expect(losses(world) == [0, 0])
        try restart(world) {
            for name in [OffsetCheckpoint.Name.recoveryPoint, .highWatermark] {
                try world.disk.remove(name.rawValue)
            }
        }
        #expect(try world.values(in: world.replica("t")) == ["a"])
        #expect(losses(world) == [1, 0])
        try world.crash(.kill)
        #expect(losses(world) == [1, 0])
        #expect(world.disk.files["damaged-logs"] == nil)
    }

    @Test func `a damaged log that is put back is no loss`() throws {
        let world = try world()
        var whole: [UInt8] = []
        try restart(world) {
            whole = try #require(world.disk.files[Self.segment])
            world.disk.corrupt(Self.segment) { $0.removeLast(10) }
        }
        #expect(try world.replica("t").failure != nil)
        try restart(world) { world.disk.corrupt(Self.segment) { $0 = whole } }
        #expect(try world.values(in: world.replica("t")) == ["a", "b"])
        #expect(losses(world) == [0, 0])
    }

    @Test func `a journal that was deleted after a crash is a loss of the logs beside it`() throws {
        let world = try world()
        try world.create("empty")
        try restart(world) {
            var properties = MetaProperties(
                nodeID: 1, clusterID: world.broker.clusterID, directoryID: Uuid(high: 1, low: 200))
            properties.hasJournal = true
            try CheckpointFile.replace(
                MetaProperties.fileName, with: Array(properties.text.utf8), on: world.disk)
        }
        #expect(losses(world) == [1, 1])
        #expect(world.broker.image.topics["empty"]?.partition(0)?.lossCount == 0)
    }

    @Test func `damage that hides whose entries the journal had is a loss of the logs in it`()
        throws
    {
        let world = try BrokerWorld(equip: { $0.journalLimits.smallSyncs = 0 })
        for topic in ["t", "u"] { try world.create(topic) }
        for topic in ["t", "t", "t", "u", "u", "u", "u"] {
            try world.append(["a"], to: world.replica(topic))
            world.settle()
        }
        world.disk.corrupt("strom.journal.0") { bytes in
            guard let name = bytes.ranges(of: Array("t-0".utf8)).last else { return }
            let start = name.lowerBound - JournalEntry.headerBytes
            for index in start..<name.upperBound { bytes[index] = 0 }
        }
        try world.crash(.kill)
        #expect(losses(world) == [1, 0])
    }

    @Test func `a new replica whose disk is gone before the controller knows it has a loss`()
        throws
    {
        let world = try LocalBroker_DirectoriesTests.World().broker
        for topic in ["t", "u"] {
            try world.create(topic)
            try world.append(["a"], to: world.replica(topic))
        }
        world.settle()
        world.others = []
        try world.crash(.kill)
        let kept = try ["t", "u"].map { try world.values(in: world.replica($0)).count }
        #expect(kept.sorted() == [0, 1])
        #expect(losses(world) == kept.map { $0 == 0 ? 1 : 0 })
    }

    @Test func `a declared restore counts once, and skips epochs and ids`() throws {
        let world = try world(durability: "async")
        let before = world.broker.image
        try restart(world) { try DirectoryRenewal.declareRestored(world.disk) }
        let image = world.broker.image
        #expect(losses(world) == [1, 1])
        #expect(SchemasTopic.losses(in: image) == 1)
        #expect(try world.replica("t").leaderEpoch.rawValue > 100_000)
        let producer = try #require(world.broker.producerIDs.nextProducerID(now: world.now))
        #expect(producer.rawValue > before.nextProducerID + 1_000_000)
        #expect(try world.values(in: world.replica("t")) == ["a", "b"])
        try world.restart()
        #expect(losses(world) == [1, 1])
    }

    @Test func `a broker alone aborts what its renewed log has open, and ends its recovery`() throws
    {
        let world = try TransactedWorld()
        let producer = try world.begin()
        try world.add([0], by: producer)
        try world.write("a", to: 0, by: producer)
        try DirectoryEpochs.store(StoredEpoch.renewed, on: world.broker.disk)
        try world.crash(.kill)
        for _ in 0..<3 { world.pass(milliseconds: 1000) }
        #expect(try world.story(0) == ["record", "abort 1"])
        let partition = try #require(world.broker.broker.image.topics["t"]?.partition(0))
        #expect(partition.lossCount == 1)
        #expect(partition.leaderRecoveryState == 0)
    }
}
