package import ClusterCoordination
package import ClusterMetadata
package import ClusterReplication
package import Configuration
package import KafkaProtocol
import LogEngine
package import Syscalls
package import Telemetry

/// Keeps the state of share partitions in the partitions of `__share_group_state` that this broker leads (KIP-932).
package final class ShareCoordinator: Coordinator {
    private let settings: ShareConfiguration
    private let memory: MemoryLedger
    private let partitions: CoordinatedPartitions<ShareStatePartition> = .init(
        of: TopicName.shareGroupState)

    package init(settings: ShareConfiguration, memory: MemoryLedger) {
        self.settings = settings
        self.memory = memory
    }

    /// Performs a call in the partition of its key; the answer may be sent only once the goal is committed.
    package func perform(
        _ call: ShareStateCall, at index: Int32?, in image: MetadataImage, now: Timestamp
    ) -> (answer: ShareStateAnswer, goal: CommitGoal?) {
        guard let index, let partition = partitions[index] else {
            return (ShareStateAnswer(.notCoordinator), nil)
        }
        guard partitions.isCurrent(image, for: partition) else {
            return (ShareStateAnswer(.coordinatorLoadInProgress), nil)
        }
        var call = call
        // The leader must know whether the state was set before or after a loss.
        if call.kind == .initialize,
            let read = image.topics[call.key.topicID]?.anyPartition(call.key.partition),
            image.usesOwnRecords || read.uncleanEpoch != .none
        {
            if image.usesOwnRecords { call.state.lossCount = read.lossCount }
            call.leaderEpoch = read.leaderEpoch.rawValue
        }
        return partition.perform(call, in: image, now: now)
    }

    /// The summaries of some share partitions, committed or not.
    package typealias Summaries = [(SharePartitionKey, ShareStateAnswer)]

    /// The partitions of `__share_group_state` that are loaded here.
    package var served: [(index: Int32, epoch: LeaderEpoch, summaries: Summaries)] {
        partitions.all.compactMap { partition in
            guard let table = partition.state.withLock({ $0.obstacle == nil ? $0.table : nil })
            else { return nil }
            let summaries = table.entries.keys.map {
                ($0, table.decide(ShareStateCall(.summarize, $0), exists: true).0)
            }
            return (partition.replica.partition.partition.rawValue, partition.epoch, summaries)
        }
    }

    /// Forgets deleted topics and keeps the logs short; `image` gives the image in force.
    package func tidy(image: () -> MetadataImage, now: Instant, wallTime: Timestamp) {
        for partition in partitions.all(in: image()) {
            partition.forgetDeletedTopics(image: image, now: wallTime)
            partition.prune(now: now, wallTime: wallTime)
        }
    }

    package func close(partitionOf replica: Replica, in epoch: LeaderEpoch) {
        partitions.close(partitionOf: replica, in: epoch)
    }

    package func follow(_ image: MetadataImage, on node: Int32, _ replicas: Replicas) {
        partitions.follow(image, on: node, replicas) { [settings, memory] in
            ShareStatePartition(replica: $0, epoch: $1, settings: settings, memory: memory)
        }
    }

    package var mustLoad: Bool { partitions.mustLoad }

    package func load(now: Instant) -> [LoadResult] { partitions.load(now: now) }
}
