import ClusterCoordination
import ClusterMetadata
import ClusterReplication
import EventLoop
import KafkaProtocol
import LogEngine
import Syscalls

// Drives a decided transaction from its Prepare record to its Complete record:
//
//     Prepare committed -> a marker in each partition -> all markers on the disk -> Complete
//
// Each step waits until the previous one is durable. After a crash, the next coordinator finds Prepare in the log and
// writes the markers again. That is safe, because the producer cannot begin another transaction before Complete, and the
// outcome cannot change after Prepare.
//
// That coordinator first commits Prepare once more. Until it has committed something, another replica may still have its
// predecessor's Complete, and could succeed it. That one would let the next transaction begin, and fence no marker under way.

extension TransactionsPartition {
    /// A transaction whose outcome is decided.
    struct Ending {
        let producer: ProducerIdentity
        let marker: TransactionMarker
        let version: Int8
        /// The coordinator's log must be committed up to this offset before the first marker is sent.
        ///
        /// It is nil until this coordinator has written the decision itself.
        let decidedAt: Offset?
        /// The partitions whose markers are not durable yet; the value is nil until the marker is appended locally.
        var left: [TopicPartition: Placed?]
    }

    /// The replica and the batch of an appended marker.
    struct Placed {
        let replica: Replica
        let batch: AppendedBatch
    }

    /// What is to be done for a transaction whose outcome is decided by the record before `goal`.
    func ending(of transaction: Transaction, decidedAt goal: Offset?) -> Ending {
        Ending(
            producer: transaction.identity,
            marker: TransactionMarker(
                isCommit: transaction.state == .prepareCommit, coordinatorEpoch: epoch.rawValue),
            version: Int8(clamping: transaction.clientVersion), decidedAt: goal,
            left: Dictionary(uniqueKeysWithValues: transaction.partitions.map { ($0, nil) }))
    }

    /// Schedules ``drive(with:now:)`` for when what was decided is committed.
    func callDriver(after goal: Offset) {
        if !replica.watch(before: goal, tell: driver) { callDriver() }
    }

    /// Whether any transaction is decided but not yet complete.
    package var isEnding: Bool { state.withLock { !$0.ending.isEmpty } }

    /// Schedules ``drive(with:now:)``.
    package func callDriver() {
        driver.post(.advanced(ObjectIdentifier(replica)))
    }

    /// Sends the markers of decided transactions, and completes the transactions whose markers are all durable.
    ///
    /// Calls must not overlap. `driver` is woken when an awaited log advances. A marker that cannot be delivered now is
    /// retried by the next call.
    ///
    /// - Returns: the markers that were refused for good, to be logged. As in Kafka, they do not delay completion.
    func drive(with markerSender: some MarkerSender, now: Timestamp) -> [MarkerRefusal] {
        guard isEnding, let committed = replica.committedEnd(inEpoch: epoch) else { return [] }
        restateLoadedDecisions(now: now)
        var refusals: [MarkerRefusal] = []
        for (id, task) in tasks(decidedBefore: committed) {
            switch markerSender.deliver(task, now: now) {
            case .appended(let replica, let batch):
                note(Placed(replica: replica, batch: batch), task.partition, id)
            case .needless: strike(task.partition, id)
            case .refused(let reason):
                strike(task.partition, id)
                refusals.append(.init(transactionalID: id, task: task, reason: reason))
            case .later: continue
            }
        }
        for (id, partition, placed) in placed() {
            switch placed.replica.fate(of: placed.batch, tell: driver) {
            case .durable: strike(partition, id)
            case .underWay: continue
            case .lost: note(nil, partition, id)
            }
        }
        complete(now: now)
        watchUndecided(after: committed)
        return refusals
    }
}

// MARK: - The steps

extension TransactionsPartition {
    /// Writes the Prepare records again that an earlier coordinator has left.
    private func restateLoadedDecisions(now: Timestamp) {
        state.withLock { state in
            for id in state.ending.filter({ $0.value.decidedAt == nil }).keys.sorted() {
                guard let transaction = state.known[id]?.transaction else { continue }
                // Where the log refuses, it is tried again with the next call.
                guard (try? put(transaction, of: id, in: &state, now: now)) != nil else { return }
            }
        }
    }

    /// The undelivered markers of the transactions whose Prepare record is committed.
    private func tasks(decidedBefore committed: Offset) -> [(id: String, task: MarkerTask)] {
        let tasks = state.withLock { state in
            state.ending.flatMap { id, ending -> [(id: String, task: MarkerTask)] in
                guard let decidedAt = ending.decidedAt, decidedAt <= committed else { return [] }
                return ending.left.filter { $0.value == nil }.keys.map { partition in
                    (
                        id: id,
                        task: MarkerTask(
                            partition: partition, producer: ending.producer,
                            marker: ending.marker, transactionVersion: ending.version,
                            decidedAt: decidedAt)
                    )
                }
            }
        }
        return tasks.sorted { ($0.id, $0.task.partition) < ($1.id, $1.task.partition) }
    }

    /// The markers that lie in a log and are not known to be on the disk.
    private func placed() -> [(id: String, partition: TopicPartition, placed: Placed)] {
        state.withLock { state in
            state.ending.flatMap { id, ending in
                ending.left.compactMap { partition, placed in placed.map { (id, partition, $0) } }
            }
        }
    }

    private func note(_ placed: Placed?, _ partition: TopicPartition, _ id: String) {
        state.withLock { $0.ending[id]?.left[partition] = .some(placed) }
    }

    private func strike(_ partition: TopicPartition, _ id: String) {
        state.withLock { _ = $0.ending[id]?.left.removeValue(forKey: partition) }
    }

    /// Writes the Complete record of each transaction that has no markers left.
    private func complete(now: Timestamp) {
        state.withLock { state in
            guard state.phase == .serving else { return }
            let ended = state.ending.filter { $0.value.left.isEmpty }.keys.sorted()
            for id in ended {
                guard var transaction = state.known[id]?.transaction else { continue }
                transaction.complete(now: now)
                // Where the log refuses, it is tried again with the next call.
                guard (try? put(transaction, of: id, in: &state, now: now)) != nil else { return }
            }
        }
    }

    /// Arranges to wake the driver when the earliest uncommitted Prepare record is committed.
    private func watchUndecided(after committed: Offset) {
        let next = state.withLock { state in
            state.ending.values.lazy.compactMap(\.decidedAt).filter { $0 > committed }.min()
        }
        guard let next, !replica.watch(before: next, tell: driver) else { return }
        // It is committed by now, or the replica is out of service, which a periodic task looks after.
        if replica.hasCommitted(next, inEpoch: epoch) { callDriver() }
    }
}
