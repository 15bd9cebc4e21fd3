import KafkaProtocol
import Syscalls

/// How long the records of one partition wait for one follower, after the floor of the in-sync set has them.
///
/// One record is timed at a time. A stall that all followers share delays the floor too, so it counts for nothing.
struct FollowerPace: Sendable {
    /// The end that the floor has and this follower lacks.
    private var awaited: (end: Offset, since: Instant)?
    /// The longest wait that has ended since ``takeWaits(at:)``.
    private var longestMs: Int64 = 0
    /// When a review first saw that the leader had more, since the follower's last fetch.
    private var behindSince: Instant?
    /// Whether the leader wants the follower out of the set.
    var isSlow: Bool = false
    /// Whether the present wait has lasted so long that any other member is better, even a slow one.
    var isStalled: Bool = false

    /// Whether there is nothing to review.
    var isQuiet: Bool { awaited == nil && !isSlow }

    /// Notes that the follower has everything before `end`.
    mutating func note(end: Offset, at now: Instant) {
        behindSince = nil
        guard let awaited, end >= awaited.end else { return }
        longestMs = max(longestMs, now.milliseconds(since: awaited.since))
        self.awaited = nil
        isStalled = false
    }

    /// Begins to time the record before `end`, unless an earlier one still waits.
    mutating func expect(_ end: Offset, since: Instant) {
        if awaited == nil { awaited = (end, since) }
    }

    /// Notes that the leader has more than the follower.
    ///
    /// - Returns: for how long the follower has not fetched although that was so.
    mutating func noteBehind(at now: Instant) -> Int64 {
        let since: Instant = behindSince ?? now
        behindSince = since
        return now.milliseconds(since: since)
    }

    /// The longest wait that has ended since the last call, and the age of the present one.
    mutating func takeWaits(at now: Instant) -> (endedMs: Int64, openMs: Int64) {
        (exchange(&longestMs, with: 0), awaited.map { now.milliseconds(since: $0.since) } ?? 0)
    }
}
