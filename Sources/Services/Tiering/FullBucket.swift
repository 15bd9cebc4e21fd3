package import ClusterMetadata
import LogTier
package import ObjectStorage
package import Syscalls

/// Makes room for the start of a voter that keeps its metadata in a full bucket, where it can store no claim.
package enum FullBucket {
    /// The clocks of a store's servers may differ by so much.
    private static let maxSkewMs: Int64 = 60_000

    /// Deletes the objects of write-ahead logs that no leader of `image` needs; the caller waits for the store.
    ///
    /// Later WALs would look like forgotten ones. So it spares what was uploaded after the image was, at `time`, and
    /// deletes nothing if the store has the mark of a history that the image lacks (``HistoryCheck``).
    package static func makeRoom(
        for image: MetadataImage, storedAt time: Timestamp, in store: any ObjectStore
    ) throws(ObjectStoreError) {
        let history: TierHistory = TierHistory(image)
        guard let name = image.tierName, history.leader == nil,
            try MetadataBackup(of: name, in: store).versions(of: MetadataBackup.marks).allSatisfy(
                history.has)
        else { return }
        let (folder, needed) = (WalFolder(of: name), image.firstNeededObjects)
        var sweep: OrphanSweep = OrphanSweep(store, prefix: folder.path)
        _ = try sweep.pass(at: time) { _ in
            maxSkewMs
        } references: { keys in
            Set(keys.filter { folder.object(at: $0).map { $1 >= needed[$0] ?? .max } ?? true })
        }
    }
}
