import Bytes
package import ClusterMetadata
import ClusterRaft
package import ClusterReplication
package import Configuration
import KafkaProtocol
package import LogEngine
import Raft
package import Syscalls

/// What the data directories of a node that does not run say of it.
///
/// All records of the metadata log count, committed or not. Opening a log recovers it, so a caller that must change
/// nothing gives it scratch disks.
package struct StoredNode {
    package let image: MetadataImage
    let storage: NodeStorage
    let files: MetadataFiles
    let voters: VoterSet
    private let node: Int32
    private let replicas: Replicas
    private let reconciler: ReplicaReconciler
    private let environment: BrokerEnvironment
    private let deleted: Set<Uuid>

    /// Reads the metadata, and asks no other node.
    package init(
        _ environment: BrokerEnvironment, _ configuration: BrokerConfiguration, now: Timestamp
    ) throws(ClusterError) {
        self.environment = environment
        let resources = try BrokerResources(environment, configuration, now: now)
        node = configuration.nodeID
        storage = resources.storage
        replicas = resources.replicas
        reconciler = ReplicaReconciler(resources, given: configuration)
        files = try MetadataFiles.open(
            configuration, clusterID: environment.clusterID, storage.metadataStorage,
            replacesDamage: false,
            now: now)
        var replay = MetadataReplay(files, .none, clusterID: environment.clusterID)
        try replay.read(files.log)
        replay.commitAll()
        voters = replay.memberships.latest.voters
        image = replay.committed.image
        deleted = replay.deleted
    }

    /// Whether the metadata names other nodes.
    package var hasOthers: Bool {
        let nodes = voters.ids.map(\.rawValue) + image.brokers.keys + image.controllers.keys
        return nodes.contains { $0 != node }
    }

    /// The partitions of this node that may be in a data directory which it was not given.
    ///
    /// The metadata learns the directory of a replica a moment after its creation, and Kafka before 3.7 never tells
    /// it. Kafka makes a folder for each replica, Strom only for those with records.
    package var partitionsInOtherDirectories: [TopicPartition] {
        let given = environment.partitionDirectories
        let ids = Set(given.flatMap { [$0.id] + $0.formerIDs })
        let folders = Set(given.flatMap { (try? $0.disk.list("")) ?? [] }.map(\.name))
        let registered = image.brokers[node]?.directories ?? []
        let mayLackOne = environment.isOfKafka || !ids.isSuperset(of: registered)
        var missing: [TopicPartition] = []
        for topic in image.topics.all {
            for (index, partition) in topic.allPartitions.enumerated()
            where partition.replicas.contains(node) {
                let id = partition.directory(on: node)
                let name = TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: Int32(index)))
                guard !ids.contains(id), id != .lostDirectory,
                    mayLackOne || !id.isReservedForDirectories,
                    !folders.contains("\(name)")
                else { continue }
                missing.append(name)
            }
        }
        return missing.sorted()
    }

    /// Opens the logs of the node's replicas, as a start does.
    package func openReplicas() throws(ClusterError) -> [Replica] {
        try reconciler.sortOut(against: image, deleted: deleted)
        reconciler.openAll(of: image, threads: 1)
        return replicas.all
    }

    /// The logs that ``openReplicas()`` has found to lack committed records, or to be in doubt.
    package var incompleteLogs: [TopicPartition] { storage.losses.incomplete }
}
