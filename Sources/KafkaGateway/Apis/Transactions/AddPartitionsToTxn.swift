import Bytes
import ClusterCoordination
import ClusterMetadata
import ClusterTransactions
import Configuration
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// AddPartitionsToTxn (key 24): a transaction will write to partitions (T-6, T-7, KIP-98).
///
/// All of a transaction's are added or none: where one cannot be, the others are not attempted.
///
/// - v2: PRODUCER_FENCED (KIP-588)
/// - v4: from broker to broker: many transactions, which may only be asked about (KIP-890)
/// - v5: TRANSACTION_ABORTABLE (KIP-890)
/// - tagged: Strom's brokers add the topic's id
package enum AddPartitionsToTxn: Api {
    package static let key = ApiKey.addPartitionsToTxn
    package static let versions: ClosedRange<Int16> = 0...5

    package static func begin(
        _ request: AddPartitionsToTxnRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        // A broker's connection carries the requests of many producers, so none of them is held.
        guard context.version < 4 else {
            return add(request.transactions.map(Additions.init), context)
        }
        let asked: Additions = Additions(request)
        return AwaitedMarkers.outcome(
            of: asked.transactionalID, by: asked.producer, keptByteCount: 2 * frame.byteCount,
            context
        ) { add([asked], context) }
    }

    private static func add(_ additions: [Additions], _ context: RequestContext) -> Outcome {
        var asked: [Additions] = additions
        let goals = asked.indices.compactMap { asked[$0].attempt(in: context) }
        var late = asked
        for index in late.indices {
            late[index].fail(.coordinatorNotAvailable)
        }
        return AwaitedRecords.outcome(
            response(asked, context.version), after: goals, late: response(late, context.version),
            context)
    }

    private static func response(
        _ answered: [Additions], _ version: Int16
    ) -> AddPartitionsToTxnResponse {
        var response = AddPartitionsToTxnResponse()
        if version >= 4 {
            response.resultsByTransaction = answered.map(\.result)
        } else if let only = answered.first {
            response.resultsByTopicV3AndBelow = only.resultOfOldClients
        }
        return response
    }
}

/// What is to be added to one transaction, and what came of it.
private struct Additions {
    let transactionalID: String
    let producer: ProducerIdentity
    let isVerifyOnly: Bool
    private(set) var topics: [Topic]

    struct Topic {
        let name: String
        /// It is zero if the request has none.
        var id: Uuid = .zero
        var partitions: [(index: Int32, code: ErrorCode)]
    }

    init(_ asked: AddPartitionsToTxnRequest.Transactions) {
        transactionalID = asked.transactionalId
        producer = ProducerIdentity(asked.producerId, asked.producerEpoch)
        isVerifyOnly = asked.verifyOnly
        topics = asked.topics.map { topic in
            Topic(
                name: topic.name, id: topic.topicId,
                partitions: topic.partitions.map { ($0, .none) })
        }
    }

    /// The one transaction that a client asks about.
    init(_ asked: AddPartitionsToTxnRequest) {
        transactionalID = asked.v3AndBelowTransactionalId
        producer = ProducerIdentity(asked.v3AndBelowProducerId, asked.v3AndBelowProducerEpoch)
        isVerifyOnly = false
        topics = asked.v3AndBelowTopics.map { topic in
            Topic(name: topic.name, partitions: topic.partitions.map { ($0, .none) })
        }
    }

    private var partitions: [TopicPartition] {
        topics.flatMap { topic in
            topic.partitions.map { partition in
                TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: partition.index))
            }
        }
    }
}

// MARK: - Asking the coordinator

extension Additions {
    /// Adds the partitions, or asks about them.
    ///
    /// - Returns: what must be committed before that is told; nil where nothing came of it.
    mutating func attempt(in context: RequestContext) -> CommitGoal? {
        guard !refuseUnknown(context.image) else { return nil }
        do throws(TransactionError) {
            let transactions = try context.transactions(of: transactionalID)
            guard isVerifyOnly else {
                let added = try transactions.add(
                    partitions, to: transactionalID, by: producer,
                    clientVersion: context.version >= 4 ? 2 : 0,
                    holding: topics.map(\.name).filter {
                        context.image.topics[$0]?.scaling?.attempt?.phase ?? .copying != .copying
                    }, now: context.loop.now,
                    wallTime: context.loop.wallTime)
                return transactions.goal(added.goal)
            }
            let verified = try transactions.verify(partitions, of: transactionalID, by: producer)
            take(verified.value, knowsAborting: context.version >= 5)
            return transactions.goal(verified.goal)
        } catch {
            fail(error.code(knowsFencing: context.version >= 2))
            return nil
        }
    }

    /// Where a partition does not exist, nothing is attempted.
    private mutating func refuseUnknown(_ image: MetadataImage) -> Bool {
        func isKnown(_ topic: Topic, _ index: Int32) -> Bool {
            guard let known = image.topics[topic.name], topic.id.isZero || topic.id == known.id
            else { return false }
            return 0..<known.partitions.count ~= Int(index)
        }
        let isComplete = topics.allSatisfy { topic in
            topic.partitions.allSatisfy { isKnown(topic, $0.index) }
        }
        guard !isComplete else { return false }
        set { topic, index in
            isKnown(topic, index) ? .operationNotAttempted : .unknownTopicOrPartition
        }
        return true
    }

    /// The same code for all that has none yet.
    mutating func fail(_ code: ErrorCode) {
        for topic in topics.indices {
            for index in topics[topic].partitions.indices
            where topics[topic].partitions[index].code == .none {
                topics[topic].partitions[index].code = code
            }
        }
    }

    private mutating func take(_ answers: [TransactionError?], knowsAborting: Bool) {
        var answers = answers.makeIterator()
        set { _, _ in
            guard let refusal = answers.next() ?? nil else { return .none }
            return refusal == .abortable && !knowsAborting ? .invalidTxnState : refusal.code
        }
    }

    private mutating func set(_ code: (Topic, Int32) -> ErrorCode) {
        for topic in topics.indices {
            let asked = topics[topic]
            for index in asked.partitions.indices {
                topics[topic].partitions[index].code = code(asked, asked.partitions[index].index)
            }
        }
    }
}

// MARK: - Telling

extension Additions {
    typealias Response = AddPartitionsToTxnResponse

    var result: Response.ResultsByTransaction {
        var result: Response.ResultsByTransaction = .init(transactionalId: transactionalID)
        result.topicResults = topics.map { topic in
            var row: Response.ResultsByTransaction.TopicResults = .init(name: topic.name)
            row.resultsByPartition = topic.partitions.map { index, code in
                Response.ResultsByTransaction.TopicResults.ResultsByPartition(
                    partitionIndex: index, partitionErrorCode: code.rawValue)
            }
            return row
        }
        return result
    }

    var resultOfOldClients: [Response.ResultsByTopicV3AndBelow] {
        topics.map { topic in
            var row: Response.ResultsByTopicV3AndBelow = .init(name: topic.name)
            row.resultsByPartition = topic.partitions.map { index, code in
                Response.ResultsByTopicV3AndBelow.ResultsByPartition(
                    partitionIndex: index, partitionErrorCode: code.rawValue)
            }
            return row
        }
    }
}
