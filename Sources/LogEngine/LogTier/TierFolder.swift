package import Bytes
package import KafkaProtocol
import LogEngine

/// Where the objects of a partition are: the keys of the object store.
package struct TierFolder: Hashable, Sendable {
    /// The name of the cluster in the object store.
    package let cluster: String
    package let topicID: Uuid
    package let partition: PartitionIndex

    package init(cluster: String, topicID: Uuid, partition: PartitionIndex) {
        self.cluster = cluster
        self.topicID = topicID
        self.partition = partition
    }

    /// What all keys of the partition begin with.
    package var path: String { path(in: cluster) }

    /// What the keys of its manifests begin with.
    var manifestPrefix: String { "\(path)manifest-" }

    /// What the keys of the same partition begin with in any cluster.
    package func path(in cluster: String) -> String { "\(cluster)/\(topicID)/\(partition)/" }

    /// The key of a segment.
    package func key(of segment: TieredSegment) -> String {
        let offset = SegmentName.name(of: segment.baseOffset, .log).prefix { $0 != "." }
        return "\(path(in: segment.origin ?? cluster))\(offset)-\(segment.id).segment"
    }

    /// The key of a manifest's page.
    package func key(of page: ManifestPage) -> String {
        key(ofPage: page.id, in: page.origin ?? cluster)
    }

    func key(ofPage id: Uuid, in cluster: String) -> String { "\(path(in: cluster))page-\(id)" }

    /// The key of a manifest.
    package func key(ofManifest id: Uuid) -> String { "\(manifestPrefix)\(id)" }
}
