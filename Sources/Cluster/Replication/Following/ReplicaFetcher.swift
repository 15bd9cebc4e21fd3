import Bytes
import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Copies partitions from their leader, over a connection of its own.
///
/// It takes turns: it fetches, appends what has come, waits until that is on the disk, and fetches again. The next
/// fetch therefore tells the leader what this broker has stored.
///
/// `ReplicaFetcher+Answers` reads the responses.
final class ReplicaFetcher: Sendable {
    let leader: Int32
    /// Tells the connections to the same leader apart.
    let number: Int
    let context: FetcherContext
    let state = Lock(State())

    struct State {
        var partitions: [PartitionKey: Followed] = [:]
        var session = FetcherSession()
        /// This broker's incarnation for which the leader has heard of the partitions.
        var brokerEpoch: Int64 = -1
        /// The request that waits for its response.
        var request: Int?
        var lastRequest = 0
        /// The partitions whose records are not on the disk yet, and the offsets that have to be.
        var unstored: [PartitionKey: Offset] = [:]
        /// When to look at them again: a log that fails tells nobody.
        var checksStoredAt: Instant?
        /// Partitions that are not fetched before these times.
        var paused: [PartitionKey: Instant] = [:]
        /// Partitions for whose start the leader is being asked.
        var askedStarts: Set<PartitionKey> = []
        /// A response is being read.
        var isReading = false
        var failures = 0
        var partitionFailures = FetchFailures()
        /// After a failure nothing is fetched before.
        var pausedUntil: Instant?
        var isStopped = false
    }

    /// A partition that is copied.
    struct Followed {
        let replica: Replica
        let epoch: LeaderEpoch
        /// When the epoch came to this broker.
        let since: Instant
        /// The last request before that; its response is for another epoch or another replica.
        let afterRequest: Int
    }

    init(leader: Int32, number: Int, _ context: FetcherContext) {
        self.leader = leader
        self.number = number
        self.context = context
    }

    // MARK: Partitions

    /// Copies a partition from now on.
    ///
    /// ``interrupt()`` follows, once for all partitions of an image.
    func add(_ replica: Replica, as key: PartitionKey, in epoch: LeaderEpoch) {
        replica.tellAdvances(to: self)
        let now = context.clock()
        state.withLock { state in
            state.partitions[key] = Followed(
                replica: replica, epoch: epoch, since: now, afterRequest: state.lastRequest)
            state.unstored[key] = nil
            state.paused[key] = nil
            state.session.set(nil, for: key)
        }
        // A leader until now may have records that are not on its disk yet: it is fetched when they are.
        if let end = replica.fetchPosition(in: epoch)?.offset { store([(key, replica, end)]) }
    }

    /// Copies a partition no more.
    ///
    /// - Returns: whether there are others.
    func remove(_ key: PartitionKey) -> Bool {
        let hasOthers = state.withLock { state in
            state.partitions[key] = nil
            state.partitionFailures.forget(key)
            state.unstored[key] = nil
            state.paused[key] = nil
            state.session.set(nil, for: key)
            return !state.partitions.isEmpty
        }
        // The others may have waited for its records only.
        if hasOthers { proceed() }
        return hasOthers
    }

    /// Fetches at once, although a request may wait at the leader for records of other partitions.
    func interrupt() {
        state.withLock { state in
            state.pausedUntil = nil
            state.failures = 0
            guard state.request != nil else { return }
            state.request = nil
            state.session.reset()
        }
        proceed()
    }

    /// Neither fetches these partitions nor waits for their disk, until a later call does not name them.
    func withhold(_ keys: Set<PartitionKey>) {
        let (isNew, isChanged) = state.withLock { state in
            (keys != state.session.withheld, state.session.withhold(keys))
        }
        if isChanged { interrupt() } else if isNew { proceed() }
    }

    func stop() {
        state.withLock { state in
            state.isStopped = true
            state.request = nil
            state.partitions = [:]
        }
    }

    // MARK: Turns

