internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import LogTier
internal import ObjectStorage
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls
internal import Telemetry
internal import Tiering

extension TierWorld {
    /// TI12: a broker without news does not call the object store.
    func checkIdle() throws {
        // All sweeps that are due soon after a start run now, and the next one in an hour.
        pass(1, stepMs: OrphanSweep.intervalMs)
        pass(30, stepMs: 5_000)
        let calls = store.calls
        pass(10, stepMs: 5_000)
        try hold("TI12", store.calls == calls, "an idle broker made \(store.calls - calls) calls")
    }

    /// TI1, OB2, OB5: after two days the object store has the objects of the manifest, and no
    /// others that can be deleted.
    func sweep() throws {
        store.lockedKeys = Set(store.objects.keys.sorted().filter { _ in random.happens(0.1) })
        pass(12, stepMs: OrphanSweep.graceMs / 4)
        let partition = try storedCluster().partitions[0]
        let objects = partition.objects
        let folder = partition.objects.folder
        var needed: Set<String> = []
        if let pointer = partition.pointer {
            let manifest = try objects.manifest(pointer)
            let segments = try manifest.pages.flatMap(objects.segments(of:)) + manifest.segments
            for segment in segments { try objects.check(segment, wholly: true) }
            needed = Set(segments.map(folder.key(of:)) + manifest.pages.map(folder.key(of:)))
            needed.insert(folder.key(ofManifest: pointer.manifest))
        }
        let orphans = store.objects.keys.filter {
            $0.hasPrefix(folder.path) && !needed.contains($0) && !store.lockedKeys.contains($0)
        }
        try hold("TI1", orphans.isEmpty, "\(orphans) are left")
        let alerts = broker.alerts.all(of: .otherHistory)
        try hold("TI11", alerts.isEmpty, "crashes were taken for a copy: \(alerts)")
    }

    /// TI11: a broker that runs on a backup for days deletes no object, and leaves the catalog as it is.
    func runBackup() throws {
        guard let backup else { return }
        note("a backup starts")
        let before = store.objects
        disk = backup
        let living = (broker, wall, acknowledged, toldDeletedTo)
        broker = try start(clean: false)
        pass(3, stepMs: 200)
        pass(10, stepMs: OrphanSweep.graceMs / 4)
        let lost = before.keys.filter { store.objects[$0] == nil && !$0.contains("/history/") }
        try hold("TI11", lost.isEmpty, "the backup has deleted \(lost)")
        try hold("TI11", !broker.alerts.all(of: .otherHistory).isEmpty, "the backup says nothing")
        // The restore is compared with the cluster that lived, so the uploads of the backup go.
        (broker, wall, acknowledged, toldDeletedTo) = living
        store.objects = before
    }

    /// TI6: a new cluster on an empty disk has all that was uploaded, and goes on behind it.
    func restore() throws {
        let end = broker.image.topics[Self.topic]?.partitions[0].tier?.endOffset ?? .zero
        let stored = try storedCluster()
        let missing = stored.partitions[0].missing
        let start = replica?.status.startOffset ?? .zero
        try hold(
            "TI6", missing == max(end, start)..<Offset(rawValue: acknowledged),
            "\(missing) are reported as missing, of \(acknowledged) with \(end) uploaded")
        note("restore \(stored.partitions[0].stored)")
        disk = SimulatedDisk(seed: random.next())
        broker = try self.start(clean: false)
        _ = try ClusterRestorer(on: broker).restore(stored, now: Timestamp(rawValue: wall))
        values.removeLast(values.count - Int(end.rawValue))
        acknowledged = end.rawValue
        deletedTo = min(deletedTo, acknowledged)
        toldDeletedTo = min(toldDeletedTo, acknowledged)
        sync()
        try restartInOrder()
        for _ in 0..<10 {
            append()
            pass(1, stepMs: 3_000)
        }
        pass(7, stepMs: OrphanSweep.graceMs / 4)
        try checkEverything()
    }

    private func storedCluster() throws -> StoredCluster {
        try StoredCluster(broker.image.tierName ?? "", in: store)
    }
}
