import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import EventLoop
package import KafkaMessages
package import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Fetch (key 1): reads record batches, as they are stored in the log.
///
/// - v4: read_committed; the first batch whole, however large (KIP-74)
/// - v7: sessions (KIP-227)
/// - v11: consumers read from a replica near them (KIP-392)
/// - v9, v12: leader epochs; a log that has parted from ours (KIP-320, KIP-595)
/// - v13: topics by id (KIP-516)
/// - v16: names the current leader (KIP-951)
package enum Fetch: Api {
    package static let key = ApiKey.fetch
    package static let versions: ClosedRange<Int16> = 4...18

    package static func begin(
        _ request: FetchRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        // Only the nodes of the quorum name the cluster.
        if request.clusterId != nil || context.connection.isForControllers {
            if context.loop.servesQuorum(on: context.connection) {
                return beginForQuorum(request, in: context)
            }
            if context.connection.isFromPeer {
                return .reply(context.reply(context.broker.quorumServer.redirect(request)))
            }
        }
        if let follower = context.follower(sending: request) {
            return follower.isOfKafka
                ? KafkaFollowerFetch.begin(request, by: follower, in: context)
                : FollowerFetch.begin(request, by: follower, in: context)
        }
        let count = request.topics.reduce(0) { $0 + $1.partitions.count }
        guard context.hasRoom(for: count, each: 800) else { return .close(.responseSize) }
        var targets: [FetchTarget] = listedTargets(request, in: context)
        defer { context.loop.fetchArrays.targets.giveBack(&targets) }
        let last: FetchedPartitions? = context.connection.fetched.take()
        let isIncremental: Bool = request.sessionEpoch > 0
        var isKnown: Bool = !isIncremental && last?.recognize(targets) == true
        if !isKnown { removeRepetitions(from: &targets) }
        let opening = context.loop.sessions.open(
            claim(request, version: context.version),
            targets: &targets, now: context.loop.now)
        switch opening {
        case .refused(let error):
            return .reply(refusal(error, in: context))
        case .begun(let step):
            guard context.throttleMs == 0 else { return .reply(putOff(step, in: context)) }
            if context.awaitsNudge, let reply = nudge(request, step, targets, in: context) {
                return .reply(reply)
            }
            if isIncremental { isKnown = last?.recognize(targets) == true }
            let partitions: FetchedPartitions =
                (isKnown ? last : nil)
                ?? FetchedPartitions(targets, context.loop.memory.ledger)
            var pending = Pending(request, step, partitions, in: context)
            return pending.finish(in: context.loop).map(Outcome.reply) ?? .wait(pending)
        }
    }

    /// Answers a consumer at once, with a refusal, if ``ClientNudges`` has that for it.
    ///
    /// librdkafka asks only about the topics that were refused. So the refusal is for one partition of each topic that has
    /// a new leader, or else for the first partition.
    private static func nudge(
        _ request: FetchRequest, _ step: FetchSessions.FetchStep, _ targets: [FetchTarget],
        in context: RequestContext
    ) -> Reply? {
        let loop: LoopContext = context.loop
        guard replicaID(request, version: context.version) < 0, !targets.isEmpty,
            var moved = loop.nudges.takeRefusal(in: context)
        else { return nil }
        let positions: [Int] = targets.indices.filter { index in
            (try? loop.find(targets[index].topic).get()).flatMap { moved.remove($0.id) } != nil
        }
        var pending: Pending = Pending(
            request, step, FetchedPartitions(targets, loop.memory.ledger), in: context)
        return pending.refuse(positions.isEmpty ? [0] : positions, in: loop)
    }

    /// Reads the metadata log for another node (KIP-595).
    private static func beginForQuorum(
        _ request: FetchRequest, in context: RequestContext
    ) -> Outcome {
        if case let node = replicaID(request, version: context.version), node >= 0 {
            context.loop.security.nodes.note(node, on: context.connection)
        }
        return context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            var response = FetchResponse()
            response.errorCode = ErrorCode.requestTimedOut.rawValue
            return response
        }
    }

    private static func claim(_ request: FetchRequest, version: Int16) -> FetchSessions.Claim {
        var claim = FetchSessions.Claim(
            id: request.sessionId, epoch: request.sessionEpoch, namesTopicsByID: version >= 13)
        claim.isPrivileged = replicaID(request, version: version) >= 0
        claim.forgotten = request.forgottenTopicsData.flatMap { forgotten in
            forgotten.partitions.map { partition in
                (version >= 13 ? .id(forgotten.topicId) : .name(forgotten.topic), partition)
            }
        }
        return claim
    }

    /// The broker that asks; -1 for a consumer, also for the debugging one (-2) of kafka-replica-verification.
    static func replicaID(_ request: FetchRequest, version: Int16) -> Int32 {
        max(version >= 15 ? request.replicaState.replicaId : request.replicaId, -1)
    }

    /// The answer to a client that must wait: no records, and its session as it was.
    private static func putOff(
        _ step: FetchSessions.FetchStep, in context: RequestContext
    ) -> Reply {
        var response = FetchResponse()
        switch context.loop.sessions.putOff(step) {
        case .refused(let error): response.errorCode = error.rawValue
        case .whole(let id), .news(let id): response.sessionId = id
        }
        return context.reply(response)
    }

    private static func refusal(_ error: ErrorCode, in context: RequestContext) -> Reply {
        var response = FetchResponse()
        response.errorCode = error.rawValue
        return context.reply(response)
    }
}

