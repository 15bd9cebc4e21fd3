import Bytes
import Configuration
import KafkaMessages
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import Tiering
@testable import ClusterFixtures

@Suite struct OrphanSweeperTests {
    private static let orphan = "/AAAAAAAAAAEAAAAAAAAAAg/0/manifest-AAAAAAAAAAEAAAAAAAAAAg"

    @Test func `objects that no partition refers to are deleted, and no others`() throws {
        let tiered = try TieredBroker()
        let world = tiered.world
        let store = tiered.store
        try tiered.append(20)
        tiered.tick(4)
        let name = try #require(world.broker.image.tierName)
        let orphan = name + Self.orphan
        let foreign = ["other" + Self.orphan, "\(name)/notes.txt", "\(name)/saved" + Self.orphan]
        for key in foreign + [orphan] { store.objects[key] = [1] }
        tiered.tick(everyMs: OrphanSweep.intervalMs)
        #expect(store.objects[orphan] != nil)
        tiered.tick(2, everyMs: OrphanSweep.intervalMs)
        #expect(store.objects[orphan] == nil)
        #expect(try world.values(in: tiered.replica) == tiered.values)

        _ = try world.broker.controller.deleteTopics([.init(name: "t")], now: world.now)
        world.settle()
        tiered.tick(3, everyMs: OrphanSweep.intervalMs)
        #expect(
            Set(store.objects.keys.filter { !$0.hasPrefix(MetadataBackup.root) }) == Set(foreign))
    }

    @Test func `write-ahead logs keep their fences, their spans, and all from the floor on`() throws
    {
        let tiered = try TieredBroker()
        let world = tiered.world
        let controller = world.broker.controller
        _ = try controller.createTopics(
            [NewTopic(name: "d", configs: [("diskless.enable", "true")])], now: world.now)
        func raiseFloor(to floor: Int64) throws -> Uuid {
            var request = AlterWalRequest()
            (request.brokerId, request.brokerEpoch, request.floor) = (1, world.broker.epoch, floor)
            request.walId = try #require(controller.latestImage.openWal(of: 1)).id
            try controller.alterWal(request, now: world.now)
            return request.walId
        }
        let sealed = try raiseFloor(to: 1)
        try controller.closeWal(sealed, now: world.now)
        try controller.sealWal(sealed, at: 2, now: world.now)
        let (open, gone) = (try raiseFloor(to: 2), Uuid(high: 7, low: 7))
        world.settle()
        let folder = WalFolder(of: try #require(world.broker.image.tierName))
        let kept = [
            folder.home, folder.fence(of: gone), folder.key(1, of: sealed), folder.key(2, of: open),
        ]
        let old = [
            folder.key(0, of: sealed), folder.key(1, of: open), folder.key(5, of: gone),
            folder.relayObjects + "process/7",
        ]
        for key in kept + old { tiered.store.objects[key] = [1] }
        tiered.tick(4, everyMs: OrphanSweep.intervalMs)
        #expect((kept + old).filter { tiered.store.objects[$0] != nil } == kept)
    }

    @Test func `a controller sweeps within twenty minutes of its start`() throws {
        let tiered = try TieredBroker()
        tiered.tick(4)
        let orphan = try #require(tiered.world.broker.image.tierName) + Self.orphan
        tiered.store.objects[orphan] = [1]
        try tiered.world.restart()
        tiered.tick(10, everyMs: 60_000)
        #expect(tiered.store.objects[orphan] != nil)
        tiered.tick(10, everyMs: 60_000)
        #expect(tiered.store.objects[orphan] == nil)
    }

    @Test func `a partition whose manifest is lost keeps its objects, and others are swept`() throws
    {
        let tiered = try TieredBroker()
        let world = tiered.world
        let store = tiered.store
        try tiered.append(8)
        tiered.tick(6)
        store.objects = store.objects.filter { !$0.key.contains("manifest") }
        let segments = store.objects.keys.filter { $0.hasSuffix(".segment") }
        let orphan = try #require(world.broker.image.tierName) + Self.orphan
        store.objects[orphan] = [1]
        try world.restart()
        tiered.tick(4, everyMs: OrphanSweep.intervalMs)
        #expect(store.objects[orphan] == nil)
        #expect(!segments.isEmpty)
        #expect(segments.allSatisfy { store.objects[$0] != nil })
    }

    @Test func `a new cluster with the same id deletes nothing of the old one`() throws {
        let old = try TieredBroker()
        try old.append(20)
        old.tick(8)
        let before = Set(old.store.objects.keys)
        let new = try TieredBroker(store: old.store, seed: 50)
        new.tick(5, everyMs: OrphanSweep.intervalMs)
        #expect(new.world.broker.clusterID == old.world.broker.clusterID)
        #expect(before.isSubset(of: old.store.objects.keys))
    }
}
