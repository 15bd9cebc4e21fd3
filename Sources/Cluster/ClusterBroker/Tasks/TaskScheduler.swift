import LogEngine
package import Syscalls

/// The two lists of periodic tasks, each with a thread of its own.
///
/// File tasks can block for many seconds on a slow disk with many active logs. The coordination queue keeps expiring
/// sessions and completing rebalances meanwhile.
package enum SchedulerQueue: Sendable {
    case files
    case coordination
}

/// Runs the periodic tasks of a broker and of its services.
///
/// It has no thread: whoever runs the broker calls ``wait(in:now:)`` and ``tick(_:now:wallTime:asleepMs:)``.
package final class TaskScheduler: Sendable {
    private struct State {
        var schedules: [SchedulerQueue: TaskSchedule]
        /// When either queue last began a wait or a round; nil while only a test runs rounds, which may skip time.
        var ranAt: Instant?
        /// When the process went on after a pause of which no round of coordination has been told yet.
        var resumedAt: Instant?

        mutating func noteRunning(at now: Instant) {
            let last: Instant = ranAt ?? now
            if now.milliseconds(since: last) > TaskScheduler.pauseMs { resumedAt = now }
            ranAt = max(last, now)
        }
    }

    private let core: BrokerCore
    private let trustedClock: TrustedClock
    private let state: Lock<State>

    /// Keeps near deadlines from making the thread spin.
    private static let minSleepMs: Int64 = 10
    /// Bounds how late a periodic task can be on an idle broker.
    static let maxSleepMs: Int64 = 200
    /// If neither queue moves for longer, the whole process is taken to have stood still.
    private static let pauseMs: Int64 = 1000

    /// A round runs the tasks of its queue in this order.
    init(
        _ core: BrokerCore, trustedClock: TrustedClock, files: [PeriodicTask],
        coordination: [PeriodicTask]
    ) {
        self.core = core
        self.trustedClock = trustedClock
        state = Lock(
            State(schedules: [
                .files: TaskSchedule(files), .coordination: TaskSchedule(coordination),
            ]))
    }

    /// Waits until there is something to do in a queue, or it is time to look.
    ///
    /// - Returns: false once the broker stops.
    package func wait(in lane: SchedulerQueue, now: Instant) -> Bool {
        noteRunning(at: now)
        switch lane {
        case .files: return core.signal.sleep(milliseconds: Self.maxSleepMs, in: lane)
        case .coordination:
            guard !core.coordinators.mustLoad else { return true }
            guard core.signal.sleep(milliseconds: sleepMs(at: now), in: lane) else { return false }
            return !core.signal.takeHaste()
                || core.signal.sleep(milliseconds: Self.minSleepMs, in: lane)
        }
    }

    /// Notes that the process runs, so that the next round can tell a pause, whether it began in a wait or in a round.
    package func noteRunning(at now: Instant) { state.withLock { $0.noteRunning(at: now) } }

    /// How long the queue for coordination may sleep: until the next deadline of a coordinator.
    ///
    /// At least 10 ms, so that what is due almost together is done together. At most 200 ms, because a new
    /// deadline may be earlier. What is overdue was just tried, and the disk refused it.
    func sleepMs(at now: Instant) -> Int64 {
        let due = core.coordinators.nextDeadline
        guard due > now, due < now.advanced(byMilliseconds: Self.maxSleepMs) else {
            return Self.maxSleepMs
        }
        return max(due.milliseconds(since: now) + 1, Self.minSleepMs)
    }

    /// Runs a round of both lanes; see ``tick(_:now:wallTime:asleepMs:)``.
    package func tick(now: Instant, wallTime: Timestamp, asleepMs: Int64 = 0) {
        tick(.files, now: now, wallTime: wallTime, asleepMs: asleepMs)
        tick(.coordination, now: now, wallTime: wallTime, asleepMs: asleepMs)
    }

    /// Runs the tasks of a queue that are due.
    ///
    /// One thread calls it for each queue, at least every few hundred milliseconds unless the disk keeps it.
    /// `asleepMs` is how long the machine has slept so far, during which `now` stood still.
    package func tick(
        _ lane: SchedulerQueue, now: Instant, wallTime: Timestamp, asleepMs: Int64 = 0
    ) {
        core.setWallTime(wallTime)
        core.syncs.tick(now: now)
        let trustedTime = trustedClock.time(wallTime, at: now.advanced(byMilliseconds: asleepMs))
        if lane == .files { core.signal.beginRound() }
        let (due, hasPaused) = state.withLock { state in
            let due = state.schedules[lane]?.takeDue(at: now) ?? []
            if state.ranAt != nil { state.noteRunning(at: now) }
            guard lane == .coordination, let resumedAt = state.resumedAt, resumedAt <= now else {
                return (due, false)
            }
            state.resumedAt = nil
            return (due, true)
        }
        let round = SchedulerRound(
            now: now, wallTime: wallTime, trustedTime: trustedTime,
            trustsStamps: trustedClock.trustsStamps, hasPaused: hasPaused)
        for task in due { task.run(round) }
    }
}