    /// Sends the next request, if it is time for it.
    func proceed() {
        let now = context.clock()
        checkStored(at: now)
        resumePaused(at: now)
        guard let address = context.address(of: leader) else { return }
        let brokerEpoch = context.brokerEpoch
        let next = state.withLock { state -> (FetchRequest, Int)? in
            guard state.mayFetch else { return nil }
            if state.brokerEpoch != brokerEpoch {
                // What the leader heard before the registration does not count.
                state.brokerEpoch = brokerEpoch
                state.session.reset()
            }
            state.lastRequest += 1
            state.request = state.lastRequest
            let request = state.session.request(
                by: context.node, brokerEpoch: brokerEpoch, context.settings)
            return (request, state.lastRequest)
        }
        guard let (request, id) = next else { return }
        context.network.send(
            request, over: ConnectionKey(to: .node(leader), for: .replication(number)),
            to: [address],
            timeoutMs: Int64(context.settings.fetchWaitMs)
                + context.settings.socketTimeoutMs,
            minimumVersion: 15
        ) { [weak self] result in
            self?.take(result, of: id)
        }
    }

    /// Waits no longer for records whose log has failed.
    private func checkStored(at now: Instant) {
        let unstored = state.withLock { state -> [(PartitionKey, Offset, Replica)] in
            guard let due = state.checksStoredAt, due <= now else { return [] }
            state.checksStoredAt =
                state.unstored.isEmpty ? nil : now.advanced(byMilliseconds: Self.storedCheckMs)
            return state.unstored.compactMap { key, end in
                state.partitions[key].map { (key, end, $0.replica) }
            }
        }
        let stored = unstored.filter { _, end, replica in replica.hasStored(end) }
        state.withLock { state in
            for (key, end, _) in stored where state.unstored[key] == end {
                state.unstored[key] = nil
            }
        }
    }

    static let storedCheckMs: Int64 = 1000

    /// Ends the pauses that are over.
    private func resumePaused(at now: Instant) {
        let due = state.withLock { state in
            if let end = state.pausedUntil, end <= now { state.pausedUntil = nil }
            guard !state.paused.isEmpty else { return [(PartitionKey, Followed)]() }
            return state.paused.filter { $0.value <= now }.keys.compactMap { key in
                state.partitions[key].map { (key, $0) }
            }
        }
        // What was written before a pause may not be on the disk yet.
        var written: [(PartitionKey, Replica, Offset)] = []
        for (key, followed) in due {
            let position = followed.replica.fetchPosition(in: followed.epoch)
            let isCopied = state.withLock { state in
                guard state.partitions[key]?.epoch == followed.epoch else { return false }
                state.paused[key] = nil
                return true
            }
            if isCopied, let position { written.append((key, followed.replica, position.offset)) }
        }
        store(written)
    }

    /// When a pause ends; nil if there is none.
    var deadline: Instant? {
        state.withLock { state in
            (state.paused.values + [state.pausedUntil, state.checksStoredAt].compactMap { $0 })
                .min()
        }
    }

    /// Fetches a partition no more until `end`.
    func pause(_ key: PartitionKey, in epoch: LeaderEpoch, until end: Instant) {
        state.withLock { state in
            guard state.partitions[key]?.epoch == epoch else { return }
            state.paused[key] = end
            state.session.set(nil, for: key)
        }
        context.network.wake(at: end)
    }
}

extension ReplicaFetcher.State {
    fileprivate var awaitsDisk: Bool { unstored.keys.contains { !session.withheld.contains($0) } }

    fileprivate var mayFetch: Bool {
        !isStopped && request == nil && !isReading && !awaitsDisk && !session.isEmpty
            && pausedUntil == nil
    }
}

extension ReplicaFetcher: ReplicaObserver {
    /// A sync of a partition has ended: when all have, the next turn begins.
    func replicaAdvanced(_ replica: Replica) {
        let key = PartitionKey(replica)
        guard let end = state.withLock({ $0.unstored[key] }), replica.hasStored(end) else { return }
        stored(key, before: end)
    }

    /// Notes that all records of a partition before `end` are stored.
    func stored(_ key: PartitionKey, before end: Offset) {
        let followed = state.withLock { $0.partitions[key] }
        let position = followed.flatMap { $0.replica.fetchPosition(in: $0.epoch) }
        let isLast = state.withLock { state in
            guard state.unstored[key] == end else { return false }
            state.unstored[key] = nil
            if state.paused[key] == nil { state.session.set(position, for: key) }
            return !state.awaitsDisk
        }
        if isLast { proceed() }
    }
}
