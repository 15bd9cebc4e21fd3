import ClusterBroker
import ClusterCoordination
import ClusterReplication
import ClusterTransactions
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// Partitions on their way into a producer's transaction: what must have happened before its first batches
/// are appended there (KIP-890).
///
/// For clients of the newer protocol the coordinator adds them; for older ones it tells whether they were
/// added. A ``Waiting`` asks ``proceed(in:)`` until it has an answer (``DelayedWrite`` does). The
/// guards that the logs gave out before go with the appends: a marker that comes between makes them void.
/// In the newer protocol, those of the transaction before may come late enough for that: so guards are renewed before the
/// coordinator is asked again, and it is asked again where they did not outlast its answer. In the older one, the marker may have
/// ended the request's own transaction, and the coordinator would answer for the next one. So the client must send it again.
struct TransactionVerification: Prerequisite {
    private let partitions: [TopicPartition]
    private let renewGuards: (Timestamp) -> Bool
    private let producer: TransactionalProducer
    /// Until when a transaction that is being ended is waited for.
    private let retryDeadline: Instant
    /// When the coordinator counts as gone.
    private let limit: Instant
    private var step: Step
    /// Where the coordinator writes; nil before it was asked, and if it is on another broker.
    private var coordinator: Replica?
    private var wasAsked = false

    private enum Step {
        /// The coordinator is asked at this time; one on this broker also when its log is committed beyond `seen`.
        case asking(Instant, seen: Offset? = nil)
        /// It has answered; that counts when its log is committed up to the offset in this epoch.
        case recording(Offset, LeaderEpoch, [TransactionError?])
        /// The coordinator is on another broker, and was asked.
        case elsewhere(Answer<[TransactionError?]>)
    }

    /// What asks for partitions of which guards were just taken; `renewGuards` takes new ones, and says
    /// whether any had become void.
    init(
        _ partitions: [TopicPartition], of producer: TransactionalProducer, in loop: LoopContext,
        renewGuards: @escaping (Timestamp) -> Bool
    ) {
        self.partitions = partitions
        self.renewGuards = renewGuards
        self.producer = producer
        let waitMs = loop.maxMarkerWaitMs
        retryDeadline = loop.now.advanced(byMilliseconds: producer.client == .implicit ? waitMs : 0)
        limit = loop.now.advanced(byMilliseconds: loop.configuration.requests.timeoutMs)
        step = .asking(loop.now)
    }

    /// When it must be asked again, whatever happens.
    var deadline: Instant {
        switch step {
        case .asking(let next, _): next
        case .recording, .elsewhere: limit
        }
    }

    /// What moves when there is something new.
    var watched: [ObjectIdentifier] {
        if case .elsewhere(let answer) = step { return [ObjectIdentifier(answer)] }
        return coordinator.map { [ObjectIdentifier($0)] } ?? []
    }

    /// Goes as far as it can.
    ///
    /// - Returns: for each partition nil, or why it is not in the transaction; nil altogether while that is
    ///   not known. The loop is then woken when something advances.
    mutating func proceed(in loop: LoopContext) -> [TransactionError?]? {
        if case .asking(let next, let seen) = step {
            guard loop.isDue(next) || seen.map({ hasMoved(beyond: $0, in: loop) }) == true else {
                return nil
            }
            do throws(TransactionError) {
                try ask(in: loop)
            } catch {
                return refused(error)
            }
        }
        if case .elsewhere(let answer) = step { return take(answer, in: loop) }
        guard case .recording(let goal, let epoch, let answer) = step, let coordinator else {
            return nil
        }
        guard !coordinator.watch(before: goal, tell: loop.mailbox) else {
            return loop.isDue(limit) ? refused(.notAvailable) : nil
        }
        return coordinator.hasCommitted(goal, inEpoch: epoch) ? answer : refused(.notCoordinator)
    }

    /// Whether the coordinator's log is committed beyond an offset; if not, the loop is woken when it advances.
    private func hasMoved(beyond seen: Offset, in loop: LoopContext) -> Bool {
        coordinator?.watch(before: seen.advanced(by: 1), tell: loop.mailbox) != true
    }

    private func refused(_ error: TransactionError) -> [TransactionError?] {
        partitions.map { _ in error }
    }

    /// Asks the coordinator; where the transaction before is still being ended, waits a little for that.
    private mutating func ask(in loop: LoopContext) throws(TransactionError) {
        if wasAsked { _ = renewGuards(loop.wallTime) }
        wasAsked = true
        if let other = loop.broker.verifier.otherCoordinator(of: producer.transactionalID) {
            return ask(other, in: loop)
        }
        let transactions = try loop.transactions(of: producer.transactionalID)
        coordinator = transactions.replica
        // Seen before it is asked: what it writes in between must not be waited for in vain.
        let seen = transactions.replica.status.highWatermark
        do throws(TransactionError) {
            step = try asked(transactions, in: loop)
            // An answer counts for guards that are older than it.
            if renewGuards(loop.wallTime) {
                guard producer.client == .implicit else { throw .notAvailable }
                step = try asked(transactions, in: loop)
            }
        } catch {
            guard error == .concurrent, !loop.isDue(retryDeadline) else { throw error }
            let backoffMs = loop.configuration.transactions.verificationBackoffMs
            let waitMs = hasMoved(beyond: seen, in: loop) ? 0 : backoffMs
            step = .asking(
                min(loop.now.advanced(byMilliseconds: waitMs), retryDeadline), seen: seen)
        }
    }

    /// The one place where the coordinator is spoken to.
    private func asked(
        _ transactions: TransactionsPartition, in loop: LoopContext
    ) throws(TransactionError) -> Step {
        guard producer.client == .implicit else {
            let verified = try transactions.verify(
                partitions, of: producer.transactionalID, by: producer.identity)
            return .recording(verified.goal, transactions.epoch, verified.value)
        }
        let added = try transactions.add(
            partitions, to: producer.transactionalID, by: producer.identity, clientVersion: 2,
            now: loop.now, wallTime: loop.wallTime)
        return .recording(added.goal, transactions.epoch, partitions.map { _ in nil })
    }
}

// MARK: - A coordinator on another broker

extension TransactionVerification {
    private mutating func ask(_ other: Int32, in loop: LoopContext) {
        let answer = Answer<[TransactionError?]>(to: loop)
        step = .elsewhere(answer)
        loop.broker.verifier.ask(
            other, toAdd: partitions, to: producer.transactionalID, by: producer.identity,
            verifyOnly: producer.client != .implicit, answer.give)
    }

    /// Takes the answer if there is one, and asks again for the same reasons as on this broker.
    private mutating func take(
        _ answer: Answer<[TransactionError?]>, in loop: LoopContext
    ) -> [TransactionError?]? {
        guard let told = answer.current else {
            return loop.isDue(limit) ? refused(.notAvailable) : nil
        }
        if told.contains(.concurrent), !loop.isDue(retryDeadline) {
            let backoffMs = loop.configuration.transactions.verificationBackoffMs
            step = .asking(min(loop.now.advanced(byMilliseconds: backoffMs), retryDeadline))
            return nil
        }
        guard renewGuards(loop.wallTime) else { return told }
        guard producer.client == .implicit, !loop.isDue(limit) else {
            return refused(.notAvailable)
        }
        step = .asking(loop.now)
        return proceed(in: loop)
    }
}
