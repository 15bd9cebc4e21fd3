package import Bytes
package import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
package import Syscalls

/// What brokers report of their write-ahead logs, and what the controller has found in the object store.
extension Controller {
    /// Takes a broker's report; a broker repeats it until its images show the effect.
    ///
    /// A report about a closed WAL changes nothing, because its seal decides what the partitions have.
    package func alterWal(_ request: AlterWalRequest, now: Timestamp) throws(ClusterError) {
        let image: MetadataImage = try decide(now: now) { $0.image }.value
        guard let broker = image.brokers[request.brokerId], broker.epoch == request.brokerEpoch
        else {
            throw .staleBrokerEpoch
        }
        note(writer: broker.incarnation, isFailing: request.isFailing)
        _ = try decideInPieces(now: now) { $0.take(request) || $0.arrangeDiskless() }
    }

    /// Finds the missing leaders of diskless partitions, and spreads the others evenly.
    package func spreadDisklessLeaders(now: Timestamp) throws(ClusterError) {
        _ = try decideInPieces(now: now) { $0.arrangeDiskless(spreads: true) }
    }

    /// Closes a WAL, so that its partitions fail over.
    package func closeWal(_ id: Uuid, now: Timestamp) throws(ClusterError) {
        _ = try decideInPieces(now: now) { draft in
            draft.close(id)
            return draft.arrangeDiskless()
        }
    }

    /// Records where a closed WAL ends, unless it has a seal already (ZD3).
    package func sealWal(_ id: Uuid, at end: Int64, now: Timestamp) throws(ClusterError) {
        _ = try decide(now: now) { draft in
            guard var wal = draft.image.wals[id], !wal.isOpen, wal.seal == nil else { return }
            wal.seal = end
            draft.add(wal.record)
        }
    }

    /// Records that the store has the object by which nodes recognize it.
    package func recordWalHome(now: Timestamp) throws(ClusterError) {
        _ = try decide(now: now) { draft in
            guard !draft.image.hasWalHome else { return }
            draft.add(
                .config(ConfigRecord(.cluster, name: MetadataImage.walHomeKey, value: "stored")))
        }
    }
}

extension Draft {
    /// - Returns: whether changes remain for another batch.
    fileprivate mutating func take(_ report: AlterWalRequest) -> Bool {
        guard var wal = image.openWal(of: report.brokerId), wal.id == report.walId else {
            return false
        }
        if report.floor > wal.floor {
            wal.floor = report.floor
            add(wal.record)
        }
        for release in report.releases {
            guard room > 1 else { return true }
            let key = PartitionKey(topic: release.topicId, partition: release.partition)
            guard var partition = partition(key, in: release.leaderEpoch, of: wal) else { continue }
            partition.diskless = DisklessImage(
                wal: wal.id, successor: partition.diskless?.successor)
            change(key, to: partition)
        }
        for each in report.resignations
        where 0 <= each.firstObject && each.firstObject <= each.endObject {
            guard room > 1 else { return true }
            let key = PartitionKey(topic: each.topicId, partition: each.partition)
            guard partition(key, in: each.leaderEpoch, of: wal) != nil else { continue }
            let lost = DisklessImage.LostObject(
                each.lostObject, in: LeaderEpoch(rawValue: each.lostEpoch))
            endEpoch(
                of: key, with: each.firstObject..<each.endObject,
                lostObject: each.lostEpoch < 0 ? nil : lost)
        }
        if report.isFenced { close(wal.id) }
        return false
    }

    /// Returns the partition if the writer of this WAL leads it in this epoch.
    private func partition(_ key: PartitionKey, in epoch: Int32, of wal: WalImage)
        -> PartitionImage?
    {
        image.partition(key).flatMap {
            $0.leaderEpoch.rawValue == epoch && $0.diskless?.wal == wal.id ? $0 : nil
        }
    }
}
