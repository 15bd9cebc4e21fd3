/// The settings of streams groups (KIP-1071).
package struct StreamsConfiguration: Sendable, Equatable {
    package var sessionTimeoutMs: Int64 = 45_000
    package var heartbeatIntervalMs: Int64 = 5_000
    package var initialRebalanceDelayMs: Int64 = 3_000
    package var standbyReplicas: Int = 0
    package var maxSize: Int = Int(Int32.max)
    /// The keys of the client tags that each member should have.
    package var rackTags: [String] = []

    /// The name of the only assignor.
    package static let assignor: String = "sticky"

    package init() {}

    init(_ values: SettingValues) {
        sessionTimeoutMs = values.number("group.streams.session.timeout.ms")
        heartbeatIntervalMs = values.number("group.streams.heartbeat.interval.ms")
        initialRebalanceDelayMs = values.number("group.streams.initial.rebalance.delay.ms")
        standbyReplicas = values.number("group.streams.num.standby.replicas")
        maxSize = values.number("group.streams.max.size")
        rackTags = values.list("group.streams.rack.aware.assignment.tags")
    }

    /// What holds for a group that has these ``GroupSettings``.
    package func overridden(by own: [String: String]) -> StreamsConfiguration {
        var result = self
        if let tags = own["streams.rack.aware.assignment.tags"] {
            result.rackTags = listItems(tags)
        }
        for (name, text) in own {
            guard let value = Int64(text) else { continue }
            switch name {
            case "streams.session.timeout.ms": result.sessionTimeoutMs = value
            case "streams.heartbeat.interval.ms": result.heartbeatIntervalMs = value
            case "streams.initial.rebalance.delay.ms": result.initialRebalanceDelayMs = value
            case "streams.num.standby.replicas": result.standbyReplicas = Int(value)
            default: break
            }
        }
        return result
    }
}
