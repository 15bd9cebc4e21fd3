import ClusterCoordination
import KafkaProtocol
import Syscalls

extension Transaction {
    /// The result of an InitProducerId request.
    enum Beginning: Equatable {
        /// The producer uses this id and epoch from now on.
        case identity(ProducerIdentity)
        /// The open transaction is being aborted first, so the producer must retry.
        case aborting
    }

    /// InitProducerId: fences the previous producer, and aborts its open transaction (T-1, T-2).
    ///
    /// `expected` is the producer's current id and epoch, if the request has them (KIP-360). That producer may continue
    /// unless another has taken over, and a retry gets the same response. `fresh` replaces the producer id if its
    /// epochs are used up. `version` is the `transaction.version` for an abort.
    mutating func begin(
        expected: ProducerIdentity?, timeoutMs: Int32, fresh: ProducerID?, version: Int16,
        now: Timestamp
    ) throws(TransactionError) -> Beginning {
        guard !isEnding else { throw .concurrent }
        guard expected.map(isKnown) ?? true else { throw .fenced }
        guard state != .ongoing else {
            guard expected.map({ $0 == identity }) ?? true else { throw .fenced }
            // A producer that asks for its own next epoch aborts its own transaction.
            guard expected == nil || !isPrepared else { throw .prepared }
            try fence(version: version, fresh: fresh, now: now)
            return .aborting
        }
        try takeEpoch(expected: expected, fresh: fresh)
        self.timeoutMs = timeoutMs
        state = .empty
        partitions = []
        startTime = nil
        updateTime = now
        return .identity(identity)
    }

    /// Whether a producer may continue: it has the current producer id, or the previous one with its last epoch.
    private func isKnown(_ expected: ProducerIdentity) -> Bool {
        epoch == .none || expected.id == producerID
            || expected.id == previousProducerID && expected.epoch.isExhausted
    }

    private mutating func takeEpoch(
        expected: ProducerIdentity?, fresh: ProducerID?
    ) throws(TransactionError) {
        let isPresent = expected == nil || epoch == .none || expected?.epoch == epoch
        guard isPresent else {
            // A request with the previous epoch is a retry after a lost response. Any other epoch is fenced.
            guard expected?.epoch == lastEpoch else { throw .fenced }
            return
        }
        lastEpoch = expected == nil ? .none : epoch
        previousProducerID = producerID
        guard epoch.isExhausted else {
            epoch = epoch.next
            return
        }
        guard let fresh else { throw .loading }
        producerID = fresh
        epoch = .first
    }
}
