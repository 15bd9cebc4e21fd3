import Bytes
package import ClusterMetadata
package import ClusterPeers
package import Configuration
import KafkaProtocol
import LogEngine
package import Syscalls

/// Copies the partitions that other brokers lead to this one.
///
/// There are `num.replica.fetchers` connections to each leader, and each has its share of the partitions. The
/// publisher of images calls it, one call at a time.
package final class ReplicaFetchers: Sendable {
    package let context: FetcherContext
    private let listener: String?
    private let state = Lock(State())

    private struct State {
        var fetchers: [FetcherID: ReplicaFetcher] = [:]
        /// Which fetcher has a partition, in which epoch, and for which replica.
        var assignments:
            [PartitionKey: (fetcherID: FetcherID, epoch: LeaderEpoch, replica: Replica)] = [:]
        /// Those that have got partitions since the last ``begin()``.
        var changed: Set<FetcherID> = []
    }

    private struct FetcherID: Hashable {
        let leader: Int32
        let number: Int
    }

    package init(
        _ configuration: BrokerConfiguration, network: PeerNetworkFactory,
        clock: @escaping @Sendable () -> Instant, faults: ReplicaFaultLog
    ) {
        listener = configuration.interBrokerListenerName
        let target = Lock(Target())
        let peers = network("strom-replica-\(configuration.nodeID)") {
            target.withLock { $0.fetchers }?.timeIsUp()
        }
        context = FetcherContext(
            node: configuration.nodeID, configuration.replication, network: peers, clock: clock,
            faults: faults)
        target.withLock { $0.fetchers = self }
    }

    /// Whom the timer calls.
    private struct Target {
        weak var fetchers: ReplicaFetchers?
    }

    // MARK: Images

    /// Takes over who is where, before the partitions of the image.
    package func follow(_ image: MetadataImage) { context.follow(image, listener: listener) }

    /// Copies a partition from its leader, as the image says; from nobody if this broker leads.
    package func follow(_ replica: Replica, _ image: PartitionImage) {
        let key = PartitionKey(replica)
        let follows = image.hasLeader && image.leader != context.node
        let known = state.withLock { $0.assignments[key] }
        guard follows else { return forget(key) }
        let fetcherID = FetcherID(leader: image.leader, number: key.share(of: context.fetcherCount))
        if let known, known.replica === replica, known.epoch == image.leaderEpoch,
            known.fetcherID == fetcherID
        {
            return
        }
        forget(key)
        let fetcher = state.withLock { state in
            state.assignments[key] = (fetcherID, image.leaderEpoch, replica)
            state.changed.insert(fetcherID)
            if let fetcher = state.fetchers[fetcherID] { return fetcher }
            let new = ReplicaFetcher(leader: fetcherID.leader, number: fetcherID.number, context)
            state.fetchers[fetcherID] = new
            return new
        }
        fetcher.add(replica, as: key, in: image.leaderEpoch)
    }

    /// Copies a partition no more.
    package func forget(_ key: PartitionKey) {
        let (fetcherID, fetcher) = state.withLock { state in
            let fetcherID = state.assignments.removeValue(forKey: key)?.fetcherID
            return (fetcherID, fetcherID.flatMap { state.fetchers[$0] })
        }
        guard let fetcherID, let fetcher, !fetcher.remove(key) else { return }
        fetcher.stop()
        state.withLock { state in
            state.fetchers[fetcherID] = nil
            state.changed.remove(fetcherID)
        }
    }

    /// Copies a partition again whose log was out of service; any thread may call it.
    package func resume(_ key: PartitionKey) {
        let (epoch, fetcher) = state.withLock { state in
            let known = state.assignments[key]
            return (known?.epoch, known.flatMap { state.fetchers[$0.fetcherID] })
        }
        if let epoch { fetcher?.resume(key, in: epoch) }
    }

    /// Leaves a replica whose log is out of service out of its session, whose requests would count as its fetches.
    package func leaveOut(_ replica: Replica) {
        let key = PartitionKey(replica)
        let fetcher = state.withLock { state in
            state.assignments[key].flatMap { state.fetchers[$0.fetcherID] }
        }
        fetcher?.state.withLock { state in
            if state.partitions[key]?.replica === replica { state.session.set(nil, for: key) }
        }
        // Its log may have been opened again meanwhile.
        if replica.status.isOnline { resume(key) }
    }

    /// Fetches what was added since the last call.
    package func begin() {
        let changed = state.withLock { state in
            defer { state.changed = [] }
            return state.changed.compactMap { state.fetchers[$0] }
        }
        for fetcher in changed { fetcher.interrupt() }
    }

    /// Leaves out the partitions whose disks cannot store records, and no others; any thread may call it.
    package func withhold(_ keys: Set<PartitionKey>) {
        for fetcher in fetchers { fetcher.withhold(keys) }
    }

    /// Copies the partitions again that were left out without a reason at this call and the one before.
    ///
    /// - Returns: their replicas.
    package func resumeNeglected() -> [Replica] { fetchers.flatMap { $0.resumeNeglected() } }

    /// The brokers from which this one copies partitions; any thread may ask.
    package var leaders: Set<Int32> { state.withLock { Set($0.fetchers.keys.lazy.map(\.leader)) } }

    /// The leaders for which the last fetch has failed as a whole; any thread may ask.
    package var silentLeaders: Set<Int32> {
        let failing = fetchers.filter { fetcher in fetcher.state.withLock { $0.failures > 0 } }
        return Set(failing.map { $0.leader })
    }

    /// Counts the time since the last call, and returns the leaders that have answered no fetch for some seconds.
    package func overdueLeaders(afterMs elapsedMs: Int64) -> Set<Int32> {
        Set(fetchers.filter { $0.isOverdue(afterMs: elapsedMs) }.map(\.leader))
    }

    private var fetchers: [ReplicaFetcher] {
        state.withLock { Array($0.fetchers.values) }
            .sorted { ($0.leader, $0.number) < ($1.leader, $1.number) }
    }

    package func stop() {
        let all = state.withLock { state in
            defer { state.fetchers = [:] }
            return Array(state.fetchers.values)
        }
        for fetcher in all { fetcher.stop() }
        context.network.stop()
    }

    // MARK: Time

    private func timeIsUp() {
        let all = state.withLock { Array($0.fetchers.values) }
        for fetcher in all { fetcher.proceed() }
        context.network.wake(at: all.compactMap(\.deadline).min())
    }
}

extension PartitionKey {
    package init(_ replica: Replica) {
        self.init(topic: replica.topicID, partition: replica.partition.partition.rawValue)
    }

    /// Which of so many fetchers has the partition: partitions of a topic take turns.
    package func share(of count: Int) -> Int {
        Int((topic.low &+ UInt64(partition)) % UInt64(count))
    }
}
