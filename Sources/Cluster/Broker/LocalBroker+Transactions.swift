package import ClusterTransactions
import Configuration
import EventLoop
import KafkaProtocol
package import Syscalls

/// Transactions: who drives what is decided, and what time brings.
extension LocalBroker {
    /// Waits until there is something for ``driveTransactions(now:)`` to do.
    ///
    /// - Returns: false once the broker stops.
    package func waitForTransactions() -> Bool {
        guard !upkeep.withLock({ $0.isStopping }) else { return false }
        // A wait that fails is a round too many.
        try? transactions.driver.wait()
        return !upkeep.withLock { $0.isStopping }
    }

    /// Whether ``waitForTransactions()`` would return at once.
    package var mustDriveTransactions: Bool { !transactions.driver.isEmpty }

    /// Brings the markers of decided transactions to their partitions, and completes what has ended.
    ///
    /// One thread calls it, which depends on no client; a simulation calls it as it likes.
    package func driveTransactions(now: Timestamp) {
        let markerSender = ClusterMarkerSender(
            local: markerSender, nodeID: nodeID, remote: remoteMarkers, now: clock())
        for refusal in transactions.drive(with: markerSender, now: now) { brokerLog.tell(refusal) }
        sendMarkers()
    }

    /// Who brings markers to the partitions of this broker.
    package var markerSender: LocalMarkerSender {
        LocalMarkerSender(
            image: { [publisher] in publisher.image }, replicas: replicas, groups: groups)
    }

    static func transactionTasks(_ configuration: BrokerConfiguration) -> [PeriodicTask] {
        [
            PeriodicTask { broker, round in broker.tickTransactions(now: round.now) },
            PeriodicTask(everyMs: configuration.transactions.abortCheckIntervalMs) {
                broker, round in
                broker.abortOverdueTransactions(now: round.now, wallTime: round.wallTime)
            },
            PeriodicTask(everyMs: configuration.transactions.idExpirationCheckIntervalMs) {
                broker, round in
                guard round.trustsStamps else { return }
                for partition in broker.transactions.all {
                    partition.forgetExpired(now: round.trustedTime)
                }
            },
        ]
    }

    /// Loads what is to be loaded, and sees to what waits for no log.
    private func tickTransactions(now: Instant) {
        for news in transactions.load(now: now) { brokerLog.tell(news) }
        for partition in transactions.all where partition.isEnding { partition.callDriver() }
    }

    private func abortOverdueTransactions(now: Instant, wallTime: Timestamp) {
        for partition in transactions.all {
            partition.abortOverdue(
                nextProducerID: { nextProducerID(now: wallTime) }, now: now, wallTime: wallTime)
        }
    }
}
