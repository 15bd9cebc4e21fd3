package import Syscalls

/// Notices when the whole process stood still for so long that the controller may have given its partitions to others.
///
/// Until the controller answers a heartbeat, this broker must not answer for a partition: a producer that sent its
/// records to a paused leader would hear that they are stored, and the new leader does not have them. A broker that
/// only cannot reach the controller goes on.
package final class PauseDetector: Sendable {
    private let limitMs: Int64
    private let state = Lock(State())

    private struct State {
        var last: Instant?
        /// When the broker went on after a pause; nil once the controller has confirmed it.
        var resumedAt: Instant?
        var lacksMetadata = false
        var isInDoubt = false

        var isWithdrawn: Bool { lacksMetadata || isInDoubt }
    }

    init(limitMs: Int64) {
        self.limitMs = limitMs
    }

    /// Notes that the process runs; every loop does so in each turn, and a periodic task several times a second.
    ///
    /// - Returns: whether the broker may answer for its partitions.
    package func check(at now: Instant) -> Bool {
        state.withLock { state in
            if let last = state.last, now.milliseconds(since: last) > limitMs {
                state.resumedAt = now
            }
            state.last = max(state.last ?? now, now)
            return state.resumedAt == nil && !state.isWithdrawn
        }
    }

    /// Whether the broker's metadata is old because its disk is full or hangs (``MetadataLag``).
    ///
    /// It then cannot learn who leads in its place, so it must answer no client at all.
    package var isWithdrawn: Bool { state.withLock { $0.isWithdrawn } }

    func withdraw(_ isWithdrawn: Bool) { state.withLock { $0.lacksMetadata = isWithdrawn } }

    /// Sets whether the broker is withdrawn because of a ``FoundingDoubt``.
    func doubt(_ isInDoubt: Bool) { state.withLock { $0.isInDoubt = isInDoubt } }

    /// Notes that the controller has answered a heartbeat that was sent at that time.
    func confirm(heartbeatSentAt time: Instant) {
        state.withLock { state in
            if let resumedAt = state.resumedAt, time >= resumedAt { state.resumedAt = nil }
        }
    }
}

extension PauseDetector {
    /// Checks in every round, so that a broker without requests does not take silence for a pause.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask { round in _ = broker.pauseDetector.check(at: round.now) }]
    }
}
