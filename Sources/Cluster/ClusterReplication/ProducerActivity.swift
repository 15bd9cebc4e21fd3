package import EventLoop
package import Syscalls

/// Tells background work whether producers are writing to this broker, and how much it may do meanwhile.
///
/// A follower that catches up, or a reader of the object store, could saturate disks and processors and so delay
/// producers. Such work gets a fixed rate plus twice what producers write, so it still catches up with them.
package struct ProducerActivity: Sendable {
    private let produced: ChangeCount
    /// The bytes that producers had written at the last call; nil before the first.
    private var seen: Int?
    /// Until when producers count as active.
    private var busyUntil = Instant(nanoseconds: 0)

    /// Producers count as active for this long after a write, so that short gaps between requests do not lift the
    /// limit.
    private static let quietMs: Int64 = 1000

    /// `produced` counts the bytes that producers write.
    package init(_ produced: ChangeCount) { self.produced = produced }

    /// The bytes that the work has earned since the last call; nil if producers rest, so that it needs no limit.
    package mutating func takeCredit(at now: Instant) -> Int? {
        let total = produced.value
        defer { seen = total }
        guard let seen else { return 0 }
        if total > seen { busyUntil = now.advanced(byMilliseconds: Self.quietMs) }
        return now < busyUntil ? 2 * (total - seen) : nil
    }
}
