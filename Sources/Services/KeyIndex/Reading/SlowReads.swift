import Syscalls

/// Keeps lookups off the event loops for a while after one has waited for the disk there.
struct SlowReads {
    private var restEnd: Instant?

    /// After a lookup of at least `slowMs`, event loops do none for `restFactor` times as long.
    private static let restFactor: Int64 = 20
    private static let slowMs: Int64 = 5

    func allowsRead(at now: Instant) -> Bool { restEnd ?? now <= now }

    mutating func noteRead(from begun: Instant, to ended: Instant) {
        let spentMs = ended.milliseconds(since: begun)
        guard spentMs >= Self.slowMs else { return }
        let end = begun.advanced(byMilliseconds: Self.restFactor * spentMs)
        restEnd = max(end, restEnd ?? end)
    }
}
