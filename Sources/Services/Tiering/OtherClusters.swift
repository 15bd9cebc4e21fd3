import Bytes
import ClusterMetadata
import KafkaProtocol
import LogTier
import ObjectStorage
import Syscalls

/// The other clusters in the object store, as one pass of the sweep finds them.
///
/// A restored cluster reads the objects of the old one, and keeps the ids of its topics. Several clusters can therefore
/// need one object: the old one, its heirs, and their heirs. Calls wait for the object store.
final class OtherClusters {
    private let name: String
    private let inherited: [String]
    private let store: any ObjectStore
    private let now: Timestamp
    private var listed: [(name: String, modified: Timestamp)]?
    /// Whether a cluster has objects of a topic, by the beginning of their keys.
    private var folders: [String: Bool] = [:]
    private var images: [String: MetadataImage?] = [:]
    /// The clusters for whose sake objects have stayed.
    private(set) var users: Set<String> = []

    /// The operator has said of the `inherited` clusters that they are gone for good.
    init(beside name: String, inherited: [String], in store: any ObjectStore, now: Timestamp) {
        self.name = name
        self.inherited = inherited
        self.store = store
        self.now = now
    }

    /// Returns when a cluster last wrote to its metadata backup; nil if that is more than a day ago.
    ///
    /// A running cluster writes to it every hour.
    func lastActivity(of cluster: String) throws(ObjectStoreError) -> Timestamp? {
        let last = try clusters().first { $0.name == cluster }?.modified
        return last.flatMap { $0.rawValue >= now.rawValue - OrphanSweep.graceMs ? $0 : nil }
    }

    /// Whether a cluster has a topic with the id of one in `own`.
    func sharesTopic(_ cluster: String, with own: MetadataImage) throws(ObjectStoreError) -> Bool {
        try image(of: cluster)?.topics.all.contains { own.topics[$0.id] != nil } ?? false
    }

    /// Returns the keys in a folder that other clusters need.
    ///
    /// Running clusters are always considered. For inherited objects, so are silent clusters that are not inherited
    /// themselves, because they may be started or restored again.
    func references(to keys: [String], in folder: TierFolder) throws(ObjectStoreError) -> [String] {
        var found: [String] = []
        for (other, _) in try clusters() where other != name && other != folder.cluster {
            let mayReturn = folder.cluster != name && !inherited.contains(other)
            guard try lastActivity(of: other) != nil || mayReturn,
                try hasObjects(of: folder.topicID, other)
            else { continue }
            let own = TierFolder(
                cluster: other, topicID: folder.topicID, partition: folder.partition)
            let needed = try references(to: keys, from: own)
            if !needed.isEmpty { users.insert(other) }
            found += needed
        }
        return found
    }

    /// A cluster gains no references to the objects of another one, so it does no harm that its metadata backup lags.
    private func references(
        to keys: [String], from folder: TierFolder
    ) throws(ObjectStoreError) -> [String] {
        guard let image = try image(of: folder.cluster) else { return keys }
        guard
            let pointer = image.topics[folder.topicID]?.anyPartition(folder.partition.rawValue)?
                .tier
        else { return [] }
        return TierObjects(in: folder, of: store).references(to: keys, from: pointer)
    }

    private func clusters() throws(ObjectStoreError) -> [(name: String, modified: Timestamp)] {
        if let listed { return listed }
        let clusters = try MetadataBackup.clusters(in: store, countingMarks: true)
        listed = clusters
        return clusters
    }

    /// Whether a cluster has any object of a topic.
    ///
    /// This check avoids reading the catalogs of unrelated clusters, which may be encrypted with other keys.
    private func hasObjects(of topic: Uuid, _ cluster: String) throws(ObjectStoreError) -> Bool {
        let prefix = "\(cluster)/\(topic)/"
        if let known = folders[prefix] { return known }
        let isThere = try !store.list(prefix, after: nil).isEmpty
        folders[prefix] = isThere
        return isThere
    }

    /// Returns the metadata in the metadata backup of any cluster.
    func image(of cluster: String) throws(ObjectStoreError) -> MetadataImage? {
        if let known = images[cluster] { return known }
        let image = try MetadataBackup(of: cluster, in: store)
            .read(MetadataPage.name) { MetadataPage.image(in: $0, of: cluster) }.contents.first
        images[cluster] = .some(image)
        return image
    }
}
