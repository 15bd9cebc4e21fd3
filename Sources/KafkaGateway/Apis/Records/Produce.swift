import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
package import KafkaMessages
package import KafkaProtocol
import LogEngine
import SchemaService
import Syscalls

/// Produce (key 0): appends record batches to partitions that this broker leads.
///
/// It is announced from version 0 on, because librdkafka before 2.11.1 would otherwise send its
/// data uncompressed, and answered from version 3 on.
///
/// Transactional writes are in `Produce+Transactions`, and what waits for descriptors or the schema
/// registry in ``UnfinishedProduce``.
///
/// - v3: record batches of format 2; transactions
/// - v7: zstd (KIP-110)
/// - v8: which records are to blame (KIP-467)
/// - v10: names the current leader (KIP-951)
/// - v11: a transaction that aborting would help (KIP-890)
/// - v12: partitions are added to the transaction by what is written to them (KIP-890)
/// - v13: topics by id (KIP-516)
package enum Produce: Api {
    package static let key = ApiKey.produce
    package static let versions: ClosedRange<Int16> = 3...13
    package static let announced: ClosedRange<Int16> = 0...13

    package static func begin(
        _ request: ProduceRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let count = request.topicData.reduce(0) { $0 + $1.partitionData.count }
        // 800 bytes is an estimate of the memory for one partition while the request is served.
        guard context.hasRoom(for: count, each: 800) else { return .close(.responseSize) }
        guard context.loop.broker.hasWaitingLogs, request.acks != 0,
            let logs = UnopenedLogs(of: request, in: context)
        else { return write(request, frame: &frame, in: context) }
        return .wait(
            DelayedWrite(after: logs, keeping: frame.bytes) { _, bytes in
                write(request, frame: &bytes, in: context)
            })
    }

    private static func write(
        _ request: ProduceRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        do throws(ProduceRefusal) {
            guard -1...1 ~= request.acks else { throw ProduceRefusal(.invalidRequiredAcks) }
            if context.awaitsNudge, takeRefusal(of: request, frame.bytes, in: context) {
                throw ProduceRefusal(.notLeaderOrFollower)
            }
            guard let producer = try transactionalProducer(of: request, frame.bytes, context)
            else { return append(request, on: .plain, frame: &frame, in: context) }
            return begin(request, by: producer, frame: &frame, in: context)
        } catch {
            return append(request, on: .refused(error), frame: &frame, in: context)
        }
    }

    /// Appends the batches that are allowed, and then responds or waits for their commit.
    static func append(
        _ request: ProduceRequest, on terms: Terms, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var pending = Pending(request, on: terms, in: context)
        for asked in request.topicData {
            pending.add(asked, frame: &frame)
        }
        guard pending.awaitingSchemas != nil || !pending.awaitingDescriptors.isEmpty else {
            return pending.conclude()
        }
        return wait(toAppendRestOf: pending, frame: frame.bytes)
    }

    /// Appends the other batches once there are descriptors for them, and their schemas have been validated.
    private static func wait(toAppendRestOf pending: Pending, frame: RawSpan) -> Outcome {
        let kept: Int =
            pending.keptByteCount + (pending.awaitingSchemas?.byteCount ?? 0)
            + (pending.awaitingDescriptors.isEmpty ? 0 : frame.byteCount)
        let rest: UnfinishedProduce = UnfinishedProduce(pending, frame: frame)
        let write = DelayedWrite(after: rest, keptByteCount: kept) { pending, _ in
            var pending = pending
            let outcome = pending.conclude()
            guard pending.acks == 0 else { return outcome }
            // With acks=0 there is no response, so closing the connection is the only way to report an error (as in Kafka).
            let silence = Reply(
                ByteWriter(capacity: 0), slices: [], throttleMs: pending.context.throttleMs)
            if pending.hasRefused || pending.context.amendment != nil {
                silence.end = .refusedRecords
            }
            return .reply(silence)
        }
        return .wait(write)
    }

    /// On what terms the batches of a request are appended, all alike or each on its own.
    enum Terms {
        case plain
        case refused(ProduceRefusal)
        /// In the order of the request's partitions.
        case each([BatchTerms])

        subscript(number: Int) -> BatchTerms {
            switch self {
            case .plain: .plain
            case .refused(let refusal): .refused(refusal)
            case .each(let terms): terms[number]
            }
        }
    }

    /// The position of a batch in its request, and in the response.
    struct BatchPosition {
        /// Among all partitions of the request.
        var number: Int
        let topic: Int
        var partition: Int
    }

    /// A batch that waits for a descriptor.
    struct BatchAwaitingDescriptor {
        let partition: ProduceRequest.TopicData.PartitionData
        let named: ProduceRequest.TopicData
        let position: BatchPosition
    }

    /// On what terms a batch is appended.
    enum BatchTerms {
        case plain
        case inTransaction(TransactionalAppend)
        case refused(ProduceRefusal)

        /// What the log must still find valid when the batch is appended.
        var verificationGuard: VerificationGuard? {
            guard case .inTransaction(let append) = self else { return nil }
            return append.verificationGuard
        }
    }
}