// MARK: - Reading, and waiting for more

extension Fetch {
    /// A fetch that is answered as soon as there is enough to read, or its time is up.
    struct Pending: Waiting {
        /// When the client wants an answer, whatever there is.
        private let end: Instant
        /// Until when it waits for records that were acknowledged and are on their way to the disk: Apache Kafka
        /// would give them at once.
        private let syncEnd: Instant
        private var awaitsSync = false
        /// Until when it waits for the object store.
        private let tierEnd: Instant
        private var awaitsTier = false
        private(set) var context: RequestContext
        private let quota: ClientQuota?
        private let step: FetchSessions.FetchStep
        private let partitions: FetchedPartitions
        let limits: FetchReading.Limits
        private let minBytes: Int
        private var missing = MissingBytes()
        private var filtering: FetchFilter?

        init(
            _ request: FetchRequest, _ step: FetchSessions.FetchStep,
            _ partitions: FetchedPartitions,
            in context: RequestContext
        ) {
            let replicaID = Fetch.replicaID(request, version: context.version)
            let limitMs: Int32 = replicaID < 0 ? .max : Self.waitLimitMs(of: replicaID, context)
            let waitMs: Int32 = min(request.maxWaitMs, limitMs)
            end = context.loop.now.advanced(byMilliseconds: Int64(max(waitMs, 0)))
            syncEnd = max(end, context.loop.now.advanced(byMilliseconds: Self.maxSyncWaitMs))
            tierEnd = max(
                end,
                context.loop.now.advanced(
                    byMilliseconds: context.loop.configuration.requests.tierFetchMs))
            quota = replicaID < 0 ? context.quota(.consumerByteRate) : nil
            let maxBytes = min(
                max(Int(request.maxBytes), 0), context.loop.configuration.requests.fetchMaxBytes,
                Self.maxBytes, quota.map(context.loop.quotas.burst) ?? .max,
                context.connection.maxRecordBytes)
            minBytes = min(Int(request.minBytes), maxBytes)
            let knownPartitionCount: Int32 =
                request.knownPartitionCount > 0 ? request.knownPartitionCount : .max
            limits = FetchReading.Limits(
                maxBytes: maxBytes,
                isolation: .init(rawValue: request.isolationLevel) ?? .readUncommitted,
                replicaID: replicaID, allowsFollower: replicaID == -1 && context.version >= 11,
                rack: request.rackId, access: replicaID < 0 ? Access(context) : nil,
                knownPartitionCount: replicaID < 0 ? knownPartitionCount : 1,
                passesOpenTransactions: request.passesOpenTransactions,
                consumer: Self.consumer(sending: request, in: context))
            self.context = context
            self.context.forgetClient()
            self.step = step
            self.partitions = partitions
        }

        /// The limit of record bytes in a response, whatever client and broker allow: the size of a
        /// response is an Int32, and half of that is left for its other fields.
        static let maxBytes = 1 << 30
        /// A disk that takes longer for a sync is not waited for.
        private static let maxSyncWaitMs: Int64 = 1000

