import ClusterReplication
import KafkaProtocol
package import LogEngine
import LogTier
package import ObjectStorage
import Syscalls

/// What the metrics tell of a broker's work with the object store.
package struct TierReport: Sendable {
    /// A tiered partition that the broker leads.
    package struct Partition: Sendable {
        package let name: TopicPartition
        /// The size of its segments in the object store.
        package let storedBytes: Int64
        /// The size of its closed segments that are not there yet.
        package let lagBytes: Int64
    }

    package let traffic: StoreTraffic
    package let cache: (hits: Int, misses: Int)
    package let partitions: [Partition]
}

extension LocalBroker {
    /// Nil without an object store.
    package var tierReport: TierReport? {
        guard let tier = reconciler.tier?.tier else { return nil }
        let partitions = replicas.inUse.compactMap { replica in
            replica.state.withLock { state -> TierReport.Partition? in
                guard state.isLeading, state.isTiered, let log = state.log else { return nil }
                let pointer = state.tier?.pointer
                return TierReport.Partition(
                    name: replica.partition, storedBytes: pointer?.byteCount ?? 0,
                    lagBytes: log.closedByteCount(after: pointer?.endOffset ?? .zero))
            }
        }
        return TierReport(traffic: tier.store.traffic, cache: tier.cacheUse, partitions: partitions)
    }
}
