import Scheduling
package import Syscalls

/// The markers that other brokers write for the coordinators of this one, as a state machine.
///
/// An order is asked about in each round until its fate is told: ``deliver(_:to:now:)`` gives it a place in the next
/// request to the partition's leader, ``takeRequests()`` hands out these requests, and ``note(_:of:now:)`` takes
/// what came of them.
package struct RemoteMarkers {
    /// What a broker has said of a marker.
    package enum Fate {
        /// It is on the disk there, or it is never taken.
        case known(MarkerDelivery)
        /// It was not taken, or nobody knows.
        case open
    }

    private enum Stage {
        /// It stands in a request to this broker that was not answered yet.
        case underWay(Int32)
        case told(MarkerDelivery)
        /// It is brought again from then on.
        case idle(until: Instant)
    }

    private struct Entry {
        var stage: Stage
        var failures = 0
        /// Whether somebody has asked since the last round, or there is something to ask for.
        var isWanted = true
    }

    private var entries: [MarkerOrder: Entry] = [:]
    private var requests: [Int32: [MarkerOrder]] = [:]

    package init() {}

    /// Tells what became of an order, and has it brought to the partition's leader where that is to be done.
    package mutating func deliver(_ order: MarkerOrder, to leader: Int32, now: Instant)
        -> MarkerDelivery
    {
        var entry = entries[order] ?? Entry(stage: .idle(until: now))
        entry.isWanted = true
        let mustSend: Bool
        switch entry.stage {
        case .told(let delivery):
            entries[order] = nil
            return delivery
        case .idle(let end): mustSend = end <= now
        // The leader before may be cut off, and its answer never come.
        case .underWay(let asked): mustSend = asked != leader
        }
        if mustSend {
            entry.stage = .underWay(leader)
            requests[leader, default: []].append(order)
        }
        entries[order] = entry
        return .later
    }

    /// Takes the orders for each broker, at the end of a round.
    ///
    /// What nobody has asked about since the last round is forgotten: another broker coordinates it now.
    package mutating func takeRequests() -> [Int32: [MarkerOrder]] {
        guard !entries.isEmpty else { return [:] }
        for (order, entry) in entries {
            if case .underWay = entry.stage { continue }
            if entry.isWanted { entries[order]?.isWanted = false } else { entries[order] = nil }
        }
        defer { requests = [:] }
        return requests
    }

    /// Takes what came of an order in a request.
    package mutating func note(_ fate: Fate, of order: MarkerOrder, now: Instant) {
        guard var entry = entries[order] else { return }
        entry.isWanted = true
        switch fate {
        case .known(let delivery): entry.stage = .told(delivery)
        case .open:
            entry.failures += 1
            let delayMs = Self.backoff.delayMs(afterFailures: entry.failures)
            entry.stage = .idle(until: now.advanced(byMilliseconds: delayMs))
        }
        entries[order] = entry
    }

    private static let backoff = Backoff(firstMs: 50, longestMs: 1600)

    /// How many orders are kept.
    var count: Int { entries.count }
}

extension MarkerOrder: Hashable {
    package func hash(into hasher: inout Hasher) {
        hasher.combine(partition)
        hasher.combine(producer)
    }
}
