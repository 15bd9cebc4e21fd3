package import ClusterMetadata
package import ClusterReplication
package import KafkaProtocol
import LogEngine
import Scheduling
package import Syscalls

/// A partition of a coordinator's topic on the broker that leads it; its state is loaded from its log.
package protocol CoordinatedPartition: AnyObject, Sendable {
    var replica: Replica { get }

    /// The leader epoch in which this broker has taken the partition.
    var epoch: LeaderEpoch { get }

    /// Serves at once where the log holds nothing.
    ///
    /// - Returns: false where there is something to load.
    func serveIfEmpty() -> Bool

    /// Reads the log; then the partition serves.
    func load(now: Instant) throws(LoadFailure)

    /// Serves no more: the broker leads the partition no longer.
    func close()

    var isClosed: Bool { get }
}

extension CoordinatedPartition {
    /// The goal of an answer that rests on the partition's records before `offset`.
    package func goal(_ offset: Offset) -> CommitGoal {
        CommitGoal(offset, in: replica, epoch: epoch)
    }
}

/// The partitions of a coordinator's topic that this broker leads.
///
/// A partition is added and loaded when the broker becomes its leader, and dropped when the leadership ends.
///
/// That happens before the image is published, so a caller may still have an older one. It can lack topics that the last
/// leader has stored state for. Whoever compares the state with an image therefore gets the partition through
/// ``isCurrent(_:for:)`` or ``all(in:)``: an image with this leader's epoch has all that earlier leaders have seen.
///
/// The constraint to ``CoordinatedPartition`` is on the extension: on the class, it would make the runtime search all
/// conformances at the start.
package final class CoordinatedPartitions<Partition: AnyObject & Sendable>: Sendable {
    private let topic: String
    private let state = Lock(State())

    private struct State {
        var taken: [Int32: Taken] = [:]
        /// Those that are not loaded yet.
        var toLoad: [AwaitedLoad] = []
    }

    private struct Taken {
        let partition: Partition
        let epoch: LeaderEpoch
    }

    /// A partition that is to be loaded.
    private struct AwaitedLoad {
        let partition: Partition
        var attempts = 0
        /// The earliest time of the next attempt.
        var due: Instant = .distantPast
        /// Why it could not be loaded the last time.
        var failure: LoadFailure?
    }

    package init(of topic: String) {
        self.topic = topic
    }
}

extension CoordinatedPartitions where Partition: CoordinatedPartition {
    /// The partition of this number, if this broker leads it.
    package subscript(index: Int32) -> Partition? {
        state.withLock { $0.taken[index]?.partition }
    }

    /// All partitions that this broker leads, by ascending index.
    package var all: [Partition] {
        // Other targets give the generic type, so sorting the entries, or a key path, would not be specialized.
        let (keys, found) = state.withLock { ([Int32]($0.taken.keys), Array($0.taken.values)) }
        let order: [Int] = keys.indices.sorted { keys[$0] < keys[$1] }
        return order.map { found[$0].partition }
    }

    /// The partitions that this broker leads, without those for which `image` is too old.
    package func all(in image: MetadataImage) -> [Partition] {
        all.filter { isCurrent(image, for: $0) }
    }

    /// Whether an image has reached the leader epoch in which this broker has taken a partition.
    package func isCurrent(_ image: MetadataImage, for partition: Partition) -> Bool {
        let index: Int32 = partition.replica.partition.partition.rawValue
        guard let shown = image.topics[partition.replica.topicID]?.partition(index)?.leaderEpoch
        else { return false }
        return state.withLock { ($0.taken[index]?.epoch ?? shown) <= shown }
    }

