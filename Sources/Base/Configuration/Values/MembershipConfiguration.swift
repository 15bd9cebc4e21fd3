/// How the controller tells which brokers take part.
package struct MembershipConfiguration: Sendable, Equatable {
    /// After so long without a heartbeat a broker is fenced.
    package var sessionTimeoutMs: Int64
    /// Whether the controller finalizes new feature levels without being asked.
    package var upgradesFeatures: Bool

    init(_ values: SettingValues) {
        sessionTimeoutMs = values.number("broker.session.timeout.ms")
        upgradesFeatures = values.flag("strom.feature.upgrade.enable")
    }
}
