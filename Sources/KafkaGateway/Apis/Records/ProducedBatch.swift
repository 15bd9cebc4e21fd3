import Bytes
import ClusterCoordination
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Takes one batch of a Produce request from the network buffer into the partition's log.
enum ProducedBatch {
    /// What a topic asks of its batches; a request reads it once for all partitions.
    struct Admission {
        fileprivate let rules: BatchRules
        fileprivate let validation: SchemaValidation?
        fileprivate let partitioner: KeyPartitioner?
        fileprivate let scaling: TopicScaling?
        fileprivate let isMerged: Bool
        let isInput: Bool

        init(_ topic: TopicConfiguration, in context: RequestContext) {
            rules = BatchRules(topic, in: context)
            partitioner = topic.definition.partitioning.hash
            scaling = topic.definition.state.scaling
            isMerged = topic.definition.isMerged
            isInput = topic.definition.mergeInput != nil
            validation = topic.neededValidation(in: context.loop)
        }
    }

    /// Checks the batch by the rules of its topic, and appends it; the caller notes the append.
    ///
    /// The batch is appended directly from the request's frame, unless the topic requires another codec. If the log has
    /// no state for the producer, `judge` decides whether the append is repeated with that producer admitted, or
    /// refused. Unless `readAt` is negative, the batch has a ``WriteCondition``.
    static func append(
        _ records: Records, in frame: inout MutableRawSpan, to replica: Replica,
        by admission: Admission, acks: Int16,
        on terms: Produce.BatchTerms, schemas: SchemaCheck, readAt: Int64, budget: inout Int,
        decompression: inout DecompressionBudget, _ context: RequestContext,
        judge: (RecordBatchHeader) -> RefusedBatches.Verdict
    ) throws(ProduceRefusal) -> AppendedBatch {
        guard case .inFrame(let range) = records else {
            throw ProduceRefusal(RecordBatchError.missing)
        }
        if admission.isMerged { throw ProduceRefusal(writingToMerged: replica.partition.topic) }
        let memory = context.loop.memory
        try decompression.admit(batchOf: range.count, limit: memory.maxExpandedBytes)
        var known: KnownSchemas?
        if let validation = admission.validation {
            known = try schemas.known(to: replica, validation, in: context.loop)
        }
        var rules: BatchRules = admission.rules
        if let partitioner = admission.partitioner,
            let count = admission.scaling?.visibleCount.map(Int.init)
                ?? context.image.topics[replica.topicID]?.partitions.count
        {
            rules.keyFilter = PartitionKeyFilter(
                partitioner, partition: replica.partition.partition.rawValue, of: count)
        }
        let knownPartitionCount: Int = rules.keyFilter?.partitionCount ?? 0
        var transactional: ProducerIdentity?
        if let scaling = admission.scaling,
            let header = RecordBatchHeader(frame.bytes, at: range.lowerBound)
        {
            if replica.has(header) {
                // A batch that was appended before a switch may have keys that have left since.
                rules.keyFilter = nil
            } else if header.isTransactional {
                let producer = ProducerIdentity(id: header.producerID, epoch: header.producerEpoch)
                if scaling.attempt?.phase == .closed
                    || context.connection.refusedProducer == producer
                {
                    throw refusal(ofTransactionOf: producer, context)
                }
                transactional = producer
            }
        }
        var rewritten = ByteBuffer()
        let header: RecordBatchHeader
        do throws(ProduceRefusal) {
            // An input has no rows, and a rescaled topic has no misplaced ones.
            header = try admit(
                &frame, at: range, by: rules, of: known,
                deletingIn: admission.isInput || admission.scaling?.steps.isEmpty == false
                    ? nil : replica,
                taking: {
                    decompression.noteStep()
                    memory.expand(to: $0)
                }, rewriteInto: &rewritten, context)
        } catch let refusal {
            guard let step = admission.scaling?.steps.last, refusal.isOfMisplacedKey else {
                throw refusal
            }
            if let transactional {
                throw context.isRecent(switchMs: step.timeMs)
                    ? Self.refusal(ofTransactionOf: transactional, context) : refusal
            }
            guard
                context.connection.redirections[replica.topicID].map({
                    $0.count != knownPartitionCount
                        || context.loop.now.milliseconds(since: $0.time) > 5000
                }) ?? true
            else { throw refusal }
            context.connection.redirections[replica.topicID] = (
                knownPartitionCount, context.loop.now
            )
            // The producer may still use the old number of partitions, and this error makes it ask for the new one.
            throw ProduceRefusal(.notLeaderOrFollower)
        }
        // A damaged batch is refused as damaged, whatever its records seem to contain.
        if case .judged(let refusal?) = schemas { throw refusal }
        var transaction: TransactionalAppend?
        if case .inTransaction(let append) = terms { transaction = append }
        var unknown: UnknownProducers = .refuse
        var condition: WriteCondition?
        if readAt >= 0 {
            condition = try WriteCondition(
                of: frame.bytes.extracting(range), readAt: Offset(rawValue: readAt)
            ) { memory.expand(to: $0) }
        }
        while true {
            let end: Offset? = try condition?.check(in: replica, budget: &budget) {
                memory.expand(to: $0)
            }
            do throws(ReplicaError) {
                guard rewritten.isEmpty else {
                    var bytes = rewritten.mutableBytes
                    return try replica.appendUnsynced(
                        &bytes, batchAt: 0..<header.byteCount, header: header, requiredAcks: acks,
                        now: context.loop.wallTime, transaction: transaction,
                        unknown: unknown, knownPartitionCount: knownPartitionCount, at: end)
                }
                return try replica.appendUnsynced(
                    &frame, batchAt: range.lowerBound..<range.lowerBound + header.byteCount,
                    header: header, requiredAcks: acks, now: context.loop.wallTime,
                    transaction: transaction, unknown: unknown,
                    knownPartitionCount: knownPartitionCount, at: end)
            } catch .offsetNotAvailable where end != nil {
                // Another event loop has appended since the check.
                continue
            } catch {
                let refusal = ProduceRefusal(error)
                guard refusal.isDoubted else { throw refusal }
                switch judge(header) {
                case .admitted: unknown = .admit
                case .outOfOrder: throw ProduceRefusal(.outOfOrderSequenceNumber)
                case .sendAgain: throw refusal
                }
            }
        }
    }

