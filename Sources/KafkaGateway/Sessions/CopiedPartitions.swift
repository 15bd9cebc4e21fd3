import ClusterMetadata
import ClusterReplication
import Configuration
import EventLoop
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The partitions that a follower copies over one connection: its fetch session (KIP-227).
///
/// A broker may follow thousands of partitions, of which few change between two fetches. So each keeps the version that
/// the follower has seen, and only those with another one are read. It belongs to the connection's loop.
final class CopiedPartitions {
    /// The number of the next request.
    private(set) var epoch: Int32 = 0
    /// What a fetch that waits is woken by: the session itself, for all its partitions.
    private(set) lazy var watched: [ObjectIdentifier] = [ObjectIdentifier(self)]
    private var partitions: [Copied] = []
    private var places: [PartitionID: Int] = [:]
    /// The place behind that of the partition which was named last.
    private var nextNamed: Int = 0

    // What each fetch reads is kept in separate arrays, indexed by the partition's position.

    /// Counts the changes of a partition; one that this broker does not lead has a count that says so.
    private var changes: [ChangeCount] = []
    /// The count that was read last; -1 for none.
    private var seen: [Int] = []

    /// Where the next reading begins, so that all have their turn if a few fill each answer.
    private var first = 0
    /// The partitions that the loop does not watch.
    private var unwatched: [Int] = []
    /// The partitions without records whose high watermark or start was not sent to the follower.
    private var unsent: [Int] = []
    /// The partitions without new records with which the follower is not in sync.
    private var outside: Set<PartitionID> = []
    /// When a request counts as a fetch of these again; nil for the next one.
    private var countsAgainAt: Instant?
    private var producers: ProducerActivity
    /// When the partitions were read last.
    private var readAt: Instant?
    /// When the follower was sent records, until it fetches again.
    var sentAt: Instant?

    init(beside producers: ProducerActivity) { self.producers = producers }

    private struct PartitionID: Hashable {
        let topic: RequestedTopic
        let partition: Int32
    }

    private struct Copied {
        var target: FetchTarget
        /// Nil if this broker does not lead it.
        var replica: Replica?
        /// The last reading without records, if it was not sent to the follower.
        var unsent: FetchReading.Part?
        /// The start of the partition when it was read last; before that, the follower's own, if it has told one.
        ///
        /// A later start is sent at once, because a DeleteRecords request waits until the follower has it.
        var start: Offset?
    }

    // MARK: Requests

    /// Begins a request with the partitions that it names no more.
    func beginRequest(forgetting topics: [FetchRequest.ForgottenTopicsData]) {
        nextNamed = 0
        guard !topics.isEmpty else { return }
        for topic in topics {
            for partition in topic.partitions {
                remove(PartitionID(topic: .id(topic.topicId), partition: partition))
            }
        }
        // Partitions have other places now.
        unwatched = Array(partitions.indices)
        unsent = partitions.indices.filter { partitions[$0].unsent != nil }
    }

    /// Takes over a partition that the request names; `replica` is nil if this broker does not lead it.
    func set(_ target: FetchTarget, ledAs replica: Replica?) {
        let id = PartitionID(topic: target.topic, partition: target.partition)
        var copied = Copied(target: target, replica: replica)
        if target.logStartOffset >= .zero { copied.start = target.logStartOffset }
        let change = replica?.changeCount ?? ChangeCount()
        if !outside.isEmpty { outside.remove(id) }
        if let place = place(of: id) {
            nextNamed = place + 1
            // A follower that cannot take a start must not be answered at once again and again.
            copied.start = partitions[place].start ?? copied.start
            partitions[place] = copied
            changes[place] = change
            seen[place] = -1
        } else {
            places[id] = partitions.count
            partitions.append(copied)
            changes.append(change)
            seen.append(-1)
        }
    }

    /// A follower names its partitions in the same order each time, so a busy one's are found without hashing.
    private func place(of id: PartitionID) -> Int? {
        (nextNamed..<min(nextNamed + 8, partitions.count)).first {
            partitions[$0].target.partition == id.partition
                && partitions[$0].target.topic == id.topic
        } ?? places[id]
    }

    private func remove(_ id: PartitionID) {
        guard let place = places.removeValue(forKey: id) else { return }
        outside.remove(id)
        let last = partitions.removeLast()
        let change = changes.removeLast()
        let version = seen.removeLast()
        // The last one takes the place that is free.
        guard place < partitions.count else { return }
        partitions[place] = last
        changes[place] = change
        seen[place] = version
        places[PartitionID(topic: last.target.topic, partition: last.target.partition)] = place
    }

    /// Whether the follower has all records of a partition, and is not in its in-sync set.
    var isOutside: Bool { !outside.isEmpty }

    /// The partitions that a request fetches without naming them, and whose in-sync sets wait for such a fetch.
    func takeIdle(at now: Instant) -> [FetchTarget] {
        guard !outside.isEmpty, countsAgainAt ?? now <= now else { return [] }
        countsAgainAt = now.advanced(byMilliseconds: Self.idleIntervalMs)
        return outside.compactMap { places[$0] }.sorted().map { partitions[$0].target }
    }

    /// A busy follower sends thousands of requests a second, and may have as many idle partitions.
    private static let idleIntervalMs: Int64 = 100

    /// Completes the answer to a request with the unsent changes of partitions without records.
    func endRequest(_ limits: FetchReading.Limits, into answer: inout FetchAnswer) {
        for place in unsent {
            guard let part = partitions[place].unsent.take() else { continue }
            answer.add(part, of: partitions[place].target, limits)
        }
        unsent.removeAll(keepingCapacity: true)
        epoch = epoch == .max ? 1 : epoch + 1
    }

