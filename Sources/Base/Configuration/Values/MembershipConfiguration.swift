/// How the controller tells which brokers take part.
package struct MembershipConfiguration: Sendable, Equatable {
    /// After so long without a heartbeat a broker is fenced.
    package var sessionTimeoutMs: Int64
    /// After so long without an answer a broker is held out; nil if none is.
    package var silenceTimeoutMs: Int64?
    /// Whether the controller finalizes new feature levels without being asked.
    package var upgradesFeatures: Bool

    init(_ values: SettingValues) {
        sessionTimeoutMs = values.number("broker.session.timeout.ms")
        let silence: String = "strom.broker.silence.timeout.ms"
        let usualSessionMs: Int64? = BrokerSettings.row("broker.session.timeout.ms")?.fallback
            .flatMap { Int64($0) }
        // Whoever raises the session expects long pauses.
        let isRaised: Bool = sessionTimeoutMs > usualSessionMs ?? .max
        let silenceMs: Int64 = values.given(silence) ?? (isRaised ? 0 : values.number(silence))
        silenceTimeoutMs = silenceMs > 0 ? silenceMs : nil
        upgradesFeatures = values.flag("strom.feature.upgrade.enable")
    }
}
