package import KafkaProtocol

/// Why a producer's batch is not taken.
package enum ProducerStateError: Error, Equatable, Sendable {
    /// It does not follow the producer's last one (OUT_OF_ORDER_SEQUENCE_NUMBER).
    case outOfOrderSequence(ProducerID, expected: Int32, found: Int32)
    /// A transactional batch goes back to sequences of a transaction that has ended (UNKNOWN_PRODUCER_ID).
    ///
    /// librdkafka reuses them if it aborts while a batch that the log has stored waits for its retry.
    case reusedSequence(ProducerID)
    /// The log does not know the producer, so it cannot tell whether a batch is missing: see ``RefusedBatches``.
    case unknownProducer(ProducerID)
    /// A producer of the same id with a higher epoch was here before (INVALID_PRODUCER_EPOCH).
    case staleEpoch(ProducerID, current: ProducerEpoch, found: ProducerEpoch)
    /// A coordinator with a higher epoch was here before (TRANSACTION_COORDINATOR_FENCED).
    case staleCoordinator(current: Int32, found: Int32)
    /// It is not part of the transaction that its producer has open (INVALID_TXN_STATE).
    case outsideTransaction(ProducerID)
    /// The batch would open a transaction that was not verified with the coordinator, or has ended since
    /// (INVALID_TXN_STATE).
    case unverified(ProducerID)
}
