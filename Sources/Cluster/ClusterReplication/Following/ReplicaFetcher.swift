import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Copies partitions from one leader, over a connection of its own.
///
/// It works in rounds: it fetches, appends the records, waits until they are on the disk, and fetches again. The offset
/// of the next fetch therefore tells the leader what this broker has stored.
///
/// A partition whose log works is always in the session, in `unstored` or in `paused`. It moves from `paused` to
/// `unstored`, and from there to the session, each time under one lock, so that it is never in none of them.
///
/// `ReplicaFetcher+Answers` reads the responses, and `ReplicaFetcher+Audit` finds partitions that were left out.
final class ReplicaFetcher: Sendable {
    let leader: Int32
    /// Tells the connections to the same leader apart.
    let number: Int
    let context: FetcherContext
    let state = Lock(State())

    struct State {
        var partitions: PartitionTable<Followed> = PartitionTable()
        var session = FetcherSession()
        /// This broker's incarnation for which the leader has heard of the partitions.
        var brokerEpoch: Int64 = -1
        /// The request that waits for its response.
        var request: Int?
        var lastRequest = 0
        var unstored: UnstoredEnds = UnstoredEnds()
        /// When to check these partitions again, because a log that fails sends no notification.
        var checksStoredAt: Instant?
        /// Partitions that are not fetched before these times.
        var paused: [PartitionKey: Instant] = [:]
        /// Partitions for whose start the leader is being asked.
        var askedStarts: Set<PartitionKey> = []
        /// A response is being read.
        var isReading = false
        /// Storage for the partitions that get records from a response; it is empty between responses.
        var spareAppended: [Appended] = []
        var failures = 0
        /// For how long its requests have had no answer, as ``isOverdue(afterMs:)`` has counted it.
        var unansweredMs: Int64 = 0
        var partitionFailures = FetchFailures()
        /// After a failure nothing is fetched before.
        var pausedUntil: Instant?
        var isStopped = false
        var audit: Audit = Audit()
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

    /// A partition that has got records, and where its log ends.
    typealias Appended = (PartitionKey, Followed, Offset)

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
        replica.reportAdvances(to: self)
        let now = context.clock()
        let followed: Followed = state.withLock { state in
            let followed: Followed = Followed(
                replica: replica, epoch: epoch, since: now, afterRequest: state.lastRequest)
            state.partitions[key] = followed
            state.unstored[key] = nil
            state.paused[key] = nil
            state.session.set(nil, for: key)
            return followed
        }
        // A leader until now may have records that are not on its disk yet: it is fetched when they are.
        if let end = replica.fetchPosition(in: epoch)?.offset { store([(key, followed, end)]) }
    }

    /// Copies a partition no more.
    ///
    /// - Returns: whether there are others.
    func remove(_ key: PartitionKey) -> Bool {
        let hasOthers = state.withLock { state in
            state.partitions[key] = nil
            state.partitionFailures.forget(key)
            state.unstored.forget(key)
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
            state.partitions = PartitionTable()
        }
    }

    // MARK: Turns