        private static func consumer(sending request: FetchRequest, in context: RequestContext)
            -> GapBatch.Consumer?
        {
            guard Fetch.replicaID(request, version: context.version) < 0,
                !context.connection.isFromStrom
            else { return nil }
            // kafka-go knows no version after 10, and kafka-python up to 2.0.2 none after 4.
            // Neither names a leader epoch. Sarama does, and would need a fetch for each offset of their gap batch.
            let epoch: Int32 = request.topics.first?.partitions.first?.currentLeaderEpoch ?? -1
            return context.version <= 10 && epoch < 0 ? .old : .current
        }

        /// How long the fetch of another broker may wait.
        ///
        /// A broker whose incarnation is not known here is no follower yet, and only its next fetch can make it one.
        private static func waitLimitMs(of replicaID: Int32, _ context: RequestContext) -> Int32 {
            let mayFollow: Bool =
                context.version >= 15 && replicaID != context.broker.nodeID
                && context.loop.image.brokers[replicaID] != nil
            return mayFollow ? 100 : .max
        }

        var deadline: Instant {
            filtering?.deadline ?? (awaitsSync ? syncEnd : awaitsTier ? tierEnd : end)
        }

        var watched: [ObjectIdentifier] { filtering?.watched ?? partitions.watched }

        var account: MemoryAccount { .fetches }

        var canEndEarly: Bool { true }

        var keptByteCount: Int { partitions.targets.count * Self.targetByteCount }

        /// About what a partition takes while its Fetch waits, beside what a session and the connection remember of it.
        private static let targetByteCount = 64
        /// A client that may not wait should ask again after this time.
        static let pauseMs: Int32 = 500

        mutating func noteMove(of place: Int) { missing.noteMove(of: place) }

        mutating func finish(in loop: LoopContext) -> Reply? {
            guard filtering == nil else { return answerFiltered(in: loop) }
            let isConsumer: Bool = limits.replicaID < 0
            if isConsumer, !loop.isDue(end), stillLacksBytes(in: loop) { return nil }
            while true {
                if !isConsumer { watchAppends(in: loop) }
                var reading: FetchReading = partitions.read(limits, in: loop)
                defer { loop.fetchArrays.parts.giveBack(&reading.parts) }
                guard !isDue(reading, in: loop) else { return conclude(reading, in: loop) }
                guard Self.mayWait(in: loop) else {
                    context.throttle(Self.pauseMs)
                    return conclude(reading, in: loop)
                }
                missing.begin(with: minBytes - reading.byteCount)
                if partitions.watch(limits, in: loop) { return nil }
            }
        }

        /// Answers with no records, and a refusal at these positions; the partitions must not have been read before.
        mutating func refuse(_ positions: [Int], in loop: LoopContext) -> Reply {
            var reading: FetchReading = partitions.read(limits, in: loop)
            reading.refuse(positions)
            return answer(reading, in: loop)
        }

        private mutating func stillLacksBytes(in loop: LoopContext) -> Bool {
            missing.countMoved { [partitions, limits] slot in
                partitions.countNewBytes(in: slot, limits, in: loop)
            }
        }

        /// Watches for the next append: a broker reads beyond the high watermark, for which consumers wait.
        private func watchAppends(in loop: LoopContext) {
            loop.forEachReplica(of: partitions.targets) { _, replica in
                guard let replica else { return }
                let watch: LoopWatch = LoopWatch(loop.mailbox, of: replica)
                while !replica.watch(
                    forFollower: watch, after: replica.changeCount.value,
                    above: Offset(rawValue: .max))
                {}
            }
        }

        /// Whether there is nothing to wait for.
        private mutating func isDue(_ reading: FetchReading, in loop: LoopContext) -> Bool {
            guard !reading.isUrgent, !partitions.targets.isEmpty else { return true }
            awaitsSync = reading.awaitsSync && reading.byteCount == 0 && !loop.isDue(syncEnd)
            awaitsTier = reading.awaitsTier && reading.byteCount == 0 && !loop.isDue(tierEnd)
            return !awaitsSync && !awaitsTier
                && (reading.byteCount >= minBytes || loop.isDue(end))
        }

        /// Whether there is memory for one that waits: it may do so for weeks.
        static func mayWait(in loop: LoopContext) -> Bool {
            let ledger = loop.memory.ledger
            guard ledger[.fetches] > ledger.maxInFetches else { return true }
            loop.warnings.warn(
                about: "waiting fetches", now: loop.now,
                "too many partitions wait for records: some consumers get new records up to 500 ms late",
                [
                    "bytes": "\(ledger[.fetches])", "most": "\(ledger.maxInFetches)",
                    "settings": "strom.memory.bytes, strom.memory.state.bytes",
                ])
            return false
        }

