internal import Bytes
internal import ClusterCoordination
internal import ClusterMetadata
internal import ClusterPeers
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import Syscalls

/// A call on the wire. The versions tell the broker which protocol the client speaks (KIP-890).
extension TransactionCall {
    typealias Encoded = EncodedRequest<TransactionAnswer>

    /// The requests that go over one connection, without waiting for replies: records go in batches of one.
    ///
    /// Offsets are those of `source`, for the group that has the name of the transactional id.
    func requests(source: TopicPartition, now: Timestamp) -> [Encoded] {
        switch request {
        case .begin(let expected, let timeoutMs): [initProducer(as: expected, timeoutMs: timeoutMs)]
        case .add(let partition) where partition.topic == TopicName.consumerOffsets: [addOffsets()]
        case .add(let partition): [add(partition)]
        case .produce(let partition, let transaction, let first, let count, let sequence):
            (0..<count).map { index in
                produce(
                    "\(transaction):\(first + index)", sequence: sequence + Int32(index),
                    to: partition, now: now)
            }
        case .commitOffset(let offset): [commit(offset, of: source)]
        case .end(let commits): [end(commits: commits)]
        }
    }

    private func initProducer(as expected: ProducerIdentity?, timeoutMs: Int32) -> Encoded {
        var request = InitProducerIdRequest()
        request.transactionalId = transactionalID
        request.transactionTimeoutMs = timeoutMs
        request.producerId = expected?.id.rawValue ?? -1
        request.producerEpoch = expected?.epoch.rawValue ?? -1
        return Encoded(request) { reply in
            let response = reply.response
            return TransactionAnswer(
                response.errorCode, response.producerId, response.producerEpoch)
        }
    }

    private func add(_ partition: TopicPartition) -> Encoded {
        var topic = AddPartitionsToTxnRequest.V3AndBelowTopics()
        topic.name = partition.topic
        topic.partitions = [partition.partition.rawValue]
        var request = AddPartitionsToTxnRequest()
        request.v3AndBelowTransactionalId = transactionalID
        request.v3AndBelowTopics = [topic]
        request.v3AndBelowProducerId = identity.id.rawValue
        request.v3AndBelowProducerEpoch = identity.epoch.rawValue
        return Encoded(request, version: 3) { reply in
            let result = reply.response.resultsByTopicV3AndBelow[0].resultsByPartition[0]
            return TransactionAnswer(ofCoordinator: result.partitionErrorCode)
        }
    }

    private func addOffsets() -> Encoded {
        var request = AddOffsetsToTxnRequest()
        request.transactionalId = transactionalID
        request.groupId = transactionalID
        request.producerId = identity.id.rawValue
        request.producerEpoch = identity.epoch.rawValue
        return Encoded(request) { TransactionAnswer(ofCoordinator: $0.response.errorCode) }
    }

    private func produce(
        _ value: String, sequence: Int32, to partition: TopicPartition, now: Timestamp
    ) -> Encoded {
        var builder = RecordBatchBuilder()
        builder.header.attributes.isTransactional = true
        builder.header.producerID = identity.id
        builder.header.producerEpoch = identity.epoch
        builder.header.baseSequence = sequence
        builder.append(timestamp: now.rawValue, key: nil, value: Array(value.utf8))
        let request = ProduceRequest(
            builder.finish(), to: partition, transactionalID: transactionalID)
        return Encoded(request, version: isNewProtocol ? 12 : 11) { reply in
            TransactionAnswer(ofPartition: ProduceAnswer(reply.response).error.rawValue)
        }
    }

    private func commit(_ offset: Int64, of source: TopicPartition) -> Encoded {
        var partition = TxnOffsetCommitRequest.Topics.Partitions()
        partition.partitionIndex = source.partition.rawValue
        partition.committedOffset = offset
        var topic = TxnOffsetCommitRequest.Topics()
        topic.name = source.topic
        topic.partitions = [partition]
        var request = TxnOffsetCommitRequest()
        request.transactionalId = transactionalID
        request.groupId = transactionalID
        request.producerId = identity.id.rawValue
        request.producerEpoch = identity.epoch.rawValue
        request.topics = [topic]
        return Encoded(request, version: isNewProtocol ? 5 : 4) { reply in
            TransactionAnswer(ofPartition: reply.response.topics[0].partitions[0].errorCode)
        }
    }

    private func end(commits: Bool) -> Encoded {
        var request = EndTxnRequest()
        request.transactionalId = transactionalID
        request.committed = commits
        request.producerId = identity.id.rawValue
        request.producerEpoch = identity.epoch.rawValue
        return Encoded(request, version: isNewProtocol ? 5 : 4) { reply in
            let response = reply.response
            return TransactionAnswer(
                response.errorCode, response.producerId, response.producerEpoch)
        }
    }
}

/// What a client makes of error codes.
extension TransactionAnswer {
    private static let retried: [ErrorCode] = [
        .notCoordinator, .coordinatorLoadInProgress, .coordinatorNotAvailable,
        .concurrentTransactions, .notLeaderOrFollower, .notEnoughReplicas,
        .notEnoughReplicasAfterAppend, .requestTimedOut, .kafkaStorageError,
        .unknownTopicOrPartition,
        // The broker's clock has jumped; the next attempt takes its new time.
        .invalidTimestamp,
    ]

    fileprivate init(ofCoordinator code: Int16) {
        switch ErrorCode(rawValue: code) {
        case .none: self = .done
        case let error where Self.retried.contains(error): self = .tryAgain
        case .transactionAbortable: self = .abort("\(ErrorCode.transactionAbortable)")
        case let error: self = .fenced("\(error)")
        }
    }

    fileprivate init(ofPartition code: Int16) {
        let error = ErrorCode(rawValue: code)
        let mustAbort = [.outOfOrderSequenceNumber, .invalidTxnState, .unknownProducerId]
            .contains(error)
        self = mustAbort ? .abort("\(error)") : Self(ofCoordinator: code)
    }

    fileprivate init(_ code: Int16, _ id: Int64, _ epoch: Int16) {
        let identity = ProducerIdentity(
            id: ProducerID(rawValue: id), epoch: ProducerEpoch(rawValue: epoch))
        self = code == 0 ? .identity(identity) : Self(ofCoordinator: code)
    }

    /// The answer to a call, from those to its requests.
    ///
    /// As in librdkafka, a batch that is to be sent again counts as delivered when a later one is acknowledged.
    init(of answers: [TransactionAnswer]) {
        let last = answers[answers.count - 1]
        let failure = answers.first { if case .done = $0 { false } else { true } } ?? last
        if case (.tryAgain, .done) = (failure, last) { self = .done } else { self = failure }
    }
}
