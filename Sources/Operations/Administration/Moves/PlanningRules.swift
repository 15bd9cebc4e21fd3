import Bytes
import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// The limits that a command must respect when it plans partition reassignments.
///
/// A plan must not move a pinned topic, and must not fill a disk beyond the configured percentage. Plans are computed
/// in the client, so both limits are read from the cluster.
struct PlanningRules {
    let pinnedTopics: Set<Uuid>
    /// The controller spreads their leaders itself.
    let disklessTopics: Set<Uuid>
    /// How full a plan may make a disk; nil if the broker reports no limit, as with Apache Kafka or an older Strom.
    private let maxDiskPercent: Int64?

    /// Reads the rules from a response to DescribeNode; nil gives no pins and no disk limit.
    init(_ node: DescribeNodeResponse?) {
        pinnedTopics = Set(node?.pinnedTopics ?? [])
        disklessTopics = Set(node?.disklessTopics ?? [])
        maxDiskPercent = node.flatMap { $0.maxDiskPercent > 0 ? Int64($0.maxDiskPercent) : nil }
    }

    /// Returns how many bytes a plan may still add to each of a broker's log directories.
    ///
    /// Space is reserved for replicas that are still being copied: those in `behind` (out of sync) and future replicas
    /// (moving between directories) will grow to their partition's size in `sizes`. Replicas in `cancelled` will be
    /// deleted with their reassignment, so their bytes count as free. Without a configured limit, a plan may use 90% of
    /// the free space. Directories that are cordoned, or report an error or no size, are left out.
    func room(
        in directories: [LogDirectory], sizes: [PartitionName: Int64],
        behind: Set<PartitionName>, cancelled: Set<PartitionName>
    ) -> DiskRoom {
        DiskRoom(
            directories.compactMap { directory -> DiskRoom.Directory? in
                guard directory.error == .none, !directory.isCordoned,
                    let total = directory.totalBytes,
                    let available = directory.usableBytes
                else { return nil }
                var bytes =
                    maxDiskPercent.map {
                        DiskRoom.bytes(available: available, of: total, upToPercent: $0)
                    } ?? available / 10 * 9
                for replica in directory.replicas {
                    if cancelled.contains(replica.partition) {
                        bytes += replica.byteCount
                    } else if replica.isFuture || behind.contains(replica.partition) {
                        bytes -= DiskRoom.rest(
                            of: sizes[replica.partition, default: 0], copied: replica.byteCount)
                    }
                }
                return (bytes, directory.replicas.count)
            })
    }
}
