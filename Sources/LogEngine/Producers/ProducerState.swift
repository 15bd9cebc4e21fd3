package import KafkaProtocol
package import Syscalls

/// What a log knows of one producer.
package struct ProducerState: Equatable, Sendable {
    package internal(set) var epoch: ProducerEpoch
    /// The epoch of the coordinator that wrote its last marker; -1 before any.
    package internal(set) var coordinatorEpoch: Int32 = -1
    /// Where the transaction that it has open begins in this log.
    package var transactionStart: Offset?
    package internal(set) var batches = RecentBatches()
    /// When it last wrote, by the broker's clock.
    package internal(set) var lastWrite: Timestamp

    /// The base sequence that the producer's next batch must have.
    var nextSequence: Int32 {
        batches.last.map { Sequence.advance($0.lastSequence, by: 1) } ?? 0
    }

    /// Whether a batch continues an epoch of which the log has seen only markers.
    ///
    /// The earlier batches may have been deleted before this replica began, so the producer counts as unknown.
    func mayLackBatches(before header: RecordBatchHeader) -> Bool {
        batches.count == 0 && transactionStart == nil && header.producerEpoch == epoch
            && header.baseSequence != 0
    }

    /// Whether one of the recent batches lies before the open transaction, or no transaction is open.
    var hasEndedBatch: Bool {
        batches.count > 0 && transactionStart.map { batches[0].firstOffset < $0 } != false
    }

    /// Switches to `epoch`, and forgets the recent batches if that is a change.
    mutating func enter(_ epoch: ProducerEpoch) {
        guard epoch != self.epoch else { return }
        self.epoch = epoch
        batches.removeAll()
    }
}