// MARK: - Waiting for the disks

extension Produce {
    /// A Produce whose response is being built; with acks=all it waits until its records are committed.
    struct Pending: Waiting {
        private var timeout: RequestDeadline
        /// When a write that waits for a mark looks again whether the controller is lost; no event tells of that.
        private var nextLook: Instant?
        /// Whether a partition did not take its records.
        private(set) var hasRefused = false
        fileprivate(set) var context: RequestContext
        fileprivate let acks: Int16
        /// The batches that wait for the validator.
        private(set) var awaitingSchemas: BatchesAwaitingSchemas?
        /// The last batches of the request, if they wait for descriptors.
        private(set) var awaitingDescriptors: [BatchAwaitingDescriptor] = []
        private let terms: Produce.Terms
        /// The partitions that were looked at.
        private var count = 0
        /// The records that the answer names as being to blame.
        private var namedCount = 0
        /// What the checks of its conditions may still read.
        private var conditionBytes: Int = WriteCondition.maxRequestBytes
        private var response = ProduceResponse()
        /// The batches whose outcome is not known yet.
        private var goals: [Goal] = []

        /// Records that are to become durable, and their position in the response.
        private struct Goal {
            let replica: Replica
            let batch: AppendedBatch
            let topic: Int
            let partition: Int
        }

        init(_ request: ProduceRequest, on terms: Produce.Terms, in context: RequestContext) {
            self.terms = terms
            timeout = RequestDeadline(timeoutMs: request.timeoutMs, in: context.loop)
            self.context = context
            acks = request.acks
            response.responses.reserveCapacity(request.topicData.count)
        }

        var deadline: Instant { min(timeout.deadline, nextLook ?? .distantFuture) }

        /// The answer needs all batches, so it watches only the last; the others are mostly committed before that.
        var watched: [ObjectIdentifier] { goals.last.map { [ObjectIdentifier($0.replica)] } ?? [] }

        var isAwaitedAtStop: Bool { true }

        var allowsPipelining: Bool { true }

        var keptByteCount: Int { count * Self.goalByteCount }

        /// About what a partition takes while its Produce waits.
        private static let goalByteCount = 256

        /// The reply with the results so far.
        func reply() -> Reply {
            guard context.awaitsNudge else { return context.reply(response) }
            return context.reply(Produce.addingHint(to: response, in: context))
        }

        /// Answers, or waits for the disks, when all is appended.
        fileprivate mutating func conclude() -> Outcome {
            context.forgetClient()
            guard acks != 0 else { return hasRefused ? .close(.refusedRecords) : .silence }
            guard !goals.isEmpty else { return .reply(reply()) }
            return finish(in: context.loop).map(Outcome.reply) ?? .wait(self)
        }

