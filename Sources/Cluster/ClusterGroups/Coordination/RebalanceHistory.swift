package import Syscalls
import Telemetry

/// The rebalances of a group since this broker coordinates it; nothing of them is written.
package struct RebalanceHistory: Sendable {
    /// The last causes, the newest first.
    package private(set) var latest: [(time: Timestamp, cause: RebalanceCause)] = []
    /// How many rebalances each kind of cause has begun.
    package private(set) var counts: [RebalanceCause.Kind: Int64] = [:]

    /// Enough to show a member that comes and goes, and few enough for a terminal.
    static let maxKept: Int = 10

    /// Notes a cause; unless it `mayGrow`, the cause is only counted.
    mutating func add(_ cause: RebalanceCause, at time: Timestamp, mayGrow: Bool) {
        if cause.beginsRebalance { counts[cause.kind, default: 0] += 1 }
        guard mayGrow else { return }
        latest = [(time, cause)] + latest.prefix(Self.maxKept - 1)
    }

    /// Whether a member is known to have joined, or to have been restarted, after a time.
    func hasJoined(_ memberID: String, sinceMs: Int64) -> Bool {
        latest.contains { time, cause in
            time.rawValue > sinceMs && cause.member?.id == memberID
                && (cause.kind == .joined || cause.kind == .restarted)
        }
    }

    /// Its estimated size in memory, in bytes.
    var byteCount: Int { latest.reduce(128 + 16 * counts.count) { $0 + $1.cause.byteCount } }

    /// The size of a new group's history; it has none without a cause.
    static func byteCount(afterFirst causes: [RebalanceCause]) -> Int {
        var history: RebalanceHistory = RebalanceHistory()
        for cause in causes { history.add(cause, at: Timestamp(rawValue: 0), mayGrow: true) }
        return causes.isEmpty ? 0 : history.byteCount
    }
}

extension OffsetsPartition {
    /// The rebalances of a group of any kind; nil where there is no such group.
    package func rebalances(of groupID: String) throws(GroupError) -> RebalanceHistory? {
        try read { state in
            state.groups.contains(groupID)
                ? state.groups.rebalances[groupID] ?? RebalanceHistory() : nil
        }
    }

    /// The histories of all groups that have rebalanced, by their ids.
    package var rebalances: [String: RebalanceHistory] {
        state.withLock { $0.phase == .serving ? $0.groups.rebalances : [:] }
    }

    /// Adds the causes of a change that has come into force to the group's history.
    func noteRebalances(of draft: GroupChange, at time: Timestamp, _ state: inout State) {
        for cause in draft.causes {
            let mayGrow: Bool = memory.mayKeep(cause.byteCount, in: .groups, isNew: true)
            state.groups.note(cause, of: draft.id, at: time, mayGrow: mayGrow)
        }
    }
}
