package import ClusterMetadata
package import ClusterReplication
package import KafkaProtocol
package import Syscalls

/// Keeps state, such as groups or transactions, in the partitions of an internal topic that this broker leads.
///
/// ``CoordinatedPartitions`` does most of what is required here, and `CoordinatorLog.swift` reads a partition's log.
/// A new coordinator needs three entries elsewhere:
///
/// 1. A row in ``InternalTopic``, by which its topic is created and gets more replicas as the cluster grows.
/// 2. A property in `Coordinators`, by which it gets images and its APIs reach it.
/// 3. Its topic in the key types of `FindCoordinator`.
package protocol Coordinator: AnyObject, Sendable {
    /// Takes on the partitions that a new image has this broker lead, and drops those that it does not.
    ///
    /// The thread that publishes images calls it, so it must not wait.
    func follow(_ image: MetadataImage, on node: Int32, _ replicas: Replicas)

    /// Serves a partition no more, if the replica is one of its own: the epoch is over, although no image has said so.
    func close(partitionOf replica: Replica, in epoch: LeaderEpoch)

    /// Forgets what it keeps about topics that were deleted; by default nothing.
    ///
    /// `image` may have new topics of the same names.
    func forget(topics: Set<String>, in image: MetadataImage, wallTime: Timestamp)

    /// Whether there is something to load that was not tried yet.
    var mustLoad: Bool { get }

    /// Loads what was taken on.
    ///
    /// - Returns: the partitions that could not be loaded, or were loaded after a failure.
    func load(now: Instant) -> [LoadResult]

    /// When its periodic tasks must run next, if that is sooner than their usual round; by default never.
    var nextDeadline: Instant { get }
}

extension Coordinator {
    package func forget(topics: Set<String>, in image: MetadataImage, wallTime: Timestamp) {}

    package var nextDeadline: Instant { .distantFuture }
}
