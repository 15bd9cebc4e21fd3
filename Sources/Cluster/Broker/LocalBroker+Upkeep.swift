import ClusterGroups
import ClusterMetadata
import ClusterTransactions
import Configuration
import EventLoop
import KafkaProtocol
import LogEngine
package import Syscalls

/// The two halves of upkeep, each with a thread of its own.
///
/// What looks after files waits for the disk, for many seconds where that is slow and many logs are written.
/// Meanwhile sessions end and rebalances are completed.
package enum SchedulerLane: Sendable {
    case files
    case coordination
}

/// What the threads of upkeep and those who wake them share.
struct Upkeep {
    var isStopping = false
    /// Since when the thread of coordination rests; nil during a round.
    var restsSince: Instant?
    /// Somebody needs a round for the files now.
    var isWanted = false
    /// Segments can be removed as soon as a sync has ended: the next round tries again.
    var owesRetention = false
    /// The next start must know of a change of the trusted time.
    var owesTime = false
    var schedules: [SchedulerLane: TaskSchedule]

    init(_ configuration: BrokerConfiguration, _ services: [any Service]) {
        schedules = [
            .files: TaskSchedule(LocalBroker.fileTasks(configuration, services)),
            .coordination: TaskSchedule(LocalBroker.coordinationTasks(configuration)),
        ]
    }
}

extension LocalBroker {
    /// In the order in which a round does it, as the other half.
    fileprivate static func fileTasks(
        _ configuration: BrokerConfiguration, _ services: [any Service]
    ) -> [PeriodicTask] {
        truncationTasks + moveTasks + repairTasks + DamagedLogs.tasks + trustedTimeTasks
            + checkpointTasks(configuration)
            + retentionTasks(configuration) + probeTasks + removalTasks
            + snapshotTasks(configuration)
            + clusterNodesTasks + directoryTasks + services.flatMap { $0.tasks }
            + directoryEpochTasks + FullFollowers.tasks + AbandonedHistory.tasks
    }

    fileprivate static func coordinationTasks(_ configuration: BrokerConfiguration)
        -> [PeriodicTask]
    {
        diskTasks + groupTasks(configuration) + transactionTasks(configuration)
            + sessionTasks(configuration) + tokenTasks(configuration) + growthTasks
            + inSyncTasks(configuration) + leaderTasks(configuration) + assignmentTasks
            + electionTasks + OverruledSettings.tasks + ForgottenThrottles.tasks
            + MissingLogin.tasks
    }

    /// Waits until there is something to do for a half of upkeep, or it is time to look.
    ///
    /// - Returns: false once the broker stops.
    package func waitForUpkeep(of half: SchedulerLane, now: Instant) -> Bool {
        switch half {
        case .files:
            let stopping = upkeep.wait(milliseconds: Self.mostRestMs) { upkeep -> Bool? in
                upkeep.isStopping || upkeep.isWanted ? upkeep.isStopping : nil
            }
            return stopping != true
        case .coordination:
            upkeep.withLock { $0.restsSince = now }
            guard !groups.mustLoad, !transactions.mustLoad else { return true }
            let stopping = upkeep.wait(milliseconds: restMs(at: now)) { upkeep -> Bool? in
                upkeep.isStopping ? true : nil
            }
            return stopping != true
        }
    }

    /// How long nothing is due, as far as is known: until a group's time is up, so that rebalances and
    /// sessions end when they should, and not a while later.
    ///
    /// Between 10 ms, so that what is due almost together is done together, and 200 ms: what comes up
    /// meanwhile may be due sooner. What is overdue was just tried, and the disk refused it.
    func restMs(at now: Instant) -> Int64 {
        let due = groups.nextDeadline
        guard due > now, due < now.advanced(byMilliseconds: Self.mostRestMs) else {
            return Self.mostRestMs
        }
        return max(due.milliseconds(since: now) + 1, Self.leastRestMs)
    }

    private static let leastRestMs: Int64 = 10
    private static let mostRestMs: Int64 = 200

    /// Runs a round of all upkeep; see ``tick(_:now:wallTime:asleepMs:)``.
    package func tick(now: Instant, wallTime: Timestamp, asleepMs: Int64 = 0) {
        tick(.files, now: now, wallTime: wallTime, asleepMs: asleepMs)
        tick(.coordination, now: now, wallTime: wallTime, asleepMs: asleepMs)
    }

    /// Runs a round of a half of upkeep: everything that is due.
    ///
    /// One thread calls it for each half, at least every few hundred milliseconds unless the disk keeps it.
    /// `asleepMs` is how long the machine has slept so far, during which `now` stood still.
    package func tick(
        _ half: SchedulerLane, now: Instant, wallTime: Timestamp, asleepMs: Int64 = 0
    ) {
        reconciler.tell(wallTime)
        syncs.tick(now: now)
        let trustedTime = trustedTime(wallTime, at: now.advanced(byMilliseconds: asleepMs))
        let (due, hasPaused) = upkeep.withLock { upkeep in
            let due = upkeep.schedules[half]?.takeDue(at: now) ?? []
            guard half == .coordination else {
                upkeep.isWanted = false
                return (due, false)
            }
            return (due, upkeep.endRest(at: now))
        }
        let round = SchedulerRound(
            now: now, wallTime: wallTime, trustedTime: trustedTime,
            trustsStamps: !retentionClock.withLock { $0.hasCaughtUp }, hasPaused: hasPaused)
        for task in due { task.run(self, round) }
    }

    /// Whether upkeep is to end: what goes from log to log breaks off, since a supervisor waits some seconds
    /// at most, and each log may take the disk a while.
    package var isStopping: Bool { upkeep.withLock { $0.isStopping } }

    /// Ends the rest of the thread that looks after files.
    func wakeUpkeep() {
        upkeep.withLock { $0.isWanted = true }
        upkeep.wakeAll()
    }

    /// Makes ``waitForUpkeep(of:now:)`` and ``waitForTransactions()`` return false.
    package func endUpkeep() {
        upkeep.withLock { $0.isStopping = true }
        upkeep.wakeAll()
        transactions.driver.post(.stop)
        endMoves()
    }
}

extension Upkeep {
    /// Begins a round.
    ///
    /// - Returns: whether the rest before it took so long that the whole process must have stood still.
    fileprivate mutating func endRest(at now: Instant) -> Bool {
        defer { restsSince = nil }
        return restsSince.map { now.milliseconds(since: $0) > 1000 } ?? false
    }
}
