import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import Tiering
@testable import ClusterFixtures

@Suite struct ClusterRestorerTests {
    private let old: TieredBroker
    private let name: String

    /// A cluster with 20 records, of which the object store has 18.
    init() throws {
        old = try TieredBroker()
        try old.append(20)
        old.tick(6)
        name = try #require(old.world.broker.image.tierName)
    }

    private func restored(settings: [String: String] = [:]) throws -> TieredBroker {
        try TieredBroker(
            store: old.store, seed: 50, settings: settings,
            restoring: StoredCluster(name, in: old.store))
    }

    @Test func `the tables of a backup without implied values are looked for again`() throws {
        try old.world.create(SchemasTopic.name, configs: [("cleanup.policy", "compact")])
        old.tick(6)
        #expect(!old.world.broker.image.hasUnmarkedTables)
        #expect(try restored().world.broker.image.hasUnmarkedTables)
    }

    @Test func `records, settings and group offsets come back, and the rest is reported (TI6)`()
        throws
    {
        try old.commit(5, by: "behind")
        try old.commit(20, by: "current")
        try old.world.create("plain")
        try old.world.append(["a"], to: old.world.replica("plain"))
        old.tick(6)
        let missing = try StoredCluster(name, in: old.store).partitions.map(\.missing)
        #expect(
            missing.map { [$0.lowerBound.rawValue, $0.upperBound.rawValue] } == [
                [0, 1], [18, 20],
            ])
        let new = try restored()
        new.tick()
        let image = new.world.broker.image
        let before = old.world.broker.image
        #expect(try new.world.values(in: new.replica) == Array(old.values.prefix(18)))
        #expect(
            image.storedOverrides(of: .topic("t"))
                == before.storedOverrides(of: .topic("t")).merging([
                    "strom.implied.retention.ms": "-1"
                ]) { $1 })
        #expect(image.topics["plain"] != nil)
        #expect(image.nextProducerID > before.nextProducerID)
        #expect(
            image.topics.all.filter { !$0.isInternal }.map { $0.partitions[0].lossCount } == [1, 1])
        #expect(new.world.broker.groups.positions.map(\.committed.offset) == [5, 18])
        #expect(try new.world.append(["next"], to: new.replica).baseOffset.rawValue == 18)
    }

    @Test func `a table comes back under another name, and nothing writes to it`() throws {
        try old.alter("strom.lake", "iceberg")
        try old.world.commitTable(of: "t", upTo: 7)
        old.tick(6)
        let image = try restored().world.broker.image
        let table = try #require(image.lakeTables.all.first)
        #expect(table.state == .inherited)
        #expect(table.name.hasPrefix("t__"))
        #expect(image.hasLake)
        #expect(table.pointer == old.world.broker.image.lakeTables.all[0].pointer)
        #expect(image.lakeTables[topic: table.topicID] == nil)
    }

    @Test func `a table takes no topic's name, and its topic no epoch that the table may have`()
        throws
    {
        try old.alter("strom.lake", "iceberg")
        try old.world.commitTable(of: "t", upTo: 7)
        var table = old.world.broker.image.lakeTables.all[0]
        table.takeSuffix { _ in false }
        try old.world.create(table.name)
        old.tick(6)
        let image = try restored().world.broker.image
        #expect(image.lakeTables.all.map(\.name) == [table.name + "_"])
        #expect(image.topics["t"]?.partition(0)?.leaderEpoch.rawValue ?? 0 >= 100_000)
    }

    @Test func `segments that were uploaded after the last catalog are found`() throws {
        let catalog = old.store.objects.filter { $0.key.contains("/metadata/") }
        try old.append(10)
        old.tick(2)
        #expect(old.store.objects.filter { $0.key.contains("/metadata/") } == catalog)
        let new = try restored()
        #expect(try new.world.values(in: new.replica) == Array(old.values.prefix(27)))
    }

    @Test func `records that were given up do not come back`() throws {
        try old.alter("remote.log.delete.on.disable", "true")
        try old.alter("remote.storage.enable", "false")
        old.tick(2)
        try old.alter("remote.storage.enable", "true")
        old.tick(6)
        #expect(try StoredCluster(name, in: old.store).partitions[0].stored.isEmpty)
    }

    @Test func `an earlier manifest stands in for a lost one`() throws {
        try old.append(10)
        old.tick(6)
        var stored = try StoredCluster(name, in: old.store)
        let pointer = try #require(stored.partitions[0].pointer)
        old.store.objects[stored.partitions[0].objects.folder.key(ofManifest: pointer.manifest)] =
            nil
        #expect(try stored.replaceLostManifests() == [old.replica.partition])
        #expect(stored.partitions[0].missing == Offset(rawValue: 18)..<Offset(rawValue: 30))
    }

    @Test func `objects of an inherited cluster stay while it runs`() throws {
        let new = try restored(settings: ["strom.tier.inherited.clusters": name])
        _ = try new.world.broker.checkpoints.deleteRecords(
            of: new.replica, before: Offset(rawValue: 9))
        old.store.setTime(old.world.wall)
        old.tick(2, everyMs: OrphanSweep.intervalMs)
        new.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(try old.world.values(in: old.replica) == old.values)
    }

    @Test(arguments: [false, true])
    func `objects of the old cluster are deleted only on request`(isRequested: Bool) throws {
        let new = try restored(settings: ["strom.tier.inherited.clusters": isRequested ? name : ""])
        _ = try new.world.broker.checkpoints.deleteRecords(
            of: new.replica, before: Offset(rawValue: 9))
        new.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(old.store.objects.keys.count { $0.hasSuffix(".segment") } == (isRequested ? 3 : 6))
        #expect(try new.world.values(in: new.replica, from: 9) == Array(old.values[9..<18]))
    }
}
