import Bytes
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

/// The replicas for which the controller knows no data directory, or a wrong one (KIP-858).
struct DirectoryAssignments {
    private var waiting: [PartitionKey: Uuid] = [:]
    var isUnderWay = false
    /// The offset of the image that the replicas follow; they get it before it is published.
    var imageOffset = Offset.none

    var isEmpty: Bool { waiting.isEmpty }

    /// Whether an assignment of the replica waits.
    func contains(_ key: PartitionKey) -> Bool { waiting[key] != nil }

    /// Notes in which directory a replica is.
    mutating func note(_ directory: Uuid, of key: PartitionKey) { waiting[key] = directory }

    /// Drops the assignments that `image` already has, unless the replicas have seen a newer image.
    mutating func drop(knownBy image: MetadataImage, on node: Int32) {
        guard image.offset >= imageOffset else { return }
        waiting = waiting.filter { key, directory in
            guard let partition = image.topics[key.topic]?.anyPartition(key.partition),
                partition.replicas.contains(node)
            else { return false }
            return partition.directory(on: node) != directory
        }
    }

    /// The next request to the controller; nil if there is nothing to tell.
    func request(by node: Int32, epoch: Int64) -> AssignReplicasToDirsRequest? {
        guard !waiting.isEmpty else { return nil }
        typealias Directories = AssignReplicasToDirsRequest.Directories
        let some = waiting.sorted {
            ($0.key.topic, $0.key.partition) < ($1.key.topic, $1.key.partition)
        }
        .prefix(Self.maxInRequest)
        var request: AssignReplicasToDirsRequest = .init(brokerId: node, brokerEpoch: epoch)
        request.directories = Set(some.map(\.value)).sorted().map { id in
            var directory: Directories = .init(id: id)
            for (key, _) in some.filter({ $0.value == id }) {
                if directory.topics.last?.topicId != key.topic {
                    directory.topics.append(Directories.Topics(topicId: key.topic))
                }
                let partition: Directories.Topics.Partitions = .init(partitionIndex: key.partition)
                directory.topics[directory.topics.count - 1].partitions.append(partition)
            }
            return directory
        }
        return request
    }

    /// The limit that Kafka's brokers have for one request.
    private static let maxInRequest = 2250
}
