package import Syscalls

/// Keeps the copying of throttled replicas below a rate (KIP-73).
///
/// It may be overdrawn by whatever is under way; nothing more is copied until that is made up for.
package final class ReplicationThrottle: Sendable {
    private let state = Lock(State())

    private struct State {
        /// Bytes that may be copied now; a second's worth at most.
        var allowance = 0.0
        var filledAt: Instant?

        mutating func fill(rate: Int64, at now: Instant) {
            let seconds = filledAt.map { Double(now.milliseconds(since: $0)) / 1000 } ?? 1
            guard seconds > 0 else { return }
            allowance = min(allowance + seconds * Double(rate), Double(rate))
            filledAt = now
        }
    }

    package init() {}

    /// Whether bytes may be copied now, at a rate in bytes per second.
    package func allows(rate: Int64, at now: Instant) -> Bool {
        guard rate < .max else { return true }
        return state.withLock { state in
            state.fill(rate: rate, at: now)
            return state.allowance > 0
        }
    }

    /// Counts bytes that were copied.
    package func take(_ byteCount: Int) {
        state.withLock { $0.allowance -= Double(byteCount) }
    }
}