    /// Sends the next request, if it is time for it.
    func proceed() {
        let now = context.clock()
        if let deadline, deadline <= now {
            checkStored(at: now)
            resumePaused(at: now)
        }
        guard let addresses = context.addresses(of: leader) else { return }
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
            var request = state.session.request(
                by: context.node, brokerEpoch: brokerEpoch, context.settings)
            // A paused partition can join only the next request, so this one must not outlast the pause.
            if let end = state.paused.values.min() {
                let leftMs: Int64 = max(end.milliseconds(since: now), 0) + 1
                request.maxWaitMs = min(request.maxWaitMs, Int32(clamping: leftMs))
            }
            return (request, state.lastRequest)
        }
        guard let (request, id) = next else { return }
        context.network.fetch(
            request, over: ConnectionKey(to: .node(leader), for: .replication(number)),
            to: addresses,
            timeoutMs: Int64(context.settings.fetchWaitMs) + context.settings.socketTimeoutMs,
            minimumVersion: 15, for: self, as: id)
    }

    /// Waits no longer for records whose log has failed.
    private func checkStored(at now: Instant) {
        let unstored = state.withLock { state -> [(PartitionKey, Offset, Replica)] in
            guard let due = state.checksStoredAt, due <= now else { return [] }
            state.checksStoredAt =
                state.unstored.count == 0 ? nil : now.advanced(byMilliseconds: Self.storedCheckMs)
            return state.unstored.all.compactMap { key, end in
                state.partitions[key].map { (key, end, $0.replica) }
            }
        }
        for (key, end, replica) in unstored where replica.hasStored(end) {
            stored(key, before: end)
        }
    }

    /// How often the fetcher checks the logs whose syncs it awaits, because a log that fails sends no notification.
    static let storedCheckMs: Int64 = 1000

    /// Ends the pauses that are over.
    private func resumePaused(at now: Instant) {
        let due = state.withLock { state in
            if let end = state.pausedUntil, end <= now { state.pausedUntil = nil }
            return state.paused.filter { $0.value <= now }.keys.compactMap { key in
                state.partitions[key].map { (key, $0) }
            }
        }
        // What was written before a pause may not be on the disk yet.
        var written: [Appended] = []
        for (key, followed) in due {
            let end: Offset? = followed.replica.fetchPosition(in: followed.epoch)?.offset
            let isResumed: Bool = state.withLock { state in
                guard state.copies(key, as: followed), let pause = state.paused[key], pause <= now
                else { return false }
                state.paused[key] = nil
                state.unstored[key] = end
                return true
            }
            if isResumed, let end { written.append((key, followed, end)) }
        }
        store(written)
    }

    /// By so much an answer may be later than `replica.fetch.wait.max.ms`; a busy leader takes less.
    private static let maxDelayMs: Int64 = 4000

    /// Counts the time since the last call, and returns whether the leader has left the requests unanswered for too long.
    func isOverdue(afterMs elapsedMs: Int64) -> Bool {
        let unansweredMs: Int64 = state.withLock { state in
            let isAsking: Bool =
                state.request != nil || state.failures > 0 && !state.session.isEmpty
            state.unansweredMs = isAsking ? state.unansweredMs + elapsedMs : 0
            return state.unansweredMs
        }
        return unansweredMs > Int64(context.settings.fetchWaitMs) + Self.maxDelayMs
    }

    /// When a pause ends or the logs are checked; nil if neither is ahead.
    var deadline: Instant? {
        let first: Instant = state.withLock { state in
            min(
                state.paused.values.min() ?? .distantFuture, state.pausedUntil ?? .distantFuture,
                state.checksStoredAt ?? .distantFuture)
        }
        return first == .distantFuture ? nil : first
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
    /// Whether a partition is still copied to the same replica in the same epoch.
    func copies(_ key: PartitionKey, as followed: ReplicaFetcher.Followed) -> Bool {
        partitions[key].map { $0.epoch == followed.epoch && $0.replica === followed.replica }
            ?? false
    }

    var awaitsDisk: Bool {
        unstored.count > session.withheld.count
            || unstored.count > session.withheld.count { unstored[$0] != nil }
    }

    fileprivate var mayFetch: Bool {
        !isStopped && request == nil && !isReading && !awaitsDisk && !session.isEmpty
            && pausedUntil == nil
    }
}

extension ReplicaFetcher: ReplicaObserver {
    /// Notes that a partition's sync has ended; when all have, the next fetch is sent.
    func replicaAdvanced(_ replica: Replica) {
        let key = PartitionKey(replica)
        guard let end = state.withLock({ $0.unstored[key] }), replica.hasStored(end) else { return }
        stored(key, before: end)
    }

    /// Notes that all records of a partition before `end` are stored.
    func stored(_ key: PartitionKey, before end: Offset) {
        guard let followed = state.withLock({ $0.partitions[key] }) else { return }
        let position = followed.replica.fetchPosition(in: followed.epoch)
        let isLast = state.withLock { state in
            guard state.unstored[key] == end, state.copies(key, as: followed) else { return false }
            state.unstored[key] = nil
            if state.paused[key] == nil { state.session.set(position, for: key) }
            return !state.awaitsDisk
        }
        if isLast { proceed() }
    }
}
