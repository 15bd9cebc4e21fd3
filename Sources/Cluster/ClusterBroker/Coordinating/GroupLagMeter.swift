import ClusterGroups

/// Measures how far groups are behind.
package final class GroupLagMeter: Sendable {
    private let core: BrokerCore
    private let shares: ShareLagMeter
    package let backlogs: BacklogMeter

    init(_ core: BrokerCore, shares: ShareLagMeter) {
        self.shares = shares
        self.core = core
        backlogs = BacklogMeter(core)
    }

    /// Measures the groups that are coordinated here; it may block on disk I/O, and wait for other brokers.
    package func measure() -> [GroupBacklog] {
        backlogs.backlogs(of: core.groups.positions, withShares: shares.coordinatedPositions())
    }

    /// How many rebalances the groups that are coordinated here have begun, by their causes.
    package var rebalanceCounts: [(group: String, cause: String, count: Int64)] {
        var rows: [(group: String, cause: String, count: Int64)] = []
        for partition in core.groups.all {
            for (id, history) in partition.rebalances {
                rows += history.counts.map { (id, $0.key.rawValue, $0.value) }
            }
        }
        return rows.sorted { ($0.group, $0.cause) < ($1.group, $1.cause) }
    }

    /// How many groups this broker coordinates, by type and state.
    package var groupCounts: [(type: String, state: String, count: Int)] {
        var counts: [[String]: Int] = [:]
        for partition in core.groups.all {
            for group in (try? partition.list()) ?? [] {
                counts[[group.type, group.state], default: 0] += 1
            }
        }
        return counts.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map {
            ($0.key[0], $0.key[1], $0.value)
        }
    }
}
