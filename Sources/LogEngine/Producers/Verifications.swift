internal import KafkaProtocol
internal import Syscalls

/// The permission to begin a transaction in a log, once the coordinator has said that it is open there.
///
/// A log never hands out the same twice. It lives in memory only.
package struct VerificationGuard: Equatable, Sendable {
    let number: UInt64
}

/// What must happen before a batch of a transaction is appended.
package enum TransactionCheck: Equatable, Sendable {
    /// The producer's transaction is already open in this log and epoch, so no verification is needed.
    case open
    /// The coordinator must verify the transaction; the guard is then passed to the append.
    case verify(VerificationGuard)
}

/// How a batch of a transaction is appended.
package struct TransactionalAppend: Equatable, Sendable {
    /// What ``PartitionLog/check(producerID:epoch:baseSequence:now:)`` gave before the coordinator
    /// was asked; nil where the transaction was open.
    package var verificationGuard: VerificationGuard?
    /// Whether the client speaks the newer protocol (Produce 12, TxnOffsetCommit 5; for a marker,
    /// transaction.version 2): each transaction has an epoch of its own.
    package var usesNewProtocol: Bool
    /// Set for a marker that another broker of Strom has sent.
    package var fence: MarkerFence?

    package init(
        verificationGuard: VerificationGuard? = nil, usesNewProtocol: Bool = false,
        fence: MarkerFence? = nil
    ) {
        self.fence = fence
        self.verificationGuard = verificationGuard
        self.usesNewProtocol = usesNewProtocol
    }
}

/// The producers whose transactions are being verified with their coordinators (KIP-890).
///
/// A transaction may end between the verification and the append. Its marker then invalidates the guard, so that a late
/// batch never begins a transaction that no coordinator knows.
struct Verifications: Sendable {
    private struct Verification {
        let verificationGuard: VerificationGuard
        let epoch: ProducerEpoch
        /// The first of the batches that wait: those behind it must not overtake it.
        var lowestSequence: Int32
    }

    private var byProducer = RecentProducers<Verification>()
    private var lastNumber: UInt64 = 0

    var count: Int { byProducer.count }

    /// The guard for a producer's batch; batches that wait together share one.
    mutating func begin(
        _ producerID: ProducerID, epoch: ProducerEpoch, baseSequence: Int32, now: Timestamp
    ) -> VerificationGuard {
        var verification: Verification
        if let known = byProducer[producerID], known.epoch >= epoch {
            verification = known
            if known.epoch == epoch {
                verification.lowestSequence = min(known.lowestSequence, baseSequence)
            }
        } else {
            lastNumber += 1
            verification = Verification(
                verificationGuard: VerificationGuard(number: lastNumber), epoch: epoch,
                lowestSequence: baseSequence)
        }
        byProducer.remember(verification, of: producerID, now: now)
        return verification.verificationGuard
    }

    /// Whether the guard is the producer's, and holds.
    func holds(_ verificationGuard: VerificationGuard?, of producerID: ProducerID) -> Bool {
        guard let verificationGuard else { return false }
        return byProducer[producerID]?.verificationGuard == verificationGuard
    }

    /// The lowest base sequence among the producer's batches that wait for verification in this epoch.
    func lowestSequence(of producerID: ProducerID, epoch: ProducerEpoch) -> Int32? {
        guard let known = byProducer[producerID], known.epoch == epoch else { return nil }
        return known.lowestSequence
    }

    /// Invalidates the producer's guard, because its transaction has begun or ended in this log.
    mutating func end(_ producerID: ProducerID) {
        byProducer.forget(producerID)
    }

    mutating func removeAll() {
        byProducer.removeAll()
    }

    /// Forgets those that were asked about so long ago.
    mutating func expire(after milliseconds: Int64, now: Timestamp) {
        byProducer.expire(after: milliseconds, now: now)
    }
}
