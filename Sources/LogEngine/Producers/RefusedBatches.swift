package import Bytes
package import KafkaProtocol
package import Syscalls

/// Remembers the refused batches of idempotent producers, so that later batches cannot overtake them.
///
/// A producer sends up to five batches before it gets the first response. Once one is refused, the later ones must be
/// refused too, because librdkafka takes the success of a batch for the success of all before it (I-10). A log ensures
/// this for the producers that it knows, with two exceptions, in which this type decides. An unknown producer may begin with
/// any sequence (I-4). And a transaction that reuses the sequences of an aborted one may have a later batch that fits the log.
///
/// It relies on one fact: a client that retries begins with its oldest batch. So a batch that may have overtaken
/// another is refused once, and admitted when it comes again.
package struct RefusedBatches: Sendable {
    /// The batches of a producer in one epoch for one partition, which need not exist.
    package struct Stream: Hashable, Sendable {
        private let topicName: String
        private let topicID: Uuid
        private let partition: Int32
        private let producer: ProducerID
        private let epoch: ProducerEpoch

        /// The topic is as the request names it: the name is empty, or the id is zero.
        package init(
            of header: RecordBatchHeader, topicName: String, topicID: Uuid, partition: Int32
        ) {
            // No topic has a longer name.
            self.topicName = topicName.utf8.count < 256 ? topicName : ""
            self.topicID = topicID
            self.partition = partition
            producer = header.producerID
            epoch = header.producerEpoch
        }
    }

    /// What becomes of the batch of a producer that the log does not know.
    package enum Verdict: Equatable, Sendable {
        case admitted
        /// The batch before it was refused just now.
        case outOfOrder
        /// A batch before it may be missing.
        case sendAgain
    }

    /// Refused batches that follow each other.
    private struct Run {
        let firstSequence: Int32
        /// The number of their records.
        var length: Int32
        /// When the first was refused.
        let since: Instant
        /// The topic that had the name then; nil if there was none.
        let topic: Uuid?
        /// Whether the first was refused only so that it comes again.
        let wasDoubted: Bool
        /// The sequence behind the batch that was refused last, and the code that it got; nil once a transaction has begun.
        var last: (nextSequence: Int32, code: ErrorCode)?

        func distance(to sequence: Int32) -> Int32 {
            Sequence.distance(from: firstSequence, to: sequence)
        }
    }

    /// The largest number of streams.
    static let limit = 10_000

    private var runs: [Stream: Run] = [:]
    /// Whether every refusal since the start is in ``runs``, unless its producer has got on since.
    private var isComplete = true
    private var sweptAt: Instant?
    /// For so long a refused batch is expected to come again; after that another broker may have taken it.
    private let timeoutMs: Int64

    /// Logs forget their producers after `producerExpirationMs`.
    package init(producerExpirationMs: Int64) {
        timeoutMs = min(30_000, producerExpirationMs)
    }

    /// Notes that a batch for `topic` is refused with `code`; `wasDoubted` if that was for ``Verdict/sendAgain``.
    ///
    /// - Returns: the code for the client. A batch that is out of order only because the one before it must be
    ///   sent again is told to come again too. Upon OUT_OF_ORDER_SEQUENCE_NUMBER librdkafka would raise its epoch
    ///   for all partitions, and no broker could then recognize the batches that it repeats.
    @discardableResult
    package mutating func note(
        _ header: RecordBatchHeader, in stream: Stream, topic: Uuid?,
        code: ErrorCode = .outOfOrderSequenceNumber, wasDoubted: Bool = false, now: Instant
    ) -> ErrorCode {
        let count = Sequence.advance(header.lastOffsetDelta, by: 1)
        var last = (nextSequence: Sequence.advance(header.baseSequence, by: count), code: code)
        // A batch that comes again without the one before it is out of order: its client has given that one up.
        if code == .outOfOrderSequenceNumber, let before = runs[stream]?.last,
            before.nextSequence == header.baseSequence
        {
            last.code = Self.code(behind: before.code)
        }
        if let run = runs[stream], continues(run, header, topic: topic, now: now) {
            let end = Sequence.advance(run.distance(to: header.baseSequence), by: count)
            runs[stream]?.length = max(run.length, end)
            runs[stream]?.last = last
        } else if runs[stream] != nil || makeRoom(now: now) {
            runs[stream] = Run(
                firstSequence: header.baseSequence, length: count, since: now, topic: topic,
                wasDoubted: wasDoubted, last: last)
        } else if code == .outOfOrderSequenceNumber {
            // The batch before it may have found no room here either. Once there is room, the truth is told.
            return .notEnoughReplicas
        }
        return last.code
    }

    /// The code for a batch that follows one which was refused with `code`.
    private static func code(behind code: ErrorCode) -> ErrorCode {
        switch code {
        // librdkafka's commit blocks until its timeout if one batch has failed for good, and another is to be sent again.
        case .kafkaStorageError, .unknownProducerId: code
        // Upon NOT_ENOUGH_REPLICAS every client sends the batch again, to the same broker.
        case .notEnoughReplicas, .notLeaderOrFollower, .leaderNotAvailable,
            .unknownTopicOrPartition, .unknownTopicId, .requestTimedOut, .concurrentTransactions:
            .notEnoughReplicas
        default: .outOfOrderSequenceNumber
        }
    }

    /// Whether a batch that would begin a transaction follows one that is to be sent again; the caller notes a refusal.
    package mutating func overtakes(_ header: RecordBatchHeader, in stream: Stream) -> Bool {
        guard let last = runs[stream]?.last else { return false }
        guard last.nextSequence == header.baseSequence else {
            runs[stream]?.last = nil
            return false
        }
        let code: ErrorCode = Self.code(behind: last.code)
        return code == .notEnoughReplicas || code == .kafkaStorageError
    }

    /// Decides about a batch of a producer that the log does not know; the caller notes a refusal.
    ///
    /// `hadOtherLeader` is whether another broker may have refused or lost an earlier batch.
    package mutating func judge(
        _ header: RecordBatchHeader, in stream: Stream, topic: Uuid?, hadOtherLeader: Bool,
        now: Instant
    ) -> Verdict {
        guard let run = runs[stream] else {
            let isFirst = header.baseSequence == 0 || isComplete && !hadOtherLeader
            return isFirst ? .admitted : .sendAgain
        }
        guard run.distance(to: header.baseSequence) > 0 else {
            runs[stream] = nil
            return .admitted
        }
        // OUT_OF_ORDER_SEQUENCE_NUMBER has librdkafka abort a transaction, and give up if nothing is missing.
        let isCertain = continues(run, header, topic: topic, now: now) && !run.wasDoubted
        return isCertain && !header.isTransactional ? .outOfOrder : .sendAgain
    }

    private func continues(
        _ run: Run, _ header: RecordBatchHeader, topic: Uuid?, now: Instant
    ) -> Bool {
        let distance = run.distance(to: header.baseSequence)
        return distance > 0 && distance <= run.length && (run.topic == nil || run.topic == topic)
            && now.milliseconds(since: run.since) < timeoutMs
    }

    /// Forgets old refusals if there are too many; recent ones stay, so that their batches are admitted.
    ///
    /// - Returns: whether there is room for one more.
    private mutating func makeRoom(now: Instant) -> Bool {
        guard runs.count >= Self.limit else { return true }
        isComplete = false
        guard sweptAt.map({ now.milliseconds(since: $0) >= 1000 }) ?? true else { return false }
        sweptAt = now
        runs = runs.filter { now.milliseconds(since: $0.value.since) < timeoutMs }
        return runs.count < Self.limit
    }
}
