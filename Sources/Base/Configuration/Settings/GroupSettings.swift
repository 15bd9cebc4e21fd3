/// The settings that a group may have of its own (resource type GROUP, KIP-848): the one table of them.
///
/// Each falls back to the broker's setting of the name in ``Setting/synonyms``.
package enum GroupSettings {
    /// All rows that this broker keeps.
    package static let all: [Setting] = consumers + shares + streams + assignmentIntervals

    private static let assignmentIntervals: [Setting] = ["consumer", "share", "streams"].map {
        kind in
        Setting(
            "\(kind).assignment.interval.ms", .int, "1000", in: .atLeast(0), update: .clusterWide,
            synonyms: [Setting.Synonym("group.\(kind).assignment.interval.ms")],
            "No effect. The broker computes each assignment at once.")
    }

    private static let consumers: [Setting] = [
        Setting(
            "consumer.session.timeout.ms", .int, "45000", in: .atLeast(1), update: .clusterWide,
            synonyms: ["group.consumer.session.timeout.ms"],
            "Time in milliseconds without a heartbeat after which the broker removes a member from the group."
        ),
        Setting(
            "consumer.heartbeat.interval.ms", .int, "5000", in: .atLeast(1), update: .clusterWide,
            synonyms: ["group.consumer.heartbeat.interval.ms"],
            "Interval in milliseconds between heartbeats of the group's members."),
    ]

    /// The row of a name.
    package static func row(_ name: String) -> Setting? {
        all.first { $0.name == name }
    }

    /// The settings of a group after the changes; all of them or, where one is refused, none.
    ///
    /// Values keep to the bounds that the broker sets for all groups.
    package static func apply(
        _ changes: [ConfigChange], to overrides: [String: String], broker: BrokerLayers
    ) throws(SettingError) -> [String: String] {
        let result = try ConfigChange.apply(
            changes, to: overrides,
            row: { name throws(SettingError) in try known(name) },
            inherited: { _ in nil })
        for (name, value) in result {
            try check(name, value, broker)
        }
        for kind in ["consumer", "share", "streams"] {
            try checkOrder(
                kind + ".heartbeat.interval.ms", kind + ".session.timeout.ms", result, broker)
        }
        return result
    }

    /// A session must be longer than the interval between heartbeats.
    private static func checkOrder(
        _ interval: String, _ session: String, _ own: [String: String], _ broker: BrokerLayers
    ) throws(SettingError) {
        func value(_ name: String) -> Int64 {
            own[name].flatMap { Int64($0) } ?? bound("group." + name, broker) ?? 0
        }
        if own[interval] != nil || own[session] != nil, value(session) <= value(interval) {
            throw .conflict([session, interval], "\(session) must be greater than \(interval)")
        }
    }

    private static func known(_ name: String) throws(SettingError) -> Setting {
        guard let setting = row(name) else {
            throw .unknown(
                name, suggestion: nearest(to: name, among: all.map(\.name)),
                noun: "group config name")
        }
        return setting
    }

    private static func check(
        _ name: String, _ text: String, _ broker: BrokerLayers
    ) throws(SettingError) {
        guard let (least, most) = bounds(of: name, broker), let value = Int64(text) else { return }
        guard value >= least, value <= most else {
            throw .badValue(name, value: text, allowed: "from \(least) to \(most)")
        }
    }

    /// The settings of a group within this broker's bounds, which may be narrower than the controller's.
    package static func clamp(_ overrides: [String: String], broker: BrokerLayers) -> [String:
        String]
    {
        var result: [String: String] = overrides
        for (name, text) in overrides {
            guard let (least, most) = bounds(of: name, broker), let value = Int64(text),
                value < least || value > most
            else { continue }
            result[name] = String(value < least ? least : most)
        }
        return result
    }

    private static func bounds(of name: String, _ broker: BrokerLayers) -> (
        least: Int64, most: Int64
    )? {
        guard let limits = limits[name], let most = bound(limits.most, broker) else { return nil }
        return (limits.least.flatMap { bound($0, broker) } ?? 0, most)
    }

    /// The broker's settings that limit the values of a group.
    private static let limits: [String: (least: String?, most: String)] = [
        "streams.num.standby.replicas": (least: nil, most: "group.streams.max.standby.replicas"),
        "streams.session.timeout.ms": (
            least: "group.streams.min.session.timeout.ms",
            most: "group.streams.max.session.timeout.ms"
        ),
        "streams.heartbeat.interval.ms": (
            least: "group.streams.min.heartbeat.interval.ms",
            most: "group.streams.max.heartbeat.interval.ms"
        ),
        "share.session.timeout.ms": (
            least: "group.share.min.session.timeout.ms",
            most: "group.share.max.session.timeout.ms"
        ),
        "share.heartbeat.interval.ms": (
            least: "group.share.min.heartbeat.interval.ms",
            most: "group.share.max.heartbeat.interval.ms"
        ),
        "share.record.lock.duration.ms": (
            least: "group.share.min.record.lock.duration.ms",
            most: "group.share.max.record.lock.duration.ms"
        ),
        "share.delivery.count.limit": (
            least: "group.share.min.delivery.count.limit",
            most: "group.share.max.delivery.count.limit"
        ),
        "share.partition.max.record.locks": (
            least: "group.share.min.partition.max.record.locks",
            most: "group.share.max.partition.max.record.locks"
        ),
        "consumer.session.timeout.ms": (
            least: "group.consumer.min.session.timeout.ms",
            most: "group.consumer.max.session.timeout.ms"
        ),
        "consumer.heartbeat.interval.ms": (
            least: "group.consumer.min.heartbeat.interval.ms",
            most: "group.consumer.max.heartbeat.interval.ms"
        ),
    ]

    private static func bound(_ name: String, _ broker: BrokerLayers) -> Int64? {
        let own = broker.bySource.lazy.compactMap { $0.values[name] }.first
        return (own ?? BrokerSettings.row(name)?.fallback).flatMap { Int64($0) }
    }
}