        /// Answers with what was read, unless that must be filtered first.
        private mutating func conclude(_ reading: FetchReading, in loop: LoopContext) -> Reply? {
            guard reading.needsFiltering else { return answer(reading, in: loop) }
            filtering = FetchFilter(reading, in: loop)
            return answerFiltered(in: loop)
        }

        private mutating func answerFiltered(in loop: LoopContext) -> Reply? {
            guard let filtering, filtering.isDone(in: loop) else { return nil }
            return answer(filtering.reading, in: loop)
        }

        private mutating func answer(_ reading: FetchReading, in loop: LoopContext) -> Reply {
            guard mayTake(reading.byteCount, in: loop) else {
                return Fetch.putOff(step, in: context)
            }
            var outcomes: [FetchOutcome] = loop.fetchArrays.outcomes.take()
            defer { loop.fetchArrays.outcomes.giveBack(&outcomes) }
            listOutcomes(after: reading, into: &outcomes)
            let targets: [FetchTarget] = partitions.targets
            let conclusion = loop.sessions.conclude(step, targets, &outcomes, now: loop.now)
            if context.connection.relay != nil {
                context.connection.readAhead = reading.readAhead(
                    of: partitions.readPositions.map { targets[$0] }, limits, in: loop)
            }
            var answer: FetchAnswer
            switch conclusion {
            case .refused(let error): return Fetch.refusal(error, in: context)
            case .whole(let id):
                answer = FetchAnswer(context, sessionID: id, partitionCount: targets.count)
                add(reading, newsOf: nil, to: &answer)
            case .news(let id):
                answer = FetchAnswer(context, sessionID: id)
                add(reading, newsOf: outcomes, to: &answer)
            }
            keepPartitions(after: reading, in: loop)
            return answer.reply()
        }

        /// Lists what the session, if there is one, must know of each partition.
        private func listOutcomes(after reading: FetchReading, into outcomes: inout [FetchOutcome])
        {
            if case .sessionless = step { return }
            outcomes.reserveCapacity(partitions.targets.count)
            for position in partitions.targets.indices {
                var outcome: FetchOutcome = FetchOutcome()
                outcome.highWatermark = partitions.ends(at: position).highWatermark
                outcome.logStartOffset = partitions.ends(at: position).logStartOffset
                outcomes.append(outcome)
            }
            for (position, part) in zip(partitions.readPositions, reading.parts) {
                outcomes[position] = part.outcome
            }
        }

        /// Adds the partitions that were read and the idle ones between them, or only those whose `outcomes` are news.
        private func add(
            _ reading: FetchReading, newsOf outcomes: [FetchOutcome]?, to answer: inout FetchAnswer
        ) {
            func addIdle(_ positions: Range<Int>) {
                guard let outcomes else {
                    return answer.add(idle: positions, of: partitions, limits)
                }
                for position in positions where outcomes[position].isNews {
                    answer.add(idle: position..<position + 1, of: partitions, limits)
                }
            }
            var next: Int = 0
            for (index, position) in partitions.readPositions.enumerated() {
                addIdle(next..<position)
                next = position + 1
                guard outcomes?[position].isNews ?? true else { continue }
                answer.add(reading.parts[index], of: partitions.targets[position], limits)
                if let bytes = filtering?.records[index] { answer.replaceLastRecords(with: bytes) }
            }
            addIdle(next..<partitions.targets.count)
        }

        /// Leaves the partitions to the connection's next fetch, unless waiting fetches may need the memory.
        ///
        /// A partition without a replica may not exist, and its name may have any length.
        private func keepPartitions(after reading: FetchReading, in loop: LoopContext) {
            let ledger: MemoryLedger = loop.memory.ledger
            guard ledger[.fetches] <= ledger.maxInFetches / 2,
                reading.parts.allSatisfy({ $0.replica != nil })
            else { return }
            context.connection.fetched = partitions
        }

        /// Counts the records that the client is to be given.
        ///
        /// - Returns: false where it has to wait first.
        private mutating func mayTake(_ byteCount: Int, in loop: LoopContext) -> Bool {
            guard let quota else { return true }
            let (isTaken, delay) = loop.quotas.take(byteCount, of: quota, now: loop.now)
            context.throttle(delay)
            return isTaken
        }
    }
}
