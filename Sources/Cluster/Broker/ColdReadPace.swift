import ClusterReplication
import Syscalls

/// Spreads downloads for readers evenly over time while producers write (TI10).
///
/// Unlike a quota it saves nothing up: a burst would be what producers notice.
struct ColdReadPace: Sendable {
    private var producers: ProducerActivity
    /// When the downloads so far have had their time.
    private var freeAt = Instant(nanoseconds: 0)

    /// The rate for each processor, unless a setting says another one.
    static let bytesPerProcessor: Int64 = 10_000_000

    init(beside producers: ProducerActivity) { self.producers = producers }

    /// Gives a download its turn; `rate` is in bytes per second.
    ///
    /// - Returns: the milliseconds until it may begin.
    mutating func delayMs(for byteCount: Int, rate: Int64, at now: Instant) -> Int64 {
        guard let credit = producers.takeCredit(at: now) else {
            freeAt = now
            return 0
        }
        let start = max(freeAt, now)
        let nanoseconds = Int64(max(byteCount - credit, 0)) * 1_000_000_000 / rate
        freeAt = Instant(nanoseconds: start.nanoseconds + nanoseconds)
        return start.milliseconds(since: now)
    }
}
