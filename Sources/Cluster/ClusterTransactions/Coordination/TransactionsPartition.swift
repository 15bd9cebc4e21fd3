import Bytes
import ClusterMetadata
package import ClusterReplication
import EventLoop
package import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// The transactions of one partition of `__transaction_state`, on the broker that leads it.
///
/// The partition's log is the only durable state. The lock is held while a step changes a transaction and appends its
/// record, so the log has the order of the changes. Each result comes with an offset, and the response is sent only
/// when the high watermark has reached it.
///
/// - `TransactionsPartition+Loading`: from the log to transactions
/// - `TransactionsPartition+Producers`: what producers ask
/// - `TransactionsPartition+Ending`: markers, and what follows them
/// - `TransactionsPartition+Administration`: lists and descriptions
/// - `TransactionsPartition+Timeouts`: timeouts and expiry
/// - `TransactionsPartition+Memory`: what transactional ids take, and that it stays within bounds
package final class TransactionsPartition: Sendable {
    package let replica: Replica
    /// The coordinator epoch; partitions refuse a marker with an older one.
    package let epoch: LeaderEpoch
    /// The leader epoch of the cluster's last ``DeclaredRestore``.
    let restoreEpoch: LeaderEpoch?
    let settings: TransactionSettings
    let memory: MemoryLedger
    /// The mailbox that wakes the marker driver when it has work.
    let driver: Mailbox<LoopEvent>
    let state: Lock<State>

    /// A partition that serves once it is loaded, with the `transaction.version` in force.
    init(
        replica: Replica, epoch: LeaderEpoch, restoreEpoch: LeaderEpoch? = nil,
        settings: TransactionSettings,
        memory: MemoryLedger, version: Int16, driver: Mailbox<LoopEvent>
    ) {
        self.replica = replica
        self.epoch = epoch
        self.restoreEpoch = restoreEpoch
        self.settings = settings
        self.memory = memory
        self.driver = driver
        state = Lock(State(version: version))
    }

    /// The state that the lock guards.
    struct State {
        var phase = Phase.loading
        /// The `transaction.version` in force.
        var version: Int16
        /// The state of each transactional id.
        ///
        /// Only ``TransactionsPartition/keep(_:of:in:)`` changes it, so that the memory ledger stays correct.
        var known: [String: Known] = [:]
        /// The bytes that are charged to the memory ledger for ``known``.
        var entered = 0
        /// How many of the charged bytes were loaded from the log.
        var loaded = 0
        /// The transactions whose outcome is decided, but whose markers are not all written yet.
        var ending: [String: Ending] = [:]
    }

    /// A transaction, and the offset that must be committed before a client may see this state.
    struct Known {
        var transaction: Transaction
        var goal: Offset
    }

    /// Switches to another `transaction.version`.
    func use(_ version: Int16) {
        state.withLock { $0.version = version }
    }

    enum Phase {
        case loading
        case serving
        /// The log cannot be read.
        case unread
        /// The broker leads the partition no more.
        case closed
    }
}

extension TransactionsPartition.State {
    func checkService() throws(TransactionError) {
        switch phase {
        case .loading: throw .loading
        case .unread, .closed: throw .notCoordinator
        case .serving: return
        }
    }

    /// Returns the state of a transactional id; throws if it is empty or unknown, or if the partition is not serving.
    func transaction(of id: String) throws(TransactionError) -> TransactionsPartition.Known {
        try checkService()
        guard !id.isEmpty else { throw .invalidRequest }
        guard let known = known[id] else { throw .invalidMapping }
        return known
    }
}

// MARK: - Writing

extension TransactionsPartition {
    /// Appends a transaction's new state to the log, and then stores it in memory.
    ///
    /// The caller holds the state's lock. If the append fails, nothing has changed.
    ///
    /// - Returns: the offset that must be committed.
    func put(
        _ transaction: Transaction, of id: String, in state: inout State, now: Timestamp
    ) throws(TransactionError) -> Offset {
        let goal = try write(
            [TransactionRecord(id: id, transaction: transaction)], state.version, now: now)
        keep(Known(transaction: transaction, goal: goal), of: id, in: &state)
        state.ending[id] =
            transaction.isEnding ? ending(of: transaction, decidedAt: goal) : nil
        return goal
    }

    /// Appends records as one batch, with the state's lock held.
    ///
    /// - Returns: the offset after them.
    func write(
        _ records: [TransactionRecord], _ version: Int16, now: Timestamp
    ) throws(TransactionError) -> Offset {
        var batch = RecordBatchBuilder()
        for record in records {
            record.append(to: &batch, version: version, now: now)
        }
        var buffer = ByteBuffer()
        let header = batch.finish(into: &buffer)
        var bytes = buffer.mutableBytes
        do throws(ReplicaError) {
            return try replica.append(
                &bytes, batchAt: 0..<bytes.byteCount, header: header, requiredAcks: -1, now: now,
                origin: .coordinator
            ).end
        } catch {
            throw TransactionError(error)
        }
    }
}

extension TransactionError {
    /// What a failed append of the coordinator means to its clients (as in Kafka).
    init(_ error: ReplicaError) {
        switch error {
        case .notEnoughReplicas: self = .notAvailable
        case .log(.batchTooLarge), .log(.largerThanSegment): self = .tooManyPartitions
        default: self = .notCoordinator
        }
    }
}
