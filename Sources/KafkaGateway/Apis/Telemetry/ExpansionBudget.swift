import Scheduling
import Syscalls

/// Limits how fast compressed pushes of metrics may expand.
///
/// A hundred bytes can become a MiB that the loop must read, and a client with a new instance id waits for no interval.
struct ExpansionBudget {
    private let bytesPerSecond: Int64
    private let throttler: Throttler = Throttler()

    static func ofConnection() -> ExpansionBudget { ExpansionBudget(bytesPerSecond: 1 << 20) }
    static func ofLoop() -> ExpansionBudget { ExpansionBudget(bytesPerSecond: 4 << 20) }

    private init(bytesPerSecond: Int64) { self.bytesPerSecond = bytesPerSecond }

    func isSpent(now: Instant) -> Bool { !throttler.allows(rate: bytesPerSecond, at: now) }

    func spend(_ byteCount: Int) { throttler.take(byteCount) }
}
