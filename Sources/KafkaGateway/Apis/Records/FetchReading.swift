import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import Relaying
import Scheduling
import Syscalls
import Telemetry

/// One attempt to read partitions of a fetch, in the order in which they are served.
///
/// The partitions share the request's byte limit, so earlier ones can use it up. The caller decides from the totals
/// whether to respond now, or to read again when a partition has changed.
struct FetchReading {
    /// The results that the caller has kept, in the order of reading.
    var parts: [Part] = []
    /// How many bytes of records there are over all partitions.
    private(set) var byteCount = 0
    /// Whether the response must be sent without waiting for more records.
    ///
    /// That is the case if a partition needs the client's action, or has more records than fit.
    private(set) var isUrgent = false
    /// Whether a partition has acknowledged records that consumers see once they are on the disk.
    private(set) var awaitsSync = false
    /// Whether records of a partition are being loaded from the object store.
    private(set) var awaitsTier = false
    /// Whether a partition has batches that a ``FetchFilter`` must go through.
    private(set) var needsFiltering: Bool = false
    /// The bytes of partitions with which the follower is not in sync.
    private(set) var catchUpCount = 0
    /// How many more partitions may give records; each keeps a file open until the reply is sent.
    private var filesLeft: Int
    /// The topic of the last partition, which most often is that of the next one too.
    private var topic: (name: RequestedTopic, found: Result<TopicImage, UnknownTopic>)?

    struct Part {
        var error = ErrorCode.none
        /// The replica that was read; nil if the request could not be routed to one.
        var replica: Replica?
        var result = ReadResult()
        /// Where the consumer is to read instead.
        var preferredReplica: Int32?
        /// Whether a throttled follower has to ask again for the records.
        var isPostponed = false
        /// Whether ``Limits/catchUpBytes`` applies to it.
        var isCatchingUp = false
        /// Whether its error is only to make the client ask for metadata, so that no leader is named.
        var isNudge: Bool = false
        /// Nil unless its batches may need one.
        var gap: GapBatch?

        var needsFiltering: Bool { byteCount > 0 && (gap != nil || result.keyFilter != nil) }

        var byteCount: Int { result.slice?.count ?? 0 }

        /// Whether it has an error, a diverging epoch (F-4) or a redirect to another replica.
        ///
        /// Such a part ends the wait, and is in the response even if nothing has changed. With only the first of these, the
        /// client would fetch again at once, for ever.
        var needsAction: Bool {
            error != .none || result.divergingEpoch != nil || preferredReplica != nil
        }

        /// What the session must know of it.
        var outcome: FetchOutcome {
            var outcome: FetchOutcome = FetchOutcome()
            outcome.highWatermark = result.highWatermark
            outcome.logStartOffset = result.logStartOffset
            outcome.byteCount = byteCount
            outcome.needsAction = needsAction
            return outcome
        }
    }

    /// The limits and options of the whole fetch; each partition also has a byte limit of its own.
    struct Limits {
        let maxBytes: Int
        let isolation: ReadRequest.Isolation
        let replicaID: Int32
        /// Whether a follower may answer.
        var allowsFollower = false
        /// The consumer's rack; empty if the request names none.
        var rack = ""
        /// What the client may read; nil where that is everything.
        var access: Access?
        /// The limit of bytes, in one response, from partitions whose ISR does not contain the follower.
        ///
        /// The follower syncs a whole response to disk before it fetches again. Much catch-up data would therefore
        /// delay the producers of the partitions in which the follower is in sync.
        var catchUpBytes = Int.max
        /// See ``ClusterReplication/ReadRequest/knownPartitionCount``.
        var knownPartitionCount: Int32 = 1
        /// See ``ClusterReplication/ReadRequest/passesOpenTransactions``.
        var passesOpenTransactions: Bool = false
        /// Nil for brokers and Strom's own readers, which need no ``GapBatch``.
        var consumer: GapBatch.Consumer?

        /// Whether the fetch comes from a read_committed consumer.
        var seesCommittedOnly: Bool { replicaID == -1 && isolation == .readCommitted }

        /// Whether ``catchUpBytes`` applies to a partition.
        fileprivate func throttles(_ topic: TopicImage, _ partition: Int32) -> Bool {
            catchUpBytes < .max
                && topic.allPartitions.isr(of: partition)?.contains(replicaID) == false
        }
    }

    init(in loop: LoopContext) { filesLeft = loop.descriptors.maxFilesOfReply }

    /// Reads the next partition with what is left of the budget; the first batch of all goes out whole, however large (F-1).
    mutating func read(_ target: FetchTarget, _ limits: Limits, in loop: LoopContext) -> Part {
        if topic?.name != target.topic {
            topic = (target.topic, loop.find(target.topic, by: limits.access))
        }
        var part: Part = Part()
        switch topic?.found {
        case .success(let image): read(target, of: image, limits, into: &part, in: loop)
        case .failure(let unknown): part.error = unknown.code
        case nil: break
        }
        byteCount += part.byteCount
        if part.byteCount > 0 {
            filesLeft -= 1
            needsFiltering = needsFiltering || part.needsFiltering
        }
        isUrgent = isUrgent || part.needsAction || part.result.hasMore
        awaitsSync = awaitsSync || part.result.awaitsSync
        awaitsTier = awaitsTier || part.result.awaitsTier
        return part
    }

