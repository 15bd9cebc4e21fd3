import ClusterRaft
import ObjectStorage
import Tiering

/// What `strom tier verify` finds of the metadata that a cluster without volumes keeps in the store.
struct MetadataState {
    private(set) var isInStore: Bool = true
    /// Why it cannot be replayed.
    private(set) var problem: String?

    init(of cluster: StoredCluster, in store: any ObjectStore) throws(ObjectStoreError) {
        let id: String = cluster.name.split(separator: ".").dropLast().joined(separator: ".")
        let archive: MetadataArchive = MetadataArchive(of: id, in: store)
        // A running controller may delete objects between the list and their reads, so a failure counts only twice.
        if (try? archive.load()) != nil { return }
        do throws(ObjectStoreError) {
            isInStore = try archive.load() != nil
        } catch {
            guard error.isLoss else { throw error }
            problem = "the metadata in \(archive.path) cannot be read: \(error.reason)"
        }
    }
}
