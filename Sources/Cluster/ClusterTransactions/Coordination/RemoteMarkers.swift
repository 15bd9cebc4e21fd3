package import Bytes
package import KafkaProtocol
import Scheduling
package import Syscalls

/// A marker, and the leader that is to write it.
package struct MarkerOrder: Sendable, Equatable {
    package let task: MarkerTask
    package let leader: Int32
    /// The leader writes the marker only for this topic and in this epoch (``LogEngine/MarkerFence``).
    package let topicID: Uuid
    package let leaderEpoch: LeaderEpoch

    package init(_ task: MarkerTask, to leader: Int32, of topicID: Uuid, in epoch: LeaderEpoch) {
        self.task = task
        self.leader = leader
        self.topicID = topicID
        leaderEpoch = epoch
    }
}

/// A state machine for the markers that other brokers must write for this broker's coordinators.
///
/// The coordinator repeats each task in every round until it learns the outcome. ``deliver(_:now:)`` adds the task
/// to the next request for the partition's leader, ``takeRequests()`` hands out these requests, and ``note(_:of:now:)``
/// records their results.
///
/// An order is sent again only after its request has ended, so it names that request. Only the answer to a task's newest order
/// counts, because a later order that is still under way could end the producer's next transaction.
package struct RemoteMarkers {
    /// What a broker has said of a marker.
    package enum Fate {
        /// The marker is durable on that broker, or was refused for good.
        case known(MarkerDelivery)
        /// The marker was not written, or the outcome is unknown; it must be sent again.
        case open
    }

    private enum Stage {
        /// The request with this order was not answered yet.
        case underWay(MarkerOrder)
        case told(MarkerDelivery)
        /// The task is not sent again before this time.
        case idle(until: Instant)
    }

    private struct Entry {
        var stage: Stage
        var failures = 0
        /// Whether the coordinator has repeated the task since the last round, or a result has arrived since.
        var isWanted = true
    }

    private var entries: [MarkerTask: Entry] = [:]
    private var requests: [Int32: [MarkerOrder]] = [:]

    package init() {}

    /// Returns the outcome of a task so far, and queues it for the partition's leader if it must be sent.
    package mutating func deliver(_ order: MarkerOrder, now: Instant) -> MarkerDelivery {
        let task: MarkerTask = order.task
        var entry = entries[task] ?? Entry(stage: .idle(until: now))
        entry.isWanted = true
        let mustSend: Bool
        switch entry.stage {
        case .told(let delivery):
            entries[task] = nil
            return delivery
        case .idle(let end): mustSend = end <= now
        // Resend after a change of leader, because the previous one may be unreachable and never respond.
        case .underWay(let asked): mustSend = asked != order
        }
        if mustSend {
            entry.stage = .underWay(order)
            requests[order.leader, default: []].append(order)
        }
        entries[task] = entry
        return .later
    }

    /// Takes the orders for each broker, at the end of a round.
    ///
    /// A task that nobody has repeated since the last round is forgotten, because another broker coordinates it now.
    package mutating func takeRequests() -> [Int32: [MarkerOrder]] {
        guard !entries.isEmpty else { return [:] }
        for (task, entry) in entries {
            if case .underWay = entry.stage { continue }
            if entry.isWanted { entries[task]?.isWanted = false } else { entries[task] = nil }
        }
        defer { requests = [:] }
        return requests
    }

    /// Records the result of an order, unless a newer one was sent.
    package mutating func note(_ fate: Fate, of order: MarkerOrder, now: Instant) {
        let task: MarkerTask = order.task
        guard var entry = entries[task], case .underWay(order) = entry.stage else { return }
        entry.isWanted = true
        switch fate {
        case .known(let delivery): entry.stage = .told(delivery)
        case .open:
            entry.failures += 1
            let delayMs = Self.backoff.delayMs(afterFailures: entry.failures)
            entry.stage = .idle(until: now.advanced(byMilliseconds: delayMs))
        }
        entries[task] = entry
    }

    private static let backoff = Backoff(firstMs: 50, maxMs: 1600)

    /// The number of tasks that are kept.
    var count: Int { entries.count }
}

extension MarkerTask: Hashable {
    package func hash(into hasher: inout Hasher) {
        hasher.combine(partition)
        hasher.combine(producer)
    }
}
