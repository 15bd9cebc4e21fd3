import ClusterMetadata
import Syscalls

/// A second look at whether every partition is fetched. Only a bug can leave one out, but producers would then wait
/// for this broker without any error.
extension ReplicaFetcher {
    /// What the last audit has found.
    struct Audit {
        /// The number of the last request at that time.
        var request: Int = 0
        var time: Instant?
        var suspects: Set<PartitionKey> = []
    }

    /// Fetches the partitions again that this audit and the one before have found neglected.
    ///
    /// One finding proves nothing, because another thread may be about to fetch the partition.
    ///
    /// - Returns: their replicas.
    func resumeNeglected() -> [Replica] {
        guard context.addresses(of: leader) != nil else { return [] }
        let now: Instant = context.clock()
        let idle: [PartitionKey: Followed] = state.withLock { state in
            defer {
                state.audit.request = state.lastRequest
                state.audit.time = now
            }
            return state.idlePartitions(at: now)
        }
        let suspects: Set<PartitionKey> = Set(
            idle.filter { $1.replica.fetchPosition(in: $1.epoch) != nil }.keys)
        let neglected: Set<PartitionKey> = state.withLock { state in
            defer { state.audit.suspects = suspects }
            return suspects.intersection(state.audit.suspects)
        }
        return neglected.sorted().compactMap { key in
            guard let followed = idle[key] else { return nil }
            resume(key, in: followed.epoch)
            return followed.replica
        }
    }
}

extension ReplicaFetcher.State {
    /// The partitions that are not fetched, and that wait neither for a disk nor for the end of a pause.
    fileprivate func idlePartitions(at now: Instant) -> [PartitionKey: ReplicaFetcher.Followed] {
        let standsStill: Bool =
            lastRequest == audit.request && request == nil && !isReading && !awaitsDisk
            && pausedUntil ?? now <= now
        return Dictionary(uniqueKeysWithValues: partitions.entries).filter { key, _ in
            guard session.position(of: key) == nil else { return standsStill }
            // A pause that has ended since the last audit may only wait for its timer.
            if let end = paused[key], audit.time.map({ end > $0 }) ?? true { return false }
            return unstored[key] == nil && !session.withheld.contains(key)
        }
    }
}
