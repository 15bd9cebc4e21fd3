/// The settings of automatic balancing.
package struct BalanceConfiguration: Sendable, Equatable {
    /// The switch; the names of the other settings begin with it.
    package static let setting: String = "strom.balance"
    /// The setting of a topic that keeps its replicas where they are.
    package static let pinSetting: String = "strom.pinned"
    /// The setting for the maximum disk usage, which limits planned moves even while balancing is off.
    package static let diskSetting: String = "strom.balance.max.disk.percent"

    /// False if the balancer only plans.
    package let moves: Bool
    package let bytesPerSecond: Int64
    package let maxMoves: Int
    /// How far a broker may deviate from its share of the load, as a fraction of that share.
    package let tolerance: Double
    package let maxDiskPercent: Int64
    /// Negative for never.
    package let replaceAfterMs: Int64
    package let intervalMs: Int64
    package let windowMs: Int64

    /// From what is set for all brokers, and what this one was started with; nil if balancing is off.
    package init?(cluster: [String: String], given: [String: String]) {
        guard cluster[Self.setting] ?? given[Self.setting] != nil else { return nil }
        let values = SettingValues(BrokerLayers(cluster: cluster, given: given))
        guard let mode = values.text(Self.setting), mode != "off" else { return nil }
        moves = mode == "on"
        bytesPerSecond = values.number("strom.balance.bytes.per.second")
        maxMoves = values.number("strom.balance.max.moves")
        tolerance = Double(values.number("strom.balance.tolerance.percent") as Int) / 100
        maxDiskPercent = values.number(Self.diskSetting)
        replaceAfterMs = values.number("strom.balance.replace.after.ms")
        intervalMs = values.number("strom.balance.interval.ms")
        windowMs = values.number("strom.balance.window.ms")
    }

    /// The value of ``diskSetting``, whether balancing is on or off.
    package static func maxDiskPercent(cluster: [String: String], given: [String: String]) -> Int64
    {
        SettingValues(BrokerLayers(cluster: cluster, given: given)).number(diskSetting)
    }

}
