import ClusterReplication
import Scheduling
import Syscalls

/// Has the threads for the object store wait, so that together they stay below a rate.
final class TierPace: Sendable {
    private let throttle = Throttler()
    /// Bytes per second; nil once the broker stops.
    private let rate: Lock<Int64?>
    private let clock: @Sendable () -> Instant

    init(_ rate: Int64, clock: @escaping @Sendable () -> Instant) {
        self.rate = Lock(rate)
        self.clock = clock
    }

    func change(to new: Int64) { rate.withLock { $0 = $0.map { _ in new } } }

    func stop() { rate.withLock { $0 = nil } }

    /// Waits until so many bytes may be moved; false if the broker stops.
    func take(_ byteCount: Int) -> Bool {
        while let rate = rate.withLock({ $0 }) {
            guard rate < .max else { return true }
            if throttle.allows(rate: rate, at: clock()) {
                throttle.take(byteCount)
                return true
            }
            Thread.sleep(milliseconds: 10)
        }
        return false
    }

    /// Waits for so long; false if the broker stops.
    func rest(_ milliseconds: Int64) -> Bool {
        for left in stride(from: milliseconds, to: 0, by: -50) {
            guard rate.withLock({ $0 != nil }) else { return false }
            Thread.sleep(milliseconds: Int(min(left, 50)))
        }
        return true
    }
}