        mutating func finish(in loop: LoopContext) -> Reply? {
            if acks == 1, nextLook.map(loop.isDue) ?? true { lookForController(in: loop) }
            let end = timeout.end(in: loop)
            if end != .nothing {
                let all: [Goal] = goals
                goals = all.filter { isOpen($0, after: end, in: loop) }
            }
            while let last = goals.popLast() {
                guard isOpen(last, after: end, in: loop) else { continue }
                goals.append(last)
                return nil
            }
            return reply()
        }

        /// Waits for no mark after a session without it or without a controller: it would not keep a leader for longer.
        private mutating func lookForController(in loop: LoopContext) {
            nextLook = .distantFuture
            guard goals.contains(where: \.batch.lacksMark) else { return }
            nextLook = loop.now.advanced(byMilliseconds: 100)
            let waitedMs: Int64 = loop.now.milliseconds(since: timeout.begun)
            guard
                waitedMs >= loop.configuration.membership.sessionTimeoutMs
                    || loop.broker.core.hasLostController
            else { return }
            goals.removeAll(where: \.batch.lacksMark)
        }

        /// Whether the records are waited for.
        ///
        /// If not, they are durable, or the answer says why they may not be.
        private mutating func isOpen(
            _ goal: Goal, after end: RequestDeadline.End, in loop: LoopContext
        ) -> Bool {
            do throws(ReplicaError) {
                guard try goal.replica.awaitsCommit(of: goal.batch, tell: loop.mailbox) else {
                    return false
                }
                guard end.covers(goal.replica) else { return true }
                fail(goal, .requestTimedOut)
            } catch {
                fail(goal, error.code)
            }
            return false
        }

        private mutating func fail(_ goal: Goal, _ error: ErrorCode) {
            var entry = response.responses[goal.topic].partitionResponses[goal.partition]
            entry.errorCode = error.rawValue
            nameLeader(of: .id(goal.replica.topicID), after: error, in: &entry)
            response.responses[goal.topic].partitionResponses[goal.partition] = entry
        }
    }
}

// MARK: - Appending

extension Produce.Pending {
    typealias Admission = ProducedBatch.Admission
    typealias Entry = ProduceResponse.Responses.PartitionResponses

    /// Appends what the request has for a topic, partition by partition: one that refuses keeps no
    /// other from taking its own (P-18).
    mutating func add(_ asked: ProduceRequest.TopicData, frame: inout MutableRawSpan) {
        var topic = ProduceResponse.Responses()
        topic.name = asked.name
        topic.topicId = asked.topicId
        topic.partitionResponses.reserveCapacity(asked.partitionData.count)
        response.responses.append(topic)
        if acks == -1, goals.isEmpty, asked.partitionData.count > 1 {
            goals.reserveCapacity(asked.partitionData.count)
        }
        let found = context.loop.find(RequestedTopic(asked, version: context.version))
        var position = Produce.BatchPosition(
            number: count, topic: response.responses.count - 1, partition: 0)
        var admission: Admission?
        for partition in asked.partitionData {
            var entry: Entry = Entry()
            if awaitingDescriptors.isEmpty, context.loop.hasDescriptors {
                entry = add(
                    partition, of: asked, to: found, at: position, nextCheck, &admission,
                    frame: &frame
                )
            } else {
                awaitingDescriptors.append(
                    .init(partition: partition, named: asked, position: position))
            }
            response.responses[position.topic].partitionResponses.append(entry)
            position.number += 1
            position.partition += 1
        }
        count = position.number
    }

    /// The validation state of a new batch.
    private var nextCheck: SchemaCheck { awaitingSchemas == nil ? .unjudged : .behindOthers }

