import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import Telemetry
@testable import Tiering
@testable import ClusterFixtures

@Suite struct UnknownUploadsTests {
    private let store = SimulatedStore()
    private let snapshot: SimulatedDisk
    /// The segments that the original has uploaded after the snapshot.
    private let lost: Set<String>

    /// A cluster that is lost after more uploads, and before it has written its metadata backup or a mark again.
    init() throws {
        let original = try TieredBroker(store: store)
        try original.append(8)
        original.tick(8)
        snapshot = try original.world.disk.copy(seed: 9)
        let before = store.objects
        try original.append(8)
        original.tick(8)
        let uploads = store.objects.filter {
            before[$0.key] == nil && !$0.key.hasPrefix(MetadataBackup.root)
        }
        store.objects = before.merging(uploads) { $1 }
        lost = Set(uploads.keys.filter { $0.hasSuffix(".segment") })
    }

    private func start(_ settings: [String: String] = [:]) throws -> TieredBroker {
        let copy = try TieredBroker(store: store, seed: 50, settings: settings, backup: snapshot)
        copy.tick(3)
        #expect(!lost.isEmpty)
        #expect(copy.world.broker.alerts.all(of: .otherHistory).isEmpty)
        return copy
    }

    private func goOn(_ copy: TieredBroker) throws {
        try copy.append(8)
        copy.tick(8)
        copy.tick(4, everyMs: OrphanSweep.intervalMs)
    }

    @Test func `the last uploads of a lost cluster stay, and are reported, until they expire`()
        throws
    {
        let copy = try start()
        copy.tick(4, everyMs: OrphanSweep.intervalMs)
        #expect(lost.isSubset(of: store.objects.keys))
        try goOn(copy)
        #expect(lost.isSubset(of: store.objects.keys))
        let alerts = copy.world.broker.alerts
        #expect(alerts.all(of: .unknownUploads).first?.problem.contains("t-0") == true)

        try copy.append(8)
        try copy.alter("retention.bytes", "1")
        copy.tick(8)
        copy.tick(4, everyMs: OrphanSweep.intervalMs)
        #expect(lost.isDisjoint(with: store.objects.keys))
        #expect(alerts.all(of: .unknownUploads).isEmpty)
    }

    @Test func `they go when their offsets are deleted before the next upload`() throws {
        let copy = try start()
        copy.tick(4, everyMs: OrphanSweep.intervalMs)
        let pointer = copy.world.broker.image.topics["t"]?.partitions[0].tier
        try copy.append(9)
        #expect(lost.isSubset(of: store.objects.keys))
        _ = try copy.world.broker.checkpoints.deleteRecords(of: copy.replica, before: nil)
        copy.tick(5, everyMs: OrphanSweep.intervalMs)
        let end = copy.world.broker.image.topics["t"]?.partitions[0].tier?.endOffset
        #expect(end == pointer?.endOffset)
        #expect(lost.isDisjoint(with: store.objects.keys))
    }

    @Test func `uploads stay although the snapshot is from before their topic was tiered`() throws {
        let store = SimulatedStore()
        let original = try TieredBroker(store: store)
        try original.world.create("late", configs: [("segment.bytes", "1048576")])
        original.tick(8)
        let (snapshot, before) = (try original.world.disk.copy(seed: 9), store.objects)
        try original.alter("remote.storage.enable", "true", of: "late")
        for _ in 0..<8 {
            try original.world.append(
                [String(repeating: "x", count: 300_000)], to: original.world.replica("late"))
        }
        original.tick(8)
        let uploads = store.objects.filter { !$0.key.hasPrefix(MetadataBackup.root) }
        store.objects = before.merging(uploads) { $1 }
        let segments = Set(uploads.keys.filter { $0.hasSuffix(".segment") })
        let copy = try TieredBroker(store: store, seed: 50, backup: snapshot)
        copy.tick(3)
        copy.tick(4, everyMs: OrphanSweep.intervalMs)
        #expect(!segments.isEmpty)
        #expect(segments.isSubset(of: store.objects.keys))
    }

    @Test func `an operator can give them up`() throws {
        try goOn(start(["strom.tier.inherited.clusters": "name@uploads"]))
        #expect(lost.isDisjoint(with: store.objects.keys))
    }
}