    // MARK: Reading

    /// Reads the partitions that have changed, and adds those to `answer` that have records, an error or a diverging epoch.
    ///
    /// - Returns: the bytes of the records, and whether the answer is due even without any. If it adds a partition, one
    ///   of the two says so.
    func read(_ limits: FetchReading.Limits, into answer: inout FetchAnswer, in loop: LoopContext)
        -> (byteCount: Int, isUrgent: Bool)
    {
        var limits = limits
        limits.catchUpBytes = takeCatchUpBytes(in: loop)
        var reading: FetchReading = FetchReading(in: loop)
        var isUrgent: Bool = false
        forEachChanged { place in
            var part: FetchReading.Part = reading.read(partitions[place].target, limits, in: loop)
            if part.error == .none, part.replica !== partitions[place].replica {
                // The replica came after the partition was named, so nobody watches it: the follower names it again.
                part = FetchReading.Part(error: .notLeaderOrFollower)
                isUrgent = true
            }
            // Those that share a small allowance must take turns in any case.
            if part.byteCount > 0, part.isCatchingUp || reading.catchUpCount == 0 {
                first = place + 1
            }
            let isTold: Bool =
                part.byteCount > 0 || part.error != .none || part.result.divergingEpoch != nil
            if note(part, at: place, isTold: isTold) { isUrgent = true }
            if isTold { answer.add(part, of: partitions[place].target, limits) }
        }
        return (reading.byteCount, isUrgent || reading.isUrgent)
    }

    /// Notes what was read of a partition, and whether the answer has it already.
    ///
    /// - Returns: whether the follower needs an answer now, even without records.
    private func note(_ part: FetchReading.Part, at place: Int, isTold: Bool) -> Bool {
        // What did not fit is read again.
        let isPartial: Bool = part.result.hasMore || part.isPostponed
        if isPartial { seen[place] = -1 }
        let target = partitions[place].target
        let isNews =
            part.result.highWatermark > target.highWatermark
            || part.result.logStartOffset > partitions[place].start ?? part.result.logStartOffset
        partitions[place].start = part.result.logStartOffset
        partitions[place].unsent = isTold ? nil : part
        if !isTold { unsent.append(place) }
        let mustFetch = note(isTold || isPartial ? .member : part.result.standing, of: target)
        return isNews || mustFetch
    }

    /// Notes whether later requests count as fetches of a partition.
    ///
    /// - Returns: whether its in-sync set waits for the next one.
    private func note(_ standing: FollowerMembership, of target: FetchTarget) -> Bool {
        guard standing != .member || !outside.isEmpty else { return false }
        let id = PartitionID(topic: target.topic, partition: target.partition)
        if standing == .member { outside.remove(id) } else { outside.insert(id) }
        if standing == .mustFetch { countsAgainAt = nil }
        return standing == .mustFetch
    }

    /// What the follower may get of the partitions with which it is not in sync.
    private func takeCatchUpBytes(in loop: LoopContext) -> Int {
        defer { readAt = loop.now }
        guard let credit = producers.takeCredit(at: loop.now) else { return .max }
        let turnMs = min(Int(loop.now.milliseconds(since: readAt ?? loop.now)), 100)
        return credit
            + max(loop.configuration.replication.catchUpBytes, turnMs * Self.minBytesPerMs)
    }

    /// A follower that is far away takes few turns, and must not be slower for that: 30 MB/s.
    private static let minBytesPerMs = 30_000

    /// Shows the places of the partitions that have changed, from ``first`` on, and counts them as seen.
    private func forEachChanged(_ body: (Int) -> Void) {
        func visit(_ places: Range<Int>) {
            var rest: Range<Int> = places
            while let place = ChangeCount.firstChanged(of: changes, since: seen, in: rest) {
                seen[place] = changes[place].value
                unwatched.append(place)
                body(place)
                rest = place + 1..<places.upperBound
            }
        }
        let start: Int = min(first, seen.count)
        visit(start..<seen.count)
        visit(0..<start)
        // The fetches of a busy follower never wait.
        if unwatched.count > 2 * seen.count {
            unwatched.replaceSubrange(unwatched.indices, with: seen.indices)
        }
    }

    /// Arranges to wake the loop when there is more to read.
    ///
    /// - Returns: false if there is already.
    func watch(in loop: LoopContext) -> Bool {
        let watch = LoopWatch(loop.mailbox, of: self)
        while let place = unwatched.last {
            if let replica = partitions[place].replica, seen[place] >= 0 {
                let known = partitions[place].target.highWatermark
                guard replica.watch(forFollower: watch, after: seen[place], above: known) else {
                    return false
                }
            }
            unwatched.removeLast()
        }
        return true
    }
}

extension LoopContext {
    /// Shows each partition with its replica, or nil if this broker does not lead it.
    ///
    /// Neighbours share the search for their topic.
    func forEachReplica(of targets: [FetchTarget], _ body: (FetchTarget, Replica?) -> Void) {
        var topic: TopicImage?
        for index in targets.indices {
            if index == 0 || targets[index - 1].topic != targets[index].topic {
                topic = try? find(targets[index].topic).get()
            }
            switch route(topic, targets[index].partition) {
            case .here(let replica): body(targets[index], replica)
            case .refused: body(targets[index], nil)
            }
        }
    }
}
