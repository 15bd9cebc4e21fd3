import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// Produce (key 0): appends record batches to partitions that this broker leads.
///
/// It is announced from version 0 on, because librdkafka before 2.11.1 would otherwise send its
/// data uncompressed, and answered from version 3 on.
///
/// ``Pending`` appends the batches and waits for their commit. Transactional writes are in `Produce+Transactions`, and
/// what waits for descriptors or the schema registry in ``UnfinishedProduce``.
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

extension RequestedTopic {
    /// The topic as a Produce of this version names it.
    init(_ asked: ProduceRequest.TopicData, version: Int16) {
        self = version >= 13 ? .id(asked.topicId) : .name(asked.name)
    }
}
