package import KafkaProtocol
import Syscalls

/// Keeps a marker that another broker has sent from ending a later transaction of its producer.
///
/// A coordinator sends a marker again if it gets no answer, and the first request may still arrive when the transaction is
/// complete. A producer such as librdkafka keeps its epoch, so nothing in that marker says which transaction it ends.
///
/// A transaction is complete only when the coordinator's newest request for each partition is answered. So a late request names
/// an earlier leader epoch, and is refused; or it meets the leader that has written the marker, and that one remembers the
/// decision (``WrittenMarkers``). A new coordinator that repeats a marker fences the old one by its own epoch.
package struct MarkerFence: Equatable, Sendable {
    /// The only leader epoch in which the marker may be written.
    package let leaderEpoch: LeaderEpoch
    /// The place of the decision in the coordinator's log, which grows with each transaction.
    package let decidedAt: Offset

    package init(leaderEpoch: LeaderEpoch, decidedAt: Offset) {
        self.leaderEpoch = leaderEpoch
        self.decidedAt = decidedAt
    }
}

/// The last marker of each producer that a log has written for another broker, or has skipped, in the present leader epoch.
struct WrittenMarkers: Sendable {
    private var last: RecentProducers<(coordinatorEpoch: Int32, decidedAt: Offset)> = .init()

    /// Whether the log has taken this marker, or one of a later transaction or coordinator.
    func has(_ marker: TransactionMarker, of producer: ProducerID, _ fence: MarkerFence?) -> Bool {
        guard let fence, let written = last[producer] else { return false }
        return written >= (marker.coordinatorEpoch, fence.decidedAt)
    }

    mutating func note(
        _ marker: TransactionMarker, of producer: ProducerID, _ fence: MarkerFence?, now: Timestamp
    ) {
        let decision: (Int32, Offset) = (marker.coordinatorEpoch, fence?.decidedAt ?? .none)
        if let written = last[producer], written > decision { return }
        last.remember(decision, of: producer, now: now)
    }

    mutating func expire(after milliseconds: Int64, now: Timestamp) {
        last.expire(after: milliseconds, now: now)
    }
}
