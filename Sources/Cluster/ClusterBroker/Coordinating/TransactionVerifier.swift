import Bytes
package import ClusterCoordination
import ClusterMetadata
import ClusterPeers
package import ClusterTransactions
import KafkaMessages
import KafkaProtocol
package import LogEngine

/// Checks with a coordinator on another broker that a partition is part of a producer's transaction (KIP-890).
///
/// Without the check, a late write could open a transaction in the log that no coordinator would ever end.
///
/// A transaction knows its topics only by name, so the request names their ids too. A coordinator that still sees an earlier
/// topic of that name refuses, because it would send the marker there, or send none after it has seen the deletion.
package final class TransactionVerifier: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// The broker that coordinates a transactional id; nil if it is this broker, or there is no coordinator.
    package func otherCoordinator(of transactionalID: String) -> Int32? {
        guard let topic = core.image.topics[TopicName.transactionState] else { return nil }
        let index = TransactionCoordinator.partition(
            of: transactionalID, count: Int32(topic.partitions.count))
        guard let leader = topic.partition(index)?.leader, leader >= 0, leader != core.nodeID else {
            return nil
        }
        return leader
    }

    /// Asks the coordinator to add partitions to a transaction or, with `verifyOnly`, whether they are in it.
    ///
    /// `done` is called once, on any thread; success means that the coordinator has stored the partition on disk. For
    /// each partition, `done` gets nil or the reason why the partition is not in the transaction.
    package func ask(
        _ coordinator: Int32, toAdd partitions: [TopicPartition], to transactionalID: String,
        by producer: ProducerIdentity, verifyOnly: Bool,
        _ done: @escaping @Sendable ([TransactionError?]) -> Void
    ) {
        let request = AddPartitionsToTxnRequest(
            partitions, in: core.image, to: transactionalID, by: producer, verifyOnly: verifyOnly)
        core.askBroker(coordinator, request, over: .verification, minimumVersion: 4) { response in
            let codes = response?.codes ?? [:]
            done(partitions.map { codes[$0].map(TransactionError.init(answered:)) ?? .loading })
        }
    }
}

extension TransactionError {
    /// Translates the error code of a remote coordinator; nil for no error.
    ///
    /// Codes that are not listed are treated as temporary and become ``loading``, which makes the client retry without
    /// looking for another coordinator.
    fileprivate init?(answered code: ErrorCode) {
        switch code {
        case .none: return nil
        case .concurrentTransactions: self = .concurrent
        case .invalidProducerIdMapping: self = .invalidMapping
        case .producerFenced, .invalidProducerEpoch: self = .fenced
        case .invalidTxnState: self = .invalidState
        case .transactionAbortable: self = .abortable
        case .invalidRequest: self = .invalidRequest
        case .unknownServerError: self = .tooManyPartitions
        case .policyViolation: self = .memoryFull
        default: self = .loading
        }
    }
}

extension AddPartitionsToTxnRequest {
    fileprivate init(
        _ partitions: [TopicPartition], in image: MetadataImage, to transactionalID: String,
        by producer: ProducerIdentity, verifyOnly: Bool
    ) {
        self.init()
        var transaction: Transactions = .init(
            transactionalId: transactionalID, producerId: producer.id.rawValue,
            producerEpoch: producer.epoch.rawValue, verifyOnly: verifyOnly)
        let topics = Dictionary(grouping: partitions, by: \.topic)
        transaction.topics = topics.map { name, partitions in
            Transactions.Topics(
                name: name, partitions: partitions.map(\.partition.rawValue),
                topicId: image.topics[name]?.id ?? .zero)
        }
        transactions = [transaction]
    }
}

extension AddPartitionsToTxnResponse {
    fileprivate var codes: [TopicPartition: ErrorCode] {
        var codes: [TopicPartition: ErrorCode] = [:]
        for topic in resultsByTransaction.flatMap(\.topicResults) {
            for partition in topic.resultsByPartition {
                let place = TopicPartition(
                    topic: topic.name,
                    partition: PartitionIndex(rawValue: partition.partitionIndex))
                codes[place] = ErrorCode(rawValue: partition.partitionErrorCode)
            }
        }
        return codes
    }
}
