import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry

/// A broker of the cluster, in the incarnation that the controller has registered.
struct Follower {
    let id: Int32
    let brokerEpoch: Int64
    let isOfKafka: Bool
}

extension RequestContext {
    /// The broker that sends a fetch; nil for a client, before Fetch v15, or if the broker epoch is not the registered
    /// one.
    func follower(sending request: FetchRequest) -> Follower? {
        let id = request.replicaState.replicaId
        let epoch = request.replicaState.replicaEpoch
        guard version >= 15, id >= 0, epoch >= 0, loop.image.brokers[id]?.epoch == epoch else {
            return nil
        }
        let isOfKafka =
            loop.image.birth == nil && loop.image.brokers[id]?.features.areOfKafka == true
        return Follower(id: id, brokerEpoch: epoch, isOfKafka: isOfKafka)
    }
}

/// A follower's Fetch request, which reads uncommitted records and reports how far the follower has replicated.
///
/// The fetch offsets are recorded first, since they may advance the high watermark. The request then waits until there
/// are records or other news, or its time is up. The fetch session (`CopiedPartitions`) belongs to the connection.
struct FollowerFetch: Waiting {
    private(set) var deadline: Instant
    private let context: RequestContext
    private let copied: CopiedPartitions
    private let limits: FetchReading.Limits

    /// The id of every fetch session; a constant suffices, because a connection has only one session.
    private static let sessionID: Int32 = 1
    /// The longest wait of a follower that is outside an ISR, because only a recent fetch lets it rejoin.
    private static let maxOutOfSyncWaitMs: Int64 = 500

    static func begin(
        _ request: FetchRequest, by follower: Follower, in context: RequestContext
    ) -> Outcome {
        context.broker.doubt.note(fetchBy: follower.id, at: context.loop.now)
        context.broker.silence.note(fetchBy: follower.id, at: context.loop.now)
        let copied: CopiedPartitions
        if request.sessionEpoch <= 0 {
            copied = CopiedPartitions(beside: ProducerActivity(context.broker.produced))
            context.connection.copied = copied
        } else {
            guard let known = context.connection.copied, request.sessionId == sessionID,
                request.sessionEpoch == known.epoch
            else {
                let response: FetchResponse = .init(
                    errorCode: ErrorCode.fetchSessionIdNotFound.rawValue)
                return .reply(context.reply(response))
            }
            copied = known
        }
        if let sentAt = copied.sentAt.take() {
            context.broker.inSync.slowFollowers.note(
                turnMs: context.loop.now.milliseconds(since: sentAt), of: follower.id)
        }
        var named: [FetchTarget] = Fetch.listedTargets(request, in: context)
        defer { context.loop.fetchArrays.targets.giveBack(&named) }
        Fetch.removeRepetitions(from: &named)
        copied.beginRequest(forgetting: request.forgottenTopicsData)
        context.loop.forEachReplica(of: named) { target, replica in
            copied.set(target, ledAs: replica)
            guard let replica else { return }
            context.note(target, of: replica, storedBy: follower)
            if target.logStartOffset > .zero {
                replica.note(start: target.logStartOffset, of: follower.id)
            }
        }
        context.loop.forEachReplica(of: copied.takeIdle(at: context.loop.now)) { target, replica in
            if let replica { context.note(target, of: replica, storedBy: follower) }
        }
        var fetch = FollowerFetch(request, by: follower, copied, in: context)
        return fetch.finish(in: context.loop).map(Outcome.reply) ?? .wait(fetch)
    }

    private init(
        _ request: FetchRequest, by follower: Follower, _ copied: CopiedPartitions,
        in context: RequestContext
    ) {
        deadline = context.loop.now.advanced(byMilliseconds: Int64(max(request.maxWaitMs, 0)))
        self.context = context
        self.copied = copied
        let maxBytes = max(Int(request.maxBytes), 0)
        limits = FetchReading.Limits(
            maxBytes: maxBytes, isolation: .readUncommitted, replicaID: follower.id)
    }

    var watched: [ObjectIdentifier] { copied.watched }

    var account: MemoryAccount { .fetches }

    var canEndEarly: Bool { true }

    mutating func finish(in loop: LoopContext) -> Reply? {
        var answer: FetchAnswer = FetchAnswer(context, sessionID: Self.sessionID)
        while true {
            let (byteCount, isUrgent) = copied.read(limits, into: &answer, in: loop)
            guard !isUrgent, byteCount == 0, !loop.isDue(deadline) else {
                if byteCount > 0 { copied.sentAt = loop.now }
                copied.endRequest(limits, into: &answer)
                return answer.reply()
            }
            if copied.isOutside {
                deadline = min(deadline, loop.now.advanced(byMilliseconds: Self.maxOutOfSyncWaitMs))
            }
            if copied.watch(in: loop) { return nil }
        }
    }
}

extension RequestContext {
    /// Notes how far a follower has copied a partition; that may commit records.
    fileprivate func note(_ target: FetchTarget, of replica: Replica, storedBy follower: Follower) {
        var read = ReadRequest()
        read.currentLeaderEpoch = target.currentLeaderEpoch
        read.lastFetchedEpoch = target.lastFetchedEpoch
        broker.inSync.note(
            fetchBy: follower.id, brokerEpoch: follower.brokerEpoch, of: replica,
            at: target.offset, read, in: loop.image, now: loop.now)
    }
}