    /// Adds the partitions that this broker leads in a new image, built by `taking`, and closes those it has lost.
    ///
    /// An empty partition serves at once, the others after their load. A new leader epoch forces a reload even if this
    /// broker led before, because another leader may have written in between.
    package func follow(
        _ image: MetadataImage, on node: Int32, _ replicas: Replicas,
        taking: @Sendable (Replica, LeaderEpoch) -> Partition
    ) {
        let led = image.topics[topic].map { Self.led(in: $0, by: node, replicas) } ?? [:]
        let (dropped, taken) = state.withLock { state in
            var dropped: [Partition] = []
            var taken: [Partition] = []
            for (index, known) in state.taken
            where led[index]?.replica !== known.partition.replica
                || led[index]?.epoch != known.epoch
            {
                state.taken[index] = nil
                state.toLoad.removeAll { $0.partition === known.partition }
                dropped.append(known.partition)
            }
            for (index, (replica, epoch)) in led where state.taken[index] == nil {
                let partition = taking(replica, epoch)
                state.taken[index] = Taken(partition: partition, epoch: epoch)
                taken.append(partition)
            }
            return (dropped, taken)
        }
        for partition in dropped { partition.close() }
        for partition in taken where partition.replica.awaitsReplay || !partition.serveIfEmpty() {
            state.withLock { $0.toLoad.append(AwaitedLoad(partition: partition)) }
        }
    }

    /// Closes the partition of a replica, if it was taken in that epoch; the image with the next epoch drops it.
    package func close(partitionOf replica: Replica, in epoch: LeaderEpoch) {
        let index: Int32 = replica.partition.partition.rawValue
        guard let taken = state.withLock({ $0.taken[index] }), taken.epoch == epoch,
            taken.partition.replica === replica
        else { return }
        taken.partition.close()
    }

    private static func led(
        in topic: TopicImage, by node: Int32, _ replicas: Replicas
    ) -> [Int32: (replica: Replica, epoch: LeaderEpoch)] {
        var led: [Int32: (replica: Replica, epoch: LeaderEpoch)] = [:]
        for (index, partition) in topic.partitions.enumerated() where partition.leader == node {
            guard let replica = replicas.replica(of: topic.id, Int32(index)) else { continue }
            led[Int32(index)] = (replica, partition.leaderEpoch)
        }
        return led
    }

    // MARK: Loading

    /// Whether a partition waits for its first load attempt.
    package var mustLoad: Bool {
        state.withLock { $0.toLoad }.contains {
            $0.attempts == 0 && !$0.partition.replica.awaitsReplay
        }
    }

    /// Loads the partitions that are due; until then, their clients are told that the coordinator is loading.
    ///
    /// A failed load is retried with a backoff from one second to one minute.
    ///
    /// - Returns: the partitions that have a new failure, or that have loaded after a failure.
    package func load(now: Instant) -> [LoadResult] {
        let due = state.withLock { state in
            let due = state.toLoad.filter { $0.due <= now }
            state.toLoad.removeAll { $0.due <= now }
            return due
        }
        return due.compactMap { load($0, now) }
    }

    private func load(_ awaited: AwaitedLoad, _ now: Instant) -> LoadResult? {
        guard !awaited.partition.replica.awaitsReplay else {
            if !awaited.partition.isClosed { state.withLock { $0.toLoad.append(awaited) } }
            return nil
        }
        var awaited = awaited
        let failed = awaited.failure
        do throws(LoadFailure) {
            try awaited.partition.load(now: now)
            awaited.failure = nil
        } catch {
            awaited.attempts += 1
            let waitMs = Backoff(firstMs: 1000, maxMs: 60_000).delayMs(
                afterFailures: awaited.attempts)
            awaited.due = now.advanced(byMilliseconds: waitMs)
            awaited.failure = error
            // A partition that was closed during the load needs no retry and no report.
            guard !awaited.partition.isClosed else { return nil }
            state.withLock { $0.toLoad.append(awaited) }
        }
        guard awaited.failure != failed else { return nil }
        return LoadResult(replica: awaited.partition.replica, failure: awaited.failure)
    }
}

/// A change in a partition's load failure, to be logged for the operator.
package struct LoadResult {
    package let replica: Replica
    /// Why the partition cannot be loaded, and so has no coordinator; nil if a retry has succeeded.
    package let failure: LoadFailure?
}
