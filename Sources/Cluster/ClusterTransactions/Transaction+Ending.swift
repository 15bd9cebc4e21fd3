import ClusterCoordination
import KafkaProtocol
import Syscalls

/// The state transitions that end a transaction: EndTxn, fencing, timeouts and completion.
///
/// The outcome is first decided (PrepareCommit or PrepareAbort), and completed once every partition has its marker. A
/// decided outcome never changes. These functions do no I/O; ``TransactionsPartition`` writes records and markers.
extension Transaction {
    /// The result of an EndTxn request.
    enum Ending: Equatable {
        /// This request decided the outcome; the producer continues with the given id and epoch.
        case decided(ProducerIdentity)
        /// The request is a retry, and gets the same answer as before.
        case repeated(ProducerIdentity)
    }

    /// EndTxn: decides the outcome (T-10, T-11).
    ///
    /// From `transaction.version` 2 on, every EndTxn raises the epoch, so that a delayed write cannot enter the next
    /// transaction. A retry is then recognized by the previous epoch, but only if the outcome was decided under version
    /// 2: under older versions, the previous epoch belongs to a fenced producer.
    ///
    /// A prepared transaction is known to its committer only by its producer id and epoch. Its commit therefore raises
    /// the epoch under every version, so that a late commit cannot reach the next transaction.
    mutating func end(
        by producer: ProducerIdentity, commits: Bool, clientVersion: Int16, fresh: ProducerID?,
        now: Timestamp
    ) throws(TransactionError) -> Ending {
        let hasEpochs = clientVersion >= Self.versionWithEpochs
        let hasRaised: Bool = self.clientVersion >= Self.versionWithEpochs && isBefore(producer)
        let isRepeated: Bool =
            hasOutcome
            && (hasEpochs ? hasRaised : producer == identity || hasRaised && commits && isCommit)
        try check(producer, hasEpochs: hasEpochs, isRepeated: isRepeated)
        if isRepeated {
            guard commits == isCommit else { throw .invalidState }
            guard !isEnding else { throw .concurrent }
            return .repeated(identity)
        }
        if state != .ongoing {
            // No transaction is open. Version 2 still allows an abort, which only raises the epoch.
            guard hasEpochs, !commits else { throw .invalidState }
            startTime = now
        }
        guard commits || !isPrepared else { throw .prepared }
        try decide(
            commits: commits, clientVersion: isPrepared ? Self.versionWithEpochs : clientVersion,
            raisesEpoch: hasEpochs || isPrepared, fresh: fresh, now: now)
        return .decided(identityAfter)
    }

    /// Aborts the open transaction and raises the epoch, which fences its producer (T-2, T-14).
    ///
    /// Used when another producer takes over the transactional id, and when the transaction times out.
    mutating func fence(
        version: Int16, fresh: ProducerID?, now: Timestamp
    ) throws(TransactionError) {
        try decide(
            commits: false, clientVersion: version, raisesEpoch: true, fresh: fresh, now: now)
        if version < Self.versionWithEpochs { lastEpoch = .none }
    }

    /// Aborts a transaction that is open in a restored backup, since its producer could commit only a part of it.
    ///
    /// No record needs to say so, because every coordinator that reads the log decides the same.
    mutating func abortIfOpen(version: Int16) {
        guard state == .ongoing else { return }
        preparedTime = nil
        // A producer that has used up its epochs needs another id, which it gets with the timeout.
        if (try? fence(version: version, fresh: nil, now: updateTime)) == nil { timeoutMs = 1 }
    }

    /// All partitions have the marker: the transaction has ended everywhere.
    mutating func complete(now: Timestamp) {
        producerID = identityAfter.id
        epoch = identityAfter.epoch
        nextProducerID = .none
        state = isCommit ? .completeCommit : .completeAbort
        partitions = []
        updateTime = now
    }

    /// Whether the open transaction has exceeded its timeout.
    func isOverdue(_ now: Instant) -> Bool {
        guard state == .ongoing, !isPrepared, let deadline else { return false }
        return now > deadline
    }

    /// Starts the full timeout, when a transaction begins or is loaded from the log.
    ///
    /// The start time in the log is not used, because the wall clock may have been changed since.
    mutating func beginTime(at now: Instant) {
        deadline = now.advanced(byMilliseconds: Int64(timeoutMs))
    }

    /// Whether the id was idle for so long that it is to be forgotten; never while anything is open (T-18).
    func isExpired(after milliseconds: Int64, _ now: Timestamp) -> Bool {
        state != .ongoing && !isEnding && now.rawValue &- updateTime.rawValue >= milliseconds
    }

    /// The producer id and epoch that apply once the transaction has ended.
    var identityAfter: ProducerIdentity {
        nextProducerID == .none ? identity : ProducerIdentity(id: nextProducerID, epoch: .first)
    }
}

extension Transaction {
    private mutating func decide(
        commits: Bool, clientVersion: Int16, raisesEpoch: Bool, fresh: ProducerID?, now: Timestamp
    ) throws(TransactionError) {
        if raisesEpoch {
            if epoch.isExhausted {
                guard let fresh else { throw .loading }
                nextProducerID = fresh
            }
            lastEpoch = epoch
            epoch = epoch.next
        }
        previousProducerID = producerID
        self.clientVersion = clientVersion
        preparedTime = nil
        state = commits ? .prepareCommit : .prepareAbort
        updateTime = now
        // Without partitions there are no markers to write.
        if partitions.isEmpty { complete(now: now) }
    }

    /// Refuses whoever may not end the transaction.
    private func check(
        _ producer: ProducerIdentity, hasEpochs: Bool, isRepeated: Bool
    ) throws(TransactionError) {
        guard !isRepeated else { return }
        if isEnding, producer == identityAfter { throw .concurrent }
        guard producer.id == producerID || isRotated(from: producer) else { throw .invalidMapping }
        guard producer == identity, epoch <= .lastGiven, !isEnding else { throw .fenced }
    }

    /// Whether the producer has the epoch from before the outcome.
    private func isBefore(_ producer: ProducerIdentity) -> Bool {
        isRotated(from: producer)
            || producer.id == producerID && producer.epoch.rawValue == epoch.rawValue - 1
    }

    /// Whether this is the previous producer id, which the last transaction replaced because its epochs ran out.
    private func isRotated(from producer: ProducerIdentity) -> Bool {
        producer.id == previousProducerID && producer.id != producerID
            && producer.epoch == .lastGiven && epoch == .first
    }

    private var isCommit: Bool { state == .prepareCommit || state == .completeCommit }

    /// Whether the last transaction is decided, and no next one begun.
    private var hasOutcome: Bool {
        isEnding || state == .completeCommit || state == .completeAbort
    }
}