    /// Checks a batch by the rules; with a `replica`, misplaced tombstones pass if they delete rows of that one.
    private static func admit(
        _ frame: inout MutableRawSpan, at range: Range<Int>, by rules: BatchRules,
        of known: KnownSchemas?,
        deletingIn replica: Replica?, taking memory: Decompression.Memory,
        rewriteInto rewritten: inout ByteBuffer, _ context: RequestContext
    ) throws(ProduceRefusal) -> RecordBatchHeader {
        do throws(RecordBatchError) {
            return try RecordBatch.admit(
                &frame, at: range, by: rules, of: known,
                now: context.loop.wallTime.rawValue,
                taking: memory, rewriteInto: &rewritten)
        } catch {
            let refusal: ProduceRefusal = ProduceRefusal(error)
            guard refusal.isOfMisplacedKey, let replica, let keyFilter = rules.keyFilter else {
                throw refusal
            }
            try MisplacedTombstones.check(
                frame.bytes.extracting(range), for: replica, keyFilter, after: refusal, context)
            var rest: BatchRules = rules
            rest.keyFilter = nil
            return try admit(
                &frame, at: range, by: rest, of: known, deletingIn: nil, taking: memory,
                rewriteInto: &rewritten, context)
        }
    }

    /// Fails a transaction that has met the switch of a rescaling, so that its producer can abort it at once.
    ///
    /// librdkafka's commit blocks until the transaction's timeout if one batch has failed and another waits to be sent
    /// again. So no batch of the transaction may get a retriable error. After INVALID_RECORD, librdkafka also keeps the gap
    /// in its sequence numbers, and the next transaction would block. UNKNOWN_PRODUCER_ID makes it take a new epoch.
    private static func refusal(
        ofTransactionOf producer: ProducerIdentity, _ context: RequestContext
    )
        -> ProduceRefusal
    {
        let needsEpoch: Bool = context.connection.isFromLibrdkafka
        if needsEpoch { context.connection.refusedProducer = producer }
        var refusal: ProduceRefusal = ProduceRefusal(
            needsEpoch ? .unknownProducerId : .invalidRecord)
        refusal.message =
            "The topic is getting more partitions, or has just got them. Abort the transaction, and repeat it."
        return refusal
    }
}

extension BatchRules {
    /// Collects the rules for produced batches from the topic's settings and the request's version.
    init(_ topic: TopicConfiguration, in context: RequestContext) {
        self.init()
        expansionLimit = context.loop.memory.maxExpandedBytes
        maxBatchBytes = topic.maxMessageBytes
        allowsZstd = context.version >= 7
        requiresKeys = topic.isCompacted || topic.definition.mergeInput != nil
        requiresValues = topic.definition.deletes == .refuse
        timestampType = topic.messageTimestampType == .createTime ? .createTime : .logAppendTime
        timestampBeforeMaxMs = topic.messageTimestampBeforeMaxMs
        timestampAfterMaxMs = topic.messageTimestampAfterMaxMs
        compression = Compression(topic)
    }
}

extension Compression {
    /// The compression that a topic requires; nil for `compression.type=producer`.
    fileprivate init?(_ topic: TopicConfiguration) {
        switch topic.compressionType {
        case .producer: return nil
        case .uncompressed: self.init(.none)
        case .gzip: self.init(.gzip, level: topic.compressionGzipLevel)
        case .snappy: self.init(.snappy)
        case .lz4: self.init(.lz4, level: topic.compressionLZ4Level)
        case .zstd: self.init(.zstd, level: topic.compressionZstdLevel)
        }
    }
}

extension TopicDefinition.Partitioning {
    /// The hash that the topic demands of its producers.
    fileprivate var hash: KeyPartitioner? {
        switch self {
        case .auto, .custom: nil
        case .murmur2: .murmur2
        case .crc32: .crc32
        case .fnv1a: .fnv1a
        }
    }
}
