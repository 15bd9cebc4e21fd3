import KafkaProtocol
import Syscalls

/// The first offset of an original as it was some time ago, which is how far its copy deletes.
///
/// It is kept in memory only. A new leader or command therefore waits the whole delay again, and never less.
struct DelayedStart {
    private struct Step {
        var start: Offset
        /// When the original was first seen to begin there.
        var time: Instant
        /// When the step was made; it takes in the deletions that follow soon after.
        let made: Instant
    }

    private var due: Offset = .zero
    private var steps: [Step] = []

    /// About so many steps wait at most, however often the original deletes.
    private static let stepCount: Int64 = 16

    /// Notes where the original begins now, and returns where it began at least `delayMs` ago.
    mutating func follow(_ start: Offset, afterMs delayMs: Int64, at now: Instant) -> Offset {
        if start > steps.last?.start ?? due {
            if let last = steps.last, now.milliseconds(since: last.made) < delayMs / Self.stepCount
            {
                steps[steps.count - 1].start = start
                steps[steps.count - 1].time = now
            } else {
                steps.append(Step(start: start, time: now, made: now))
            }
        }
        while let first = steps.first, now.milliseconds(since: first.time) >= delayMs {
            due = steps.removeFirst().start
        }
        return due
    }
}
