internal import Bytes
internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterReplication
internal import Configuration
internal import KafkaProtocol
internal import LogEngine
internal import LogTier
internal import SimulationCore
internal import StorageSimulation

/// ZD1, ZD2, ZD3 and ZD6 for all diskless partitions, by their offsets; ``RecordCheckers`` compare the records.
final class WalChecker {
    /// The newest image that any process has applied.
    private(set) var image = MetadataImage(clusterID: "")
    /// The furthest that leaders have committed records and deletions, and the newest epoch that has done so.
    private(set) var committed: [PartitionKey: (position: WalPosition, epoch: LeaderEpoch)] = [:]
    private(set) var seals: [Uuid: Int64] = [:]

    var folder: WalFolder { WalFolder(of: image.tierName ?? "") }

    func noteImage(of life: SimulatedProcess) throws(Breach) {
        let new = life.broker.image
        guard new.offset != image.offset || new.epoch != image.epoch else { return }
        try hold(
            "ZD6",
            new.epoch == image.epoch
                || (new.epoch > image.epoch
                    ? new.offset > image.offset : new.offset < image.offset),
            "node \(life.node + 1) has applied \(new.offset) of epoch \(new.epoch), and another \(image.offset) of epoch \(image.epoch)"
        )
        guard new.offset > image.offset else { return }
        image = new
        for wal in new.sortedWals {
            try hold("ZD3", seals[wal.id] ?? wal.seal == wal.seal, "the seal of \(wal) has changed")
            seals[wal.id] = wal.seal
        }
    }

    func noteLeaders(at life: SimulatedProcess) throws(Breach) {
        for replica in life.broker.replicas.all {
            let status = replica.status
            guard status.isLeader, status.isOnline else { continue }
            let key = PartitionKey(replica)
            // A broker with late metadata may still lead an earlier child with the same number.
            guard !isGivenUp(key, in: status.leaderEpoch) else { continue }
            var (known, epoch) = committed[key] ?? (WalPosition(), .none)
            if isGivenUp(key, in: epoch) { known = WalPosition() }
            try hold(
                "ZD1",
                status.leaderEpoch < epoch
                    || status.highWatermark >= known.end && status.startOffset >= known.start,
                "\(replica.partition) has \(status.startOffset)..<\(status.highWatermark) in epoch \(status.leaderEpoch), after \(known) in \(epoch)"
            )
            known.end = max(known.end, status.highWatermark)
            if replica.isStartDurable(at: status.startOffset) {
                known.start = max(known.start, status.startOffset)
            }
            epoch = max(epoch, status.leaderEpoch)
            committed[key] = (known, epoch)
        }
    }

    /// Whether an epoch is that of a child whose rescaling has ended without its switch.
    private func isGivenUp(_ key: PartitionKey, in epoch: LeaderEpoch) -> Bool {
        epoch.rawValue < image.topics[key.topic]?.scaling?.firstEpoch(of: key.partition) ?? .min
    }

    /// Deletes the objects that the sweep would delete after its day, and returns the indexes of the others.
    @discardableResult
    func sweep(_ store: SimulatedStore) throws(Breach) -> [Uuid: [Int64: WalIndex]] {
        let (needed, folder) = (image.firstNeededObjects, folder)
        var indexes: [Uuid: [Int64: WalIndex]] = [:]
        store.objects = store.objects.filter { key, bytes in
            guard let (wal, number) = folder.object(at: key) else { return true }
            guard number >= needed[wal] ?? .max else { return false }
            indexes[wal, default: [:]][number] = WalIndex(bytes, as: number, of: wal)
            return true
        }
        try hold("ZD4", store.misuse == nil, store.misuse ?? "")
        for (key, known) in committed where !isGivenUp(key, in: known.epoch) {
            guard let topic = image.topics[key.topic],
                let partition = topic.anyPartition(key.partition)
            else { continue }
            let stored = position(of: key, partition, in: indexes)
            try hold(
                "ZD2", stored.end >= known.position.end && stored.start >= known.position.start,
                "\(topic.name)-\(key.partition) has committed \(known), and the store has \(stored)"
            )
        }
        return indexes
    }

    /// How far the tier, the spans and the open WAL bring a partition.
    private func position(
        of key: PartitionKey, _ partition: PartitionImage, in indexes: [Uuid: [Int64: WalIndex]]
    ) -> WalPosition {
        var position = WalPosition(
            start: partition.tier?.startOffset ?? .zero, end: partition.tier?.endOffset ?? .zero)
        var spans = partition.diskless?.spans ?? []
        if let wal = image.wals[partition.diskless?.wal ?? .zero] {
            spans.append(
                WalSpan(of: wal.id, epoch: partition.leaderEpoch, first: wal.floor, end: nil))
        }
        for span in spans {
            for number in image.objects(of: span) ?? span.first..<Int64.max {
                guard let index = indexes[span.wal]?[number] else { break }
                for entry in index.entries
                where (entry.topicID, entry.partition, entry.leaderEpoch) == (
                    key.topic, key.partition, span.epoch
                ) && entry.offsets.lowerBound <= position.end {
                    position = WalPosition(
                        start: max(position.start, entry.logStart),
                        end: max(position.end, entry.offsets.upperBound))
                }
            }
        }
        return position
    }
}