    /// Appends the batches that waited for descriptors, while there are some; without `mayWait`, all of them.
    ///
    /// - Returns: how many.
    mutating func addAwaitingDescriptors(frame: inout MutableRawSpan, mayWait: Bool) -> Int {
        var count: Int = 0
        for batch in awaitingDescriptors {
            guard context.loop.hasDescriptors || !mayWait else { break }
            let found = context.loop.find(RequestedTopic(batch.named, version: context.version))
            var admission: Admission?
            let entry: Entry = add(
                batch.partition, of: batch.named, to: found, at: batch.position, nextCheck,
                &admission, frame: &frame)
            response.responses[batch.position.topic].partitionResponses[batch.position.partition] =
                entry
            count += 1
        }
        awaitingDescriptors.removeFirst(count)
        return count
    }

    /// Appends the batches that have passed the validator, and refuses the others.
    mutating func addValidated(mayWait: Bool) -> Int {
        var count: Int = 0
        while context.loop.hasDescriptors || !mayWait, let batch = awaitingSchemas?.takeNext() {
            // The validator may still read its copy, and the log writes into this one.
            let copy = batch.check.bytes
            var bytes = ByteBuffer(capacity: copy.count)
            unsafe bytes.append(copy.span.bytes)
            var frame = bytes.mutableBytes
            let check = SchemaCheck.judged(batch.refusal(in: context))
            var admission: Admission?
            let entry = add(
                batch.partition, of: batch.named, to: .success(batch.topic), at: batch.position,
                check, &admission, frame: &frame)
            response.responses[batch.position.topic].partitionResponses[batch.position.partition] =
                entry
            count += 1
        }
        if awaitingSchemas?.isTaken == true { awaitingSchemas = nil }
        return count
    }

    private mutating func add(
        _ asked: ProduceRequest.TopicData.PartitionData, of named: ProduceRequest.TopicData,
        to found: Result<TopicImage, UnknownTopic>, at position: Produce.BatchPosition,
        _ schemas: SchemaCheck, _ known: inout Admission?, frame: inout MutableRawSpan
    ) -> Entry {
        var entry = Entry()
        entry.index = asked.index
        do throws(ProduceRefusal) {
            let terms = terms[position.number]
            if case .refused(let refusal) = terms { throw refusal }
            let replica = try Produce.replica(of: found, asked.index, context)
            let admission: Admission = known ?? Admission(replica.configuration, in: context)
            known = admission
            do throws(ProduceRefusal) {
                let batch = try ProducedBatch.append(
                    asked.records, in: &frame, to: replica, by: admission, acks: acks, on: terms,
                    schemas: schemas, readAt: asked.readAt, budget: &conditionBytes, context
                ) { header in
                    SequencedBatch(header, of: named, found, partition: asked.index)
                        .judge(in: context.loop)
                }
                context.loop.noteAppend(of: asked.records.byteCount, to: replica)
                context.loop.count(
                    asked.records.byteCount, of: context.connection, in: try? found.get(),
                    areRead: false)
                context.loop.sample(
                    .init(
                        bytesIn: Int64(asked.records.byteCount),
                        recordsIn: batch.end.rawValue - batch.baseOffset.rawValue),
                    of: context.connection, in: try? found.get(), asked.index)
                if context.connection.mayBeHeldBack(afterBatchOf: asked.records.byteCount) {
                    let sequenced: SequencedBatch? = .init(asked, of: named, found, in: frame.bytes)
                    context.noteLimits(
                        ofBatch: asked.records.byteCount, in: replica,
                        isIdempotent: sequenced != nil)
                }
                note(batch, in: replica, at: position, &entry)
                if admission.isInput {
                    context.charge(rowsOf: batch, asked.records.byteCount, in: replica)
                }
            } catch {
                guard error.awaitsVerdict, case .success(let topic) = found else { throw error }
                let batches = awaitingSchemas ?? BatchesAwaitingSchemas(in: context.loop)
                batches.add(
                    asked, of: named, in: frame.bytes, to: replica, topic, at: position, context)
                awaitingSchemas = batches
            }
        } catch {
            // Every refusal passes here.
            if case .success(let topic) = found { error.report(at: topic, in: context) }
            let batch: SequencedBatch? = SequencedBatch(asked, of: named, found, in: frame.bytes)
            let told: ProduceRefusal = batch?.note(error, in: context.loop) ?? error
            refuse(told, RequestedTopic(named, version: context.version), &entry)
        }
        return entry
    }

