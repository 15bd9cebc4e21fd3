package import Bytes
import ClusterMetadata

/// The broker epoch that a data directory had stored when its broker started.
package struct StoredEpoch: Sendable, Equatable {
    /// The directory's id, and those that it had before.
    package let ids: [Uuid]
    package let brokerEpoch: Int64

    package init(ids: [Uuid], brokerEpoch: Int64) {
        self.ids = ids
        self.brokerEpoch = brokerEpoch
    }

    /// What `strom storage renew` stores: older than any incarnation.
    package static let renewed: Int64 = -1
}

/// The data directories of a broker that were restored from a backup, and so may lack committed records.
///
/// Each directory stores the broker's epoch before the broker serves. One whose epoch is older than the broker's
/// ``UnfencedIncarnation`` must be an old copy. While its logs grow, the broker replaces the epoch with ever higher offsets, so
/// that a snapshot of a running node falls behind too.
struct BackupDirectories {
    private let ids: Set<Uuid>
    /// Whether the broker has no other directory.
    private let areAll: Bool

    /// Finds the restored directories of a broker that has just registered.
    ///
    /// A directory that was absent when the broker last served is exempt, because it acknowledged nothing in that time.
    init(of broker: Registration, in image: MetadataImage) {
        let service = image.lastUnfenced[broker.id]
        // This incarnation may have served already, and registers again.
        let hasServed = service != nil && service?.epoch == image.brokers[broker.id]?.epoch
        let backups = broker.storedEpochs.filter { stored in
            guard !hasServed else { return false }
            guard stored.brokerEpoch != StoredEpoch.renewed else { return true }
            guard let service else { return false }
            // The snapshots of a whole cluster are never of the same moment, and their restore counts its own loss.
            let offset: Int64 = broker.losses.isRestored ? -1 : service.storedOffset
            return stored.brokerEpoch < max(service.epoch, offset)
                && stored.ids.contains(where: service.directories.contains)
        }
        ids = Set(backups.flatMap(\.ids))
        areAll = !ids.isEmpty && broker.directories.allSatisfy(ids.contains)
    }

    /// Whether the broker's replica of a partition is in one of them.
    func hold(_ partition: PartitionImage, on broker: Int32) -> Bool {
        areAll || ids.contains(partition.directory(on: broker))
    }
}