    private mutating func read(
        _ target: FetchTarget, of topic: TopicImage, _ limits: Limits, into part: inout Part,
        in loop: LoopContext
    ) {
        switch loop.route(
            topic, target.partition, allowsFollower: limits.allowsFollower,
            epoch: target.currentLeaderEpoch)
        {
        case .refused(let error): part.error = error
        case .here(let replica):
            var request = request(for: target, limits)
            part.isCatchingUp = limits.throttles(topic, target.partition)
            if part.isCatchingUp {
                let left = max(limits.catchUpBytes - catchUpCount, 0)
                request.wholeFirstBatch = left > 0 && (byteCount == 0 || request.maxBytes > 0)
                request.maxBytes = min(request.maxBytes, left)
            }
            part.preferredReplica = loop.preferredReplica(
                of: topic, target.partition, in: limits.rack)
            read(replica, at: target.offset, request, limits, into: &part, in: loop)
            if part.isCatchingUp { catchUpCount += part.byteCount }
            if let consumer = limits.consumer,
                Self.mayNeedGap(part.result, limits, at: target, of: topic)
            {
                part.gap = GapBatch(from: target.offset, for: consumer)
            }
        }
    }

    /// Only a derived log can end with offsets that have no record, so the headers of other logs are not read for that.
    private static func mayNeedGap(
        _ result: borrowing ReadResult, _ limits: Limits, at target: FetchTarget,
        of topic: TopicImage
    ) -> Bool {
        guard let slice = result.slice else { return false }
        if slice.mayBeginWithGap || result.keyFilter != nil { return true }
        guard topic.isDerived(target.partition, at: target.offset) else { return false }
        if limits.consumer == .old { return slice.hasEmptyBatch }
        return limits.seesCommittedOnly && !result.hasMore && slice.mayEndWithGap
    }

    private func request(for target: FetchTarget, _ limits: Limits) -> ReadRequest {
        var request = ReadRequest()
        request.currentLeaderEpoch = target.currentLeaderEpoch
        request.lastFetchedEpoch = target.lastFetchedEpoch
        request.isolation = limits.isolation
        request.maxBytes = min(max(Int(target.maxBytes), 0), max(limits.maxBytes - byteCount, 0))
        request.wholeFirstBatch = byteCount == 0
        request.replicaID = limits.replicaID
        request.allowsFollower = limits.allowsFollower
        request.knownPartitionCount = limits.knownPartitionCount
        request.passesOpenTransactions = limits.passesOpenTransactions
        return request
    }

    /// Reads a replica; no records if the client should read elsewhere, or is throttled.
    private func read(
        _ replica: Replica, at offset: Offset, _ request: ReadRequest, _ limits: Limits,
        into part: inout Part, in loop: LoopContext
    ) {
        var request = request
        let isThrottled = loop.isThrottled(replica, limits)
        let mustWait =
            isThrottled
            && !loop.broker.throttle.allows(
                rate: loop.configuration.replication.leaderThrottledRate, at: loop.now)
        if part.preferredReplica != nil || mustWait || filesLeft == 0 {
            request.maxBytes = 0
            request.wholeFirstBatch = false
        }
        var result = replica.read(at: offset, request)
        if mustWait {
            result.hasMore = false
            part.isPostponed = true
        }
        if isThrottled { loop.broker.throttle.take(result.slice?.count ?? 0) }
        part.replica = replica
        if let error = result.error {
            part.error = error.code
            // A follower whose offset is out of range needs the log start offset to restart from there.
            if limits.replicaID >= 0 { part.result.logStartOffset = result.logStartOffset }
        } else {
            part.result = result
        }
    }
}

extension FetchReading {
    /// Reads on in the diskless partitions of which a relayed consumer that lags has got only a little.
    ///
    /// Each fetch would otherwise wait for an upload and a download of its own.
    func readAhead(of targets: [FetchTarget], _ limits: Limits, in loop: LoopContext) -> [FileSlice]
    {
        let places: WalLocations? = loop.relays?.parts(on: loop.broker.core)?.places
        var room: Int = min(4 << 20, loop.memory.ledger.limit / 16)
        return zip(targets, parts).compactMap { target, part in
            var request: ReadRequest = request(for: target, limits)
            (request.maxBytes, request.wholeFirstBatch) = (min(room, 1 << 20), false)
            guard part.result.hasMore, !part.needsFiltering, let slice = part.result.slice,
                1...max(request.maxBytes / 2, 1) ~= slice.count,
                let replica = part.replica, loop.image.topics[replica.topicID]?.isRelayable == true,
                places?.find(slice, at: loop.now) == nil
            else { return nil }
            let longer: FileSlice? = replica.read(at: target.offset, request).slice
            room -= longer?.count ?? 0
            return longer
        }
    }

    /// Puts nudges in the place of these partitions, and leaves all records to the next fetch.
    mutating func refuse(_ positions: [Int]) {
        for index in parts.indices { shorten(index, to: nil, error: parts[index].error) }
        for index in positions { parts[index] = Part(error: .notLeaderOrFollower, isNudge: true) }
    }

    /// Gives a partition fewer of its batches than were read, or an error in their place.
    mutating func shorten(_ index: Int, to slice: FileSlice?, error: ErrorCode = .none) {
        byteCount += (slice?.count ?? 0) - parts[index].byteCount
        parts[index].result.slice = slice
        parts[index].error = error
    }
}

extension LoopContext {
    /// Whether a follower may copy a partition only at a limited rate.
    fileprivate func isThrottled(_ replica: Replica, _ limits: FetchReading.Limits) -> Bool {
        limits.replicaID >= 0 && configuration.replication.leaderThrottledRate < .max
            && replica.isThrottled(follower: limits.replicaID, leader: broker.nodeID)
    }
}
