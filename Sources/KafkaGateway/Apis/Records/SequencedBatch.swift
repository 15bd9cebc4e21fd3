import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// A batch of an idempotent producer, which must not be stored while one before it is missing (I-10).
///
/// It is made only for a batch that is refused, that begins a transaction, or whose producer the log does not know.
/// ``LogEngine/RefusedBatches`` has the rules.
struct SequencedBatch {
    private let header: RecordBatchHeader
    private let stream: RefusedBatches.Stream
    private let topic: TopicImage?
    private let partition: Int32

    /// Returns nil unless the records are a batch with a producer id and a sequence number.
    init?(
        _ asked: ProduceRequest.TopicData.PartitionData, of named: ProduceRequest.TopicData,
        _ found: Result<TopicImage, UnknownTopic>, in frame: RawSpan
    ) {
        guard case .inFrame(let range) = asked.records, range.count >= RecordBatchHeader.byteCount,
            let header = RecordBatchHeader(frame, at: range.lowerBound), header.magic == 2,
            header.hasProducerID, header.baseSequence >= 0
        else { return nil }
        self.init(header, of: named, found, partition: asked.index)
    }

    init(
        _ header: RecordBatchHeader, of named: ProduceRequest.TopicData,
        _ found: Result<TopicImage, UnknownTopic>, partition: Int32
    ) {
        self.header = header
        self.partition = partition
        stream = .init(
            of: header, topicName: named.name, topicID: named.topicId, partition: partition)
        topic = try? found.get()
    }

    /// Notes that the batch is refused, and returns the error for the client.
    func note(_ refusal: ProduceRefusal, in loop: LoopContext) -> ProduceRefusal {
        let code: ErrorCode = loop.broker.refusedBatches.withLock { refused in
            refused.note(
                header, in: stream, topic: topic?.id, code: refusal.code,
                wasDoubted: refusal.isDoubted, now: loop.now)
        }
        guard code != refusal.code else { return refusal }
        var behind: ProduceRefusal = ProduceRefusal(code)
        behind.message = "The batch before this one was refused."
        return behind
    }

    /// Turns the first refusal for a gap at a new leader into one after which the batch comes again.
    ///
    /// librdkafka can send its next batch to the new leader before the one that the old leader has refused. Upon
    /// OUT_OF_ORDER_SEQUENCE_NUMBER it raises its epoch, and writes records twice. A transaction would only abort.
    func soften(_ refusal: ProduceRefusal, in context: RequestContext) -> ProduceRefusal {
        guard refusal.code == .outOfOrderSequenceNumber, context.connection.isFromLibrdkafka,
            !header.isTransactional, hadOtherLeader(in: context.loop),
            judge(in: context.loop) == .sendAgain
        else { return refusal }
        return ProduceRefusal(ReplicaError.log(.producer(.unknownProducer(header.producerID))))
    }

    /// Whether this batch may not begin its transaction, because the one before it is to be sent again.
    func overtakes(in loop: LoopContext) -> Bool {
        loop.broker.refusedBatches.withLock { $0.overtakes(header, in: stream) }
    }

    /// Decides about this batch where the log cannot tell whether one before it is still to come.
    func judge(in loop: LoopContext) -> RefusedBatches.Verdict {
        let hadOtherLeader: Bool = hadOtherLeader(in: loop)
        return loop.broker.refusedBatches.withLock { refused in
            refused.judge(
                header, in: stream, topic: topic?.id, hadOtherLeader: hadOtherLeader, now: loop.now)
        }
    }

    private func hadOtherLeader(in loop: LoopContext) -> Bool {
        // The replica learns of a new epoch before the loop does.
        let epoch = topic.flatMap { loop.broker.replica(of: $0.id, partition) }?.leaderEpoch
        let isNameReused = topic.map { loop.broker.deletedNames.contains($0.name) } ?? false
        return loop.image.brokers.count > 1 && (epoch?.rawValue != 0 || isNameReused)
    }
}
