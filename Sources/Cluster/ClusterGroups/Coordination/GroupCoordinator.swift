package import ClusterCoordination
package import ClusterMetadata
package import ClusterReplication
package import KafkaProtocol
package import Syscalls
package import Telemetry

/// The groups that this broker coordinates: those of the partitions of `__consumer_offsets` that it leads.
package final class GroupCoordinator: Coordinator {
    package let settings: GroupConfiguration
    private let memory: MemoryLedger
    private let log: Log
    package let matches = TopicMatches()
    private let partitions = CoordinatedPartitions<OffsetsPartition>(of: TopicName.consumerOffsets)

    package init(settings: GroupConfiguration, memory: MemoryLedger, log: Log) {
        self.settings = settings
        self.memory = memory
        self.log = log
    }

    /// The partition of `__consumer_offsets` that a group belongs to: Java's hash of its id, as clients
    /// compute it (G-1).
    package static func partition(of groupID: String, count: Int32) -> Int32 {
        JavaHash.partition(of: groupID, count: count)
    }

    /// Where a group is coordinated, if that is here; it counts as loading while `image` is older than the leadership.
    package func partition(
        of groupID: String, in image: MetadataImage
    ) throws(GroupError) -> OffsetsPartition {
        guard let topic = image.topics[TopicName.consumerOffsets] else { throw .notCoordinator }
        let index = Self.partition(of: groupID, count: Int32(topic.allPartitions.count))
        guard let found = partitions[index] else { throw .notCoordinator }
        guard partitions.isCurrent(image, for: found) else { throw .loading }
        return found
    }

    /// A partition of `__consumer_offsets`, if its groups are coordinated here.
    package func partition(at index: Int32) -> OffsetsPartition? { partitions[index] }

    /// All partitions that are coordinated here.
    package var all: [OffsetsPartition] { partitions.all }

    /// The partitions that are coordinated here, and whose groups may be compared with `image`.
    package func all(in image: MetadataImage) -> [OffsetsPartition] { partitions.all(in: image) }

    /// When a group has something to do, unless something happens before.
    package var nextDeadline: Instant {
        all.reduce(.distantFuture) { min($0, $1.nextDeadline) }
    }

    package func close(partitionOf replica: Replica, in epoch: LeaderEpoch) {
        partitions.close(partitionOf: replica, in: epoch)
    }

    package func follow(_ image: MetadataImage, on node: Int32, _ replicas: Replicas) {
        let settings = settings
        let memory = memory
        let log = log
        partitions.follow(image, on: node, replicas) { replica, epoch in
            OffsetsPartition(
                replica: replica, epoch: epoch, topicsVersion: image.topicsVersion,
                settings: settings, memory: memory, log: log)
        }
    }

    package var mustLoad: Bool { partitions.mustLoad }

    package func load(now: Instant) -> [LoadResult] { partitions.load(now: now) }

    /// Forgets the offsets of topics that are gone.
    package func forget(topics: Set<String>, in image: MetadataImage, wallTime: Timestamp) {
        guard !topics.isEmpty else { return }
        for partition in all {
            partition.forget(topics: topics, wallTime: wallTime) { image.topics[$0]?.id }
        }
    }
}

extension OffsetsPartition: CoordinatedPartition {}
