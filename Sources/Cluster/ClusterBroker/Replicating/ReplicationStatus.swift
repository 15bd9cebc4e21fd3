import Bytes
import ClusterMetadata
import ClusterReplication
import Syscalls

/// How many partitions lack replicas or a leader.
package struct PartitionHealth: Sendable, Equatable {
    /// Partitions that this broker leads, with replicas that are not in sync.
    package internal(set) var underReplicated = 0
    /// Partitions that this broker leads, with fewer replicas in sync than `min.insync.replicas`.
    package internal(set) var underMinInSync = 0
    /// Partitions of the whole cluster without a leader.
    package internal(set) var offline = 0
}

/// How often the in-sync sets of the partitions that a broker leads have lost and gained members.
package struct InSyncChanges: Sendable {
    package private(set) var shrinks = 0
    package private(set) var expansions = 0

    mutating func count(
        _ topics: Set<Uuid>, from old: MetadataImage, to new: MetadataImage, on node: Int32
    ) {
        for id in topics {
            guard let old = old.topics[id]?.allPartitions, let new = new.topics[id]?.allPartitions
            else {
                continue
            }
            for index in new.changed(since: old)
            where index < old.count && new[index].leader == node {
                let before = old[index]
                let after = new[index]
                if !before.isr.allSatisfy(after.isr.contains) { shrinks += 1 }
                if !after.isr.allSatisfy(before.isr.contains) { expansions += 1 }
            }
        }
    }
}

/// What an operator should know about the replicas of this broker.
package final class ReplicationStatus: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// The changes since the broker started.
    package var inSyncChanges: InSyncChanges { core.publisher.inSyncChanges }

    /// The leaders that this broker fails to fetch from.
    package var silentLeaders: Set<Int32> { core.fetchers.silentLeaders }

    /// How many records each follower lacks of the partitions that this broker leads.
    package var followerLags: [Int32: Int] {
        let lags = core.replicas.inUse.flatMap { replica in
            replica.state.withLock { $0.inSync.lags(leaderEnd: $0.endOffset) }
        }
        return lags.reduce(into: [:]) { $0[$1.follower, default: 0] += $1.records }
    }

    /// The partitions that need an operator's attention, as the metadata has them.
    package var partitionHealth: PartitionHealth {
        let image = core.image
        let configurations = TopicConfigurations(image, on: core.nodeID, given: core.configuration)
        var health = PartitionHealth()
        for topic in image.topics.all {
            for partition in topic.allPartitions {
                guard partition.hasLeader else {
                    health.offline += 1
                    continue
                }
                guard partition.leader == core.nodeID,
                    partition.isr.count < partition.replicas.count
                else { continue }
                health.underReplicated += 1
                let least = image.minInsyncReplicas(
                    of: partition, configurations.unthrottled(topic))
                if partition.isr.count < least { health.underMinInSync += 1 }
            }
        }
        return health
    }
}
