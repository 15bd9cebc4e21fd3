import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Queues
import Syscalls
import Telemetry

/// ShareFetch (key 78): takes a share consumer's acknowledgements, and locks further records for it (KIP-932).
///
/// - v2: an exact number of records (KIP-1206); renews locks (KIP-1222)
package enum ShareFetch: Api {
    package static let key = ApiKey.shareFetch
    package static let versions: ClosedRange<Int16> = 1...2
    /// Caps the pause that a quota imposes on one fetch.
    private static let maxPauseMs: Int32 = 1000

    package static func begin(
        _ request: ShareFetchRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let partitions = request.topics.lazy.flatMap(\.partitions)
        let forgotten = request.forgottenTopicsData.reduce(0) { $0 + $1.partitions.count }
        guard
            context.hasRoom(
                for: partitions.reduce(forgotten) { $0 + $1.acknowledgementBatches.weight },
                each: 800)
        else { return .close(.responseSize) }
        do throws(ShareFailure) {
            var call = try ShareCall(group: request.groupId, member: request.memberId, in: context)
            try check(request)
            let quota = context.quota(.consumerByteRate)
            if let quota { call.context.throttle(pauseMs(for: quota, context)) }
            var pending = Pending(request, try session(of: request, call), call, quota)
            if request.shareSessionEpoch == -1 {
                call.queues.endSession(of: call.consumer, now: context.loop.now)
            }
            return pending.finish(in: context.loop).map(Outcome.reply) ?? .wait(pending)
        } catch {
            // Clients ask again at once, so this refusal takes its time.
            let waitMs = error.code == .shareSessionLimitReached ? min(request.maxWaitMs, 5000) : 0
            let header = context.replyHeader
            guard waitMs > 0 else { return .reply(header.reply(ShareFetchResponse(error))) }
            return AwaitedAnswer<Never>.outcome(in: context, within: Int64(waitMs)) { _ in
            } reply: { _ in
                header.reply(ShareFetchResponse(error))
            }
        }
    }

    /// How long a client that is over its quota must pause after a fetch, which gets no records.
    ///
    /// It serves a long delay in short pauses, and none follows an answer with records. Otherwise its acknowledgements
    /// would wait until it gives up the connection, and with it the locks.
    private static func pauseMs(for quota: ClientQuota, _ context: RequestContext) -> Int32 {
        let now = context.loop.now
        if quota.bound > context.connection.shareQuotaBound {
            context.connection.shareQuotaEnd = nil
        }
        let owedMs = context.connection.shareQuotaEnd?.milliseconds(since: now) ?? 0
        let delayMs = max(context.loop.quotas.delay(of: quota, now: now), Int32(clamping: owedMs))
        return min(delayMs, maxPauseMs)
    }

    private static func check(_ request: ShareFetchRequest) throws(ShareFailure) {
        let limits = (request.maxBytes, request.minBytes, request.maxRecords, request.maxWaitMs)
        if request.isRenewAck, limits != (0, 0, 0, 0) {
            throw ShareFailure(
                .invalidRequest,
                "maxBytes, minBytes, maxRecords and maxWaitMs must be set to 0 if isRenewAck is true."
            )
        }
        guard 0...1 ~= request.shareAcquireMode else {
            throw ShareFailure(.invalidRequest, "Unknown acquire mode.")
        }
        guard
            request.shareSessionEpoch != 0
                || request.topics.allSatisfy({
                    $0.partitions.allSatisfy(\.acknowledgementBatches.isEmpty)
                })
        else {
            throw ShareFailure(
                .invalidRequest, "The first request of a session cannot acknowledge records.")
        }
    }

    private static func session(of request: ShareFetchRequest, _ call: ShareCall)
        throws(ShareFailure) -> ShareSession
    {
        let connection = call.context.connection
        connection.hasShareSessions = true
        return try call.queues.sessions.advance(
            call.consumer, epoch: request.shareSessionEpoch, on: ObjectIdentifier(connection),
            adding: request.topics.flatMap { topic in
                topic.partitions.map { ShareTarget(topic.topicId, $0.partitionIndex) }
            },
            forgetting: request.forgottenTopicsData.flatMap { topic in
                topic.partitions.map { ShareTarget(topic.topicId, $0) }
            }, reads: reads(request, call))
    }

    /// Whether it may lock records; a client that is over its quota may not.
    private static func reads(_ request: ShareFetchRequest, _ call: ShareCall) -> Bool {
        request.shareSessionEpoch >= 0 && request.maxRecords > 0 && request.maxBytes > 0
            && call.context.throttleMs == 0
    }
}