    private mutating func note(
        _ batch: AppendedBatch, in replica: Replica, at position: Produce.BatchPosition,
        _ entry: inout Entry
    ) {
        entry.baseOffset = batch.baseOffset.rawValue
        entry.logAppendTimeMs = batch.logAppendTime?.rawValue ?? -1
        entry.logStartOffset = batch.logStartOffset.rawValue
        let awaitsMark: Bool = batch.lacksMark && context.image.clusterVersion >= 5
        if awaitsMark { context.broker.inSync.requestMark(of: replica) }
        guard batch.mustAwaitCommit || awaitsMark else { return }
        goals.append(
            Goal(
                replica: replica, batch: batch, topic: position.topic, partition: position.partition
            ))
    }

    private mutating func refuse(
        _ refusal: ProduceRefusal, _ topic: RequestedTopic, _ entry: inout Entry
    ) {
        hasRefused = true
        entry.errorCode = refusal.code.rawValue
        entry.errorMessage = refusal.message
        entry.baseOffset = refusal.checkedEnd.rawValue
        entry.recordErrors = name(refusal.problems)
        nameLeader(of: topic, after: refusal.code, in: &entry)
    }

    /// Tells the client where to send the records instead (KIP-951).
    fileprivate mutating func nameLeader(
        of topic: RequestedTopic, after error: ErrorCode, in entry: inout Entry
    ) {
        guard context.version >= 10,
            let leader = context.leader(
                after: error, topic, entry.index, addingTo: &response.nodeEndpoints)
        else { return }
        entry.currentLeader.leaderId = leader.id
        entry.currentLeader.leaderEpoch = leader.epoch.rawValue
    }

    /// Names records that are to blame, as many as the answer still has room for.
    private mutating func name(_ problems: [RecordProblem]) -> [Entry.RecordErrors] {
        guard context.version >= 8 else { return [] }
        let named = problems.prefix(RecordProblem.maxNamed - namedCount)
        namedCount += named.count
        return named.map { problem in
            var record = Entry.RecordErrors()
            record.batchIndex = problem.index
            record.batchIndexErrorMessage = problem.message
            return record
        }
    }
}

extension Produce {
    /// The replica to which a partition's records go.
    static func replica(
        of found: Result<TopicImage, UnknownTopic>, _ partition: Int32, _ context: RequestContext
    ) throws(ProduceRefusal) -> Replica {
        let topic: TopicImage
        switch found {
        case .success(let image): topic = image
        case .failure(let unknown): throw ProduceRefusal(unknown.code)
        }
        guard !topic.isInternal || context.header.clientID == adminClient else {
            throw ProduceRefusal(.invalidTopicException)
        }
        switch context.loop.route(topic, partition) {
        case .refused(let error): throw ProduceRefusal(error)
        case .here(let replica): return replica
        }
    }

    /// The client id that may write to the broker's own topics, as in Kafka (P-16).
    private static let adminClient = "__admin_client"
}

extension LoopContext {
    /// Whether another log may open its files, if need be after idle ones were closed.
    fileprivate var hasDescriptors: Bool {
        !descriptors.isShort || broker.disks.descriptors.relieve()
    }
}

extension RequestedTopic {
    /// The topic as a Produce of this version names it.
    init(_ asked: ProduceRequest.TopicData, version: Int16) {
        self = version >= 13 ? .id(asked.topicId) : .name(asked.name)
    }
}
