import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine

extension ReplicaError {
    /// What a client is told of a partition that refused a read or a write.
    var code: ErrorCode {
        switch self {
        case .notLeader: .notLeaderOrFollower
        case .fencedLeaderEpoch: .fencedLeaderEpoch
        case .unknownLeaderEpoch: .unknownLeaderEpoch
        case .notEnoughReplicas: .notEnoughReplicas
        case .offsetNotAvailable: .offsetNotAvailable
        case .policyViolation: .policyViolation
        case .closed(let closure): closure.code
        case .unknownLastFetchedEpoch: .offsetOutOfRange
        case .movedToTier: .offsetMovedToTieredStorage
        case .awaitsTier: .requestTimedOut
        case .tier: .kafkaStorageError
        case .log(let error): error.code
        }
    }
}

extension ClusterClosure {
    /// What a partition tells a client that it refuses; after a retriable error, the client asks for metadata.
    var code: ErrorCode { phase == .closed ? .notLeaderOrFollower : .policyViolation }
}

extension LogError {
    /// The Kafka error code for a failure of the log.
    ///
    /// A full or broken disk is KAFKA_STORAGE_ERROR, which clients retry. By then the disk may have
    /// space, or another broker may lead the partition.
    var code: ErrorCode {
        switch self {
        case .outOfRange: .offsetOutOfRange
        case .batchTooLarge: .messageTooLarge
        case .largerThanSegment: .recordListTooLarge
        case .outOfOrder: .unknownServerError
        case .corruptBatch: .corruptMessage
        case .full, .disk, .damaged, .outOfService: .kafkaStorageError
        case .producer(let error): error.code
        }
    }
}

extension ProducerStateError {
    var code: ErrorCode {
        switch self {
        case .outOfOrderSequence: .outOfOrderSequenceNumber
        // Upon this code every client sends the batch again, to the same broker.
        case .unknownProducer: .notEnoughReplicas
        // The clients that reuse sequences abort upon this code, and take a new epoch (KIP-360).
        case .reusedSequence: .unknownProducerId
        case .staleEpoch: .invalidProducerEpoch
        case .staleCoordinator: .transactionCoordinatorFenced
        case .outsideTransaction, .unverified: .invalidTxnState
        }
    }
}