extension ShareFetch {
    /// A fetch that waits for records, and then for the coordinators.
    private struct Pending: Waiting {
        private(set) var deadline: Instant
        private var call: ShareCall
        private var acknowledgements = ShareAcknowledgements()
        private var reading: ShareFetchReading
        private var hasRead = false
        private let minBytes: Int
        private let quota: ClientQuota?

        init(
            _ request: ShareFetchRequest, _ session: ShareSession, _ call: ShareCall,
            _ quota: ClientQuota?
        ) {
            let loop = call.context.loop
            self.call = call
            self.quota = quota
            let maxBytes = min(
                Int(request.maxBytes), loop.configuration.requests.fetchMaxBytes,
                Fetch.Pending.maxBytes, call.context.connection.maxRecordBytes,
                quota.map { max(loop.quotas.burst(of: $0), 1) } ?? .max)
            let demand = Demand(
                owner: session.owner, maxRecords: Int64(request.maxRecords),
                batchSize: Int64(request.batchSize),
                isExact: request.shareAcquireMode == 1)
            reading = ShareFetchReading(
                of: session, demand, maxBytes: ShareFetch.reads(request, call) ? maxBytes : 0)
            minBytes = min(Int(request.minBytes), maxBytes)
            deadline = loop.now.advanced(byMilliseconds: Int64(max(request.maxWaitMs, 0)))
            for topic in request.topics {
                for partition in topic.partitions where !partition.acknowledgementBatches.isEmpty {
                    acknowledgements.add(
                        partition.acknowledgementBatches,
                        of: ShareTarget(topic.topicId, partition.partitionIndex),
                        mayRenew: request.isRenewAck, by: session.owner, call)
                }
            }
        }

        var watched: [ObjectIdentifier] {
            hasRead ? reading.watched + acknowledgements.watched : reading.watched
        }
        var account: MemoryAccount { .fetches }
        var canEndEarly: Bool { !hasRead }
        var isAwaitedAtStop: Bool { hasRead }
        var keptByteCount: Int {
            call.byteCount + (reading.parts.count + acknowledgements.parts.count) * 256
        }

        mutating func finish(in loop: LoopContext) -> Reply? {
            if !hasRead, loop.endsWaits || read(in: loop) {
                hasRead = true
                deadline = loop.now.advanced(byMilliseconds: ShareAcknowledgements.timeoutMs)
            }
            let isLast = hasRead && loop.isDue(deadline)
            let areStored = acknowledgements.settle(isLast: isLast, in: loop)
            guard hasRead, reading.settle(isLast: isLast, in: loop), areStored else { return nil }
            if let quota, reading.byteCount > 0 {
                // The ledger forgets a large batch before its delay is over.
                let delayMs = loop.quotas.charge(
                    Double(reading.byteCount), to: quota, now: loop.now)
                call.context.connection.shareQuotaBound = quota.bound
                call.context.connection.shareQuotaEnd = loop.now.advanced(
                    byMilliseconds: Int64(delayMs))
            }
            return ShareFetchAnswer(reading, acknowledgements, call).reply()
        }

        /// Returns false if it waits for records.
        private mutating func read(in loop: LoopContext) -> Bool {
            let isDue = loop.isDue(deadline)
            if reading.acquire(minBytes: isDue ? 0 : minBytes, call) || isDue { return true }
            guard !Fetch.Pending.mayWait(in: loop) else { return false }
            call.context.throttle(Fetch.Pending.pauseMs)
            return true
        }

        func abandon() { reading.undo() }
    }
}
