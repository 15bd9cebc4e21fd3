import ClusterCoordination
import ClusterMetadata
import ClusterPeers
package import ClusterTransactions
import Configuration
import EventLoop
import KafkaMessages
package import Syscalls
import Telemetry

/// Ends the transactions that are decided or overdue, and forgets old ones.
package final class TransactionDriver: Sendable {
    private let core: BrokerCore
    private let producerIDs: ProducerIDAllocator
    private let commits: CommitWaits
    /// The markers that other brokers write for these transactions.
    private let remoteMarkers = Lock(RemoteMarkers())

    init(_ core: BrokerCore, producerIDs: ProducerIDAllocator, commits: CommitWaits) {
        self.commits = commits
        self.core = core
        self.producerIDs = producerIDs
    }

    /// Waits until there is something for ``driveTransactions(now:)`` to do.
    ///
    /// - Returns: false once the broker stops.
    package func waitForTransactions() -> Bool {
        guard !core.isStopping else { return false }
        // A failed wait only causes an extra round.
        try? core.transactions.driver.wait()
        return !core.isStopping
    }

    /// Whether ``waitForTransactions()`` would return at once.
    package var mustDriveTransactions: Bool { !core.transactions.driver.isEmpty }

    /// Brings the markers of decided transactions to their partitions, and completes what has ended.
    ///
    /// One thread calls it, which depends on no client; a simulation calls it as it likes.
    package func driveTransactions(now: Timestamp) {
        let markerSender = ClusterMarkerSender(
            local: markerSender, nodeID: core.nodeID, remote: remoteMarkers, now: core.clock())
        for refusal in core.transactions.drive(with: markerSender, now: now) {
            core.brokerLog.tell(refusal)
        }
        sendMarkers()
        commits.drive()
    }

    /// Who brings markers to the partitions of this broker.
    package var markerSender: LocalMarkerSender {
        LocalMarkerSender(
            image: { [core] in core.transactions.image }, replicas: core.replicas,
            groups: core.groups)
    }

    /// When each of the prepared transactions that this broker coordinates was prepared.
    package var preparedTimes: [Timestamp] { core.transactions.prepared.compactMap(\.preparedTime) }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask(loading: core.transactions, core.brokerLog),
            PeriodicTask { [self] _ in retryEnding() },
            PeriodicTask(everyMs: core.configuration.transactions.abortCheckIntervalMs) {
                [self] round in
                abortOverdueTransactions(now: round.now, wallTime: round.wallTime)
                reportForgotten(at: round.wallTime)
            },
            PeriodicTask(everyMs: core.configuration.transactions.idExpirationCheckIntervalMs) {
                [self] round in
                guard round.trustsStamps else { return }
                for partition in core.transactions.all {
                    partition.forgetExpired(now: round.trustedTime)
                }
            },
        ]
    }

    /// Wakes the driver for the transactions that have not ended yet.
    private func retryEnding() {
        for partition in core.transactions.all where partition.isEnding { partition.callDriver() }
    }

    private func abortOverdueTransactions(now: Instant, wallTime: Timestamp) {
        for partition in core.transactions.all {
            partition.abortOverdue(
                nextProducerID: { producerIDs.nextProducerID(now: wallTime) }, now: now,
                wallTime: wallTime)
        }
    }

    /// Raises an alert for each transaction that was prepared over 15 minutes ago, since nothing else will end it.
    private func reportForgotten(at now: Timestamp) {
        let latest: Timestamp = now.earlier(byMilliseconds: 900_000)
        let found: [TransactionListing] = core.transactions.prepared.filter {
            $0.preparedTime ?? .distantFuture < latest
        }
        let alerts: [NodeAlert] = found.map { transaction in
            NodeAlert(
                .forgottenTransaction, subject: transaction.id,
                problem:
                    "the transaction \(transaction.id) was prepared over 15 minutes ago, and holds up readers, tables and tiering",
                advice:
                    "Restore its job from the last checkpoint. If the job is gone for good, `strom txn abort ID` discards its records, and `strom txn abort --prefix PREFIX` those of all its tasks."
            )
        }
        core.brokerLog.keepAlerts(alerts, of: .forgottenTransaction)
    }

    /// Sends the markers of a round to the brokers that are to write them; each gets one request.
    private func sendMarkers() {
        for (leader, orders) in remoteMarkers.withLock({ $0.takeRequests() }) {
            core.askBroker(leader, WriteTxnMarkersRequest(orders), over: .markers) {
                [weak self] response in
                self?.take(response, to: orders)
            }
        }
    }

    private func take(_ response: WriteTxnMarkersResponse?, to orders: [MarkerOrder]) {
        let codes = response?.codes ?? [:]
        let now = core.clock()
        remoteMarkers.withLock { remote in
            for order in orders {
                let task: MarkerTask = order.task
                let place = MarkerPosition(producer: task.producer.id, partition: task.partition)
                let fate = codes[place].map { RemoteMarkers.Fate($0, of: task) } ?? .open
                remote.note(fate, of: order, now: now)
            }
        }
        // What failed is tried again with a later round of periodic tasks.
        core.transactions.driver.post(.advanced(ObjectIdentifier(remoteMarkers)))
    }
}
