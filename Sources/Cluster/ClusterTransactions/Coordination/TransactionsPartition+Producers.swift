package import ClusterCoordination
import ClusterMetadata
import ClusterReplication
import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

extension TransactionsPartition {
    /// InitProducerId: returns the new producer id and epoch of a transactional id (T-1 to T-3).
    ///
    /// `expected` is the producer's current id and epoch, if the request has them. `nextProducerID` returns an unused
    /// producer id, or nil if none is available yet.
    package func initProducer(
        of id: String, timeoutMs: Int32, expected: ProducerIdentity? = nil,
        nextProducerID: () -> ProducerID?, now: Timestamp
    ) throws(TransactionError) -> Recorded<ProducerIdentity> {
        guard TransactionRecord.takes(id) else { throw .invalidRequest }
        guard timeoutMs > 0, Int64(timeoutMs) <= settings.maxTimeoutMs else {
            throw .invalidTimeout
        }
        let fresh = try freshID(for: id, nextProducerID)
        let (beginning, goal) = try state.withLock { state throws(TransactionError) in
            try state.checkService()
            guard state.known[id] != nil || hasRoom(forNew: id) else { throw .memoryFull }
            guard
                var transaction = state.known[id]?.transaction
                    ?? fresh.map({ Transaction(producerID: $0, timeoutMs: timeoutMs, now: now) })
            else { throw .loading }
            let beginning = try transaction.begin(
                expected: expected, timeoutMs: timeoutMs, fresh: fresh, version: state.version,
                now: now)
            return (beginning, try put(transaction, of: id, in: &state, now: now))
        }
        guard case .identity(let identity) = beginning else {
            callDriver(after: goal)
            throw .concurrent
        }
        return Recorded(value: identity, goal: goal)
    }

    /// Adds partitions to a transaction, for AddPartitionsToTxn and similar requests (T-6).
    ///
    /// The change is durable once the result's `goal` is committed; the producer's records must not be appended before
    /// that. `clientVersion` is the `transaction.version` that the producer uses: 2 for a Produce from v12 on and a
    /// TxnOffsetCommit from v5 on, else 0.
    package func add(
        _ partitions: [TopicPartition], to id: String, by producer: ProducerIdentity,
        clientVersion: Int16, holding held: [String] = [], now: Instant, wallTime: Timestamp
    ) throws(TransactionError) -> Recorded<Void> {
        let maxRecordBytes = replica.configuration.maxMessageBytes
        return try state.withLock { state throws(TransactionError) in
            let known = try state.transaction(of: id)
            var transaction = known.transaction
            let isNew = try transaction.add(
                partitions, by: producer, clientVersion: clientVersion,
                limit: settings.maxPartitions, now: now, wallTime: wallTime)
            guard isNew else {
                let hasOwnEpoch: Bool = clientVersion >= Transaction.versionWithEpochs
                let goal: Offset =
                    hasOwnEpoch ? known.goal : try confirm(known, of: id, in: &state, now: wallTime)
                return Recorded(value: (), goal: goal)
            }
            // A rescaling waits for the transactions that write to its topic, so no further one may begin to.
            let before: Transaction = known.transaction
            // A switch between clusters waits for all of them.
            if before.state != .ongoing, replica.closure?.holdsTransactions == true {
                throw .concurrent
            }
            for topic in held
            where before.state != .ongoing
                || !before.partitions.contains(where: { $0.topic == topic })
            {
                throw .concurrent
            }
            // The later records that commit or abort the transaction must also fit the size limit.
            guard TransactionRecord.maxBytes(of: id, transaction) <= maxRecordBytes else {
                throw .tooManyPartitions
            }
            guard hasRoom(for: transaction, of: id, state) else { throw .memoryFull }
            return Recorded(
                value: (), goal: try put(transaction, of: id, in: &state, now: wallTime))
        }
    }

    /// Returns nil for each partition that is in the transaction, and an error for each other one (T-7, T-8).
    package func verify(
        _ partitions: [TopicPartition], of id: String, by producer: ProducerIdentity
    ) throws(TransactionError) -> Recorded<[TransactionError?]> {
        try state.withLock { state throws(TransactionError) in
            let known = try state.transaction(of: id)
            return Recorded(
                value: try known.transaction.verify(partitions, by: producer), goal: known.goal)
        }
    }

    /// PrepareTxn: lifts the timeout of the open transaction, unless another producer has taken its id.
    package func prepare(_ id: String, of producer: ProducerIdentity, now: Timestamp)
        throws(TransactionError) -> Recorded<Void>
    {
        try state.withLock { state throws(TransactionError) in
            var known: Known = try state.transaction(of: id)
            guard known.transaction.identity == producer else { throw .fenced }
            guard known.transaction.state == .ongoing else { throw .invalidState }
            if !known.transaction.isPrepared {
                guard settings.allowsTwoPhaseCommit else { throw .twoPhaseCommitDisabled }
                known.transaction.preparedTime = now
                known.goal = try put(known.transaction, of: id, in: &state, now: now)
            }
            return Recorded(value: (), goal: known.goal)
        }
    }

    /// EndTxn: decides the outcome of a transaction (T-10, T-11).
    ///
    /// Once the result's `goal` is committed, the outcome is final and the marker driver sends the markers.
    /// `clientVersion` is 2 for an EndTxn from v5 on, else 0.
    ///
    /// - Returns: the producer id and epoch for the next transaction.
    package func end(
        _ id: String, by producer: ProducerIdentity, commits: Bool, clientVersion: Int16,
        nextProducerID: () -> ProducerID?, now: Timestamp
    ) throws(TransactionError) -> Recorded<ProducerIdentity> {
        let fresh = try freshID(for: id, nextProducerID, isNew: false)
        let (outcome, isDecided) = try state.withLock { state throws(TransactionError) in
            let known = try state.transaction(of: id)
            var transaction = known.transaction
            switch try transaction.end(
                by: producer, commits: commits, clientVersion: clientVersion, fresh: fresh, now: now
            )
            {
            case .repeated(let identity):
                let goal: Offset = try confirm(known, of: id, in: &state, now: now)
                return (Recorded(value: identity, goal: goal), false)
            case .decided(let identity):
                let goal = try put(transaction, of: id, in: &state, now: now)
                return (Recorded(value: identity, goal: goal), transaction.isEnding)
            }
        }
        if isDecided { callDriver(after: outcome.goal) }
        return outcome
    }

    /// Records a state again for a request that seems to be a retry, and returns the offset that must be committed.
    ///
    /// A producer that keeps its epoch sends the same request in its next transaction. So a coordinator that was
    /// replaced meanwhile must not answer it, and only one that still leads can commit the record.
    private func confirm(_ known: Known, of id: String, in state: inout State, now: Timestamp)
        throws(TransactionError) -> Offset
    {
        try put(known.transaction, of: id, in: &state, now: now)
    }

    /// Allocates a producer id if the transactional id is new, or if its producer has used up its epochs.
    ///
    /// The id is allocated outside the lock, because that may need a request to the controller.
    private func freshID(
        for id: String, _ nextProducerID: () -> ProducerID?, isNew: Bool = true
    ) throws(TransactionError) -> ProducerID? {
        let isNeeded = try state.withLock { state throws(TransactionError) in
            try state.checkService()
            return state.known[id]?.transaction.epoch.isExhausted ?? isNew
        }
        return isNeeded ? nextProducerID() : nil
    }
}
