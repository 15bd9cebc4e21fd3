package import Syscalls

/// A piece of background work, and how often it runs.
///
/// Each part of the broker lists its own; ``LocalBroker`` joins the lists of each ``SchedulerQueue``.
package struct PeriodicTask: Sendable {
    /// Milliseconds between two runs; nil for a run in every round.
    fileprivate let intervalMs: Int64?
    /// Milliseconds until the first run.
    fileprivate let firstMs: Int64
    let run: @Sendable (SchedulerRound) -> Void

    /// Work for every round.
    package init(_ run: @escaping @Sendable (SchedulerRound) -> Void) {
        intervalMs = nil
        firstMs = 0
        self.run = run
    }

    /// Work that runs at an interval, for the first time after `first` milliseconds where that is given.
    package init(
        everyMs interval: Int64, first: Int64? = nil,
        _ run: @escaping @Sendable (SchedulerRound) -> Void
    ) {
        intervalMs = interval
        firstMs = first ?? interval
        self.run = run
    }
}

/// What a round of periodic tasks knows about the time.
package struct SchedulerRound: Sendable {
    package let now: Instant
    package let wallTime: Timestamp
    /// The time by which the age of things is measured (``RetentionClock``).
    package internal(set) var trustedTime: Timestamp
    /// Whether timestamps that the broker has assigned are reliable for expiry (``RetentionClock/hasCaughtUp``).
    package let trustsStamps: Bool
    /// Whether the whole process stood still before this round.
    let hasPaused: Bool
}

/// When each task runs next.
struct TaskSchedule: Sendable {
    private var entries: [(task: PeriodicTask, next: Instant?)]

    init(_ tasks: [PeriodicTask]) {
        entries = tasks.map { ($0, nil) }
    }

    /// The tasks that are due, in the order of the list; the intervals begin with the first call.
    mutating func takeDue(at now: Instant) -> [PeriodicTask] {
        var due: [PeriodicTask] = []
        for index in entries.indices {
            let task = entries[index].task
            if let interval = task.intervalMs {
                guard let next = entries[index].next else {
                    entries[index].next = now.advanced(byMilliseconds: task.firstMs)
                    continue
                }
                guard next <= now else { continue }
                entries[index].next = now.advanced(byMilliseconds: interval)
            }
            due.append(task)
        }
        return due
    }
}
