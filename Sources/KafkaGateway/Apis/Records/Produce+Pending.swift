import ClusterBroker
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

extension Produce {
    /// The arrays of a loop's answered requests, for its next ones.
    ///
    /// A request keeps its arrays while it waits, so they are small enough for what the ledger counts of any wait.
    struct Arrays {
        var topics: SpareArrays<ProduceResponse.Responses> = .init(maxCount: 64, maxBytes: 256)
        var partitions: SpareArrays<Pending.Entry> = .init(maxCount: 64, maxBytes: 256)
        var goals: SpareArrays<Pending.Goal> = .init(maxCount: 64, maxBytes: 256)
    }

    /// A Produce whose response is being built; with acks=all it waits until its records are committed.
    struct Pending: Waiting {
        private var timeout: RequestDeadline
        /// When a write looks again at what no event tells of.
        ///
        /// With acks=1 that is whether the controller is lost, and with acks=all whether a hint may still come.
        private var nextLook: Instant?
        /// When the finished answer stops waiting for a hint.
        private var hintDeadline: Instant?
        /// Whether a partition did not take its records.
        var hasRefused = false
        var context: RequestContext
        let acks: Int16
        /// The batches that wait for the validator.
        var awaitingSchemas: BatchesAwaitingSchemas?
        /// The last batches of the request, if they wait for descriptors.
        var awaitingDescriptors: [BatchAwaitingDescriptor] = []
        let terms: Produce.Terms
        /// The partitions that were looked at.
        var count = 0
        /// The records that the answer names as being to blame.
        var namedCount = 0
        /// What the checks of its conditions may still read.
        var conditionBytes: Int = WriteCondition.maxRequestBytes
        var decompression: DecompressionBudget = DecompressionBudget()
        var response = ProduceResponse()
        /// The batches whose outcome is not known yet.
        var goals: [Goal] = []

        /// Records that are to become durable, and their position in the response.
        struct Goal {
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
            response.responses = context.loop.produceArrays.topics.take()
            response.responses.reserveCapacity(request.topicData.count)
            if acks == -1 { goals = context.loop.produceArrays.goals.take() }
        }

        var deadline: Instant { min(timeout.deadline, nextLook ?? .distantFuture) }

        /// The answer needs all batches, so it watches only the last; the others are mostly committed before that.
        var watched: [ObjectIdentifier] { goals.last.map { [ObjectIdentifier($0.replica)] } ?? [] }

        var isAwaitedAtStop: Bool { true }

        var allowsPipelining: Bool { true }

        var keptByteCount: Int { count * Self.goalByteCount }

        /// About what a partition takes while its Produce waits.
        private static let goalByteCount = 256
        /// Little beside the second for which such an answer has waited already.
        private static let hintLookMs: Int64 = 20

        /// The reply with the results so far; nothing is left of the request afterwards.
        private mutating func reply() -> Reply {
            defer { giveBackArrays() }
            if context.awaitsNudge { addHint() }
            return context.reply(response)
        }

        private mutating func giveBackArrays() {
            let loop: LoopContext = context.loop
            for topic in response.responses.indices {
                loop.produceArrays.partitions.giveBack(
                    &response.responses[topic].partitionResponses)
            }
            loop.produceArrays.topics.giveBack(&response.responses)
            loop.produceArrays.goals.giveBack(&goals)
        }

        /// Answers, or waits for the disks, when all is appended.
        mutating func conclude() -> Outcome {
            context.forgetClient()
            guard acks != 0 else {
                giveBackArrays()
                return hasRefused ? .close(.refusedRecords) : .silence
            }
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
            return acks == -1 && end == .nothing && awaitsHint(in: loop) ? nil : reply()
        }

        /// Keeps the finished answer back while a round of nudges is about to begin (``RoundForecast``).
        private mutating func awaitsHint(in loop: LoopContext) -> Bool {
            if let nextLook, !loop.isDue(nextLook) { return true }
            guard expectsHint() else { return false }
            let end: Instant =
                hintDeadline ?? loop.now.advanced(byMilliseconds: RoundForecast.maxWaitMs)
            hintDeadline = end
            nextLook = loop.now.advanced(byMilliseconds: Self.hintLookMs)
            return !loop.isDue(end)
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
