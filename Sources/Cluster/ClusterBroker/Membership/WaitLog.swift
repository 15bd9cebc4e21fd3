import Syscalls
import Telemetry

/// Tells the log for whom a start or a stop waits, and why.
///
/// Short waits are usual, and leave no line.
struct WaitLog {
    private let broker: BrokerCore
    private let firstMs: Int64
    private var current: (wait: Wait, due: Instant)?

    /// How often a lasting wait is logged again: enough to show that the node lives, without filling the log.
    private static let repeatMs: Int64 = 10_000

    /// The first line comes when a wait has lasted `firstMs`.
    init(of broker: BrokerCore, firstMs: Int64) {
        self.broker = broker
        self.firstMs = firstMs
    }

    /// Notes that the node still waits.
    mutating func note(_ wait: Wait) {
        let now = broker.clock()
        guard let current, current.wait == wait else {
            current = (wait, now.advanced(byMilliseconds: firstMs))
            return
        }
        guard current.due <= now else { return }
        self.current = (wait, now.advanced(byMilliseconds: Self.repeatMs))
        write("waiting for the cluster", wait)
    }

    /// Reports that a stop goes on without what it has waited for.
    func giveUp(_ wait: Wait) { write("waiting no longer for the cluster", wait) }

    private func write(_ message: String, _ wait: Wait) {
        let reason = WaitReason(wait, of: broker)
        broker.brokerLog.log.info(message, ["for": reason.awaited, "reason": reason.obstacle])
    }
}
