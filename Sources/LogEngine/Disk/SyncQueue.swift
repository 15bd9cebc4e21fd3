internal import Scheduling
package import Syscalls

/// Makes logs durable, many at a time: group commit.
///
/// Every append adds its log to the queue. A thread takes the waiting logs, asks each for its dirty files, and starts
/// the write-back of all of them. It then syncs log by log, oldest file first, and tells each log how far it is
/// durable. Appends that arrive meanwhile share the fdatasync of the next round. Only one thread at a time works on a
/// log, and logs are served in the order in which they were added.
///
/// If the disk's ``Journal`` is on, the small appends of a round share one sync of the journal. One thread at a time
/// then takes a round, and lets the next round begin before it syncs the remaining logs.
///
/// The sync of a log for which nobody waits can be delayed, so that more appends share it (``add(_:afterMs:)``).
///
/// Each disk has its own queue and threads, so a disk that hangs holds up no other.
///
/// Without ``start(threads:)`` nothing runs by itself: the simulation calls ``runRound()``.
package final class SyncQueue: Sendable {
    /// The status of a log in the queue.
    fileprivate enum Status {
        case idle
        case waiting
        case atWork
        /// It was added again while a thread had it.
        case atWorkAndWaiting(queue: Int)
        /// It was added with a delay while a thread had it.
        case atWorkAndDelayed(milliseconds: Int64, queue: Int)
    }

    /// Where a log keeps its status, so that the queue need not look it up.
    ///
    /// It is `Sendable` because only the log's one queue uses it, with its lock held.
    package final class Ticket: @unchecked Sendable {
        fileprivate var status: Status?

        package init() {}
    }

    /// A log whose sync is delayed.
    fileprivate struct DelayedLog {
        let log: any Syncable
        let milliseconds: Int64
        let queue: Int
        /// The end of the delay; nil until the next tick.
        var end: Instant?
    }

    /// The logs that wait for a disk.
    fileprivate struct DiskQueue {
        var waiting: [any Syncable] = []
        var idleThreads = 0
        /// Whether a thread has a round that it has not given to the journal yet.
        var isTaken = false
        /// Whether a thread was woken for the journal's next round, and has not looked yet.
        var isCalled: Bool = false

        var needsThread: Bool { !waiting.isEmpty && !isTaken }

        /// How many of the idle threads would find a log.
        var wantedThreads: Int { isTaken ? 0 : min(waiting.count, idleThreads) }

        /// Whether a thread is to be woken for a round of the journal, which one thread takes whole.
        mutating func call() -> Bool {
            guard wantedThreads > 0, !isCalled else { return false }
            isCalled = true
            return true
        }
    }

    fileprivate struct State {
        var queues: [DiskQueue]
        /// The delayed logs; an entry is stale if its log was added again without a delay.
        var idle: [DelayedLog] = []
        /// Threads that wait until no other thread has a log.
        var pausingThreads = 0
        var isStopping = false
    }

    private let disks: [any Disk]
    /// The journal of each disk.
    private let journals: [Journal?]
    private let state: Lock<State>
    /// For each disk, a counter that wakes its idle threads.
    private let wakings: [Monitor<Int>]
    /// Counts the logs that were given back while somebody waited for one; see ``pausing(_:_:)``.
    private let finished = Monitor(0)
    private let threads = ThreadGroup()

    package init(disk: any Disk, others: [any Disk] = [], journals: [Journal] = []) {
        disks = [disk] + others
        self.journals = disks.map { disk in journals.first { $0.disk === disk } }
        state = Lock(State(queues: disks.map { _ in DiskQueue() }))
        wakings = disks.map { _ in Monitor(0) }
    }

    // MARK: What the outside may ask

    /// Lets so many threads work for each disk until ``stop()``.
    package func start(threads count: Int) throws(Errno) {
        for number in 0..<count * disks.count {
            try threads.start(name: "strom-sync-\(number)") { [self] in
                var round: Round = Round()
                while runShare(of: number / count, in: &round) {}
            }
        }
    }

    /// Queues the log for a sync; cheap when it waits already.
    ///
    /// Several logs share a round if they are added without `wakes`, and ``wake()`` follows the last one.
    package func add(_ log: any Syncable, wakes: Bool = true) {
        let queue = queue(of: log)
        let isNew = state.withLock { state in
            switch log.syncTicket.status {
            case .waiting, .atWorkAndWaiting:
                return false
            case .atWork, .atWorkAndDelayed:
                log.syncTicket.status = .atWorkAndWaiting(queue: queue)
                return false
            case .idle, nil:
                return state.enlist(log, in: queue)
            }
        }
        if isNew, wakes { wakeOne(of: queue) }
    }

    /// Wakes as many threads as the waiting logs need.
    package func wake() {
        for queue in disks.indices {
            let count = state.withLock { $0.queues[queue].wantedThreads }
            guard count > 0 else { continue }
            if journals[queue]?.isOn != true {
                for _ in 0..<count { wakeOne(of: queue) }
            } else if state.withLock({ $0.queues[queue].call() }) {
                wakeOne(of: queue)
            }
        }
    }

    private func queue(of log: any Syncable) -> Int {
        guard disks.count > 1, let disk = log.syncedDisk else { return 0 }
        return disks.firstIndex { $0 === disk } ?? 0
    }

    private func wakeOne(of queue: Int) {
        wakings[queue].withLock { $0 += 1 }
        wakings[queue].wakeOne()
    }

    private func wakeAll() {
        for waking in wakings {
            waking.withLock { $0 += 1 }
            waking.wakeAll()
        }
    }

    /// Queues the log for a sync after so many milliseconds, counted from the next
    /// ``tick(now:)``; sooner where it is to be anyway.
    package func add(_ log: any Syncable, afterMs milliseconds: Int64) {
        let queue = queue(of: log)
        state.withLock { state in
            switch log.syncTicket.status {
            case .idle, .waiting, .atWorkAndWaiting, .atWorkAndDelayed:
                return
            case .atWork:
                log.syncTicket.status = .atWorkAndDelayed(
                    milliseconds: milliseconds, queue: queue)
            case nil:
                state.rest(log, milliseconds: milliseconds, in: queue)
            }
        }
    }

    /// Queues the logs whose delay is over; called every few hundred milliseconds.
    package func tick(now: Instant) {
        for queue in journals.indices {
            journals[queue]?.tick(now: now)
            addJournalIfDue(of: queue)
        }
        endDelays(now: now)
    }

    /// Queues all logs whose sync is delayed, because the descriptors of their files are needed.
    package func endDelays() { endDelays(now: .distantFuture) }

    private func addJournalIfDue(of queue: Int) {
        if let journal = journals[queue], journal.takeIsDue() { add(journal) }
    }

    private func endDelays(now: Instant) {
        let mustWake = state.withLock { state in
            guard !state.idle.isEmpty else { return false }
            let idle = state.idle
            state.idle = []
            var mustWake = false
            for var rest in idle {
                guard case .idle = rest.log.syncTicket.status else { continue }
                let end = rest.end ?? now.advanced(byMilliseconds: rest.milliseconds)
                rest.end = end
                if end <= now {
                    mustWake = state.enlist(rest.log, in: rest.queue) || mustWake
                } else {
                    state.idle.append(rest)
                }
            }
            return mustWake
        }
        if mustWake { wakeAll() }
    }

    /// Syncs what waits now, on the caller's thread.
    ///
    /// - Returns: whether anything waited.
    @discardableResult
    package func runRound() -> Bool {
        var rounds: [Round] = disks.map { _ in Round() }
        state.withLock { state in
            for queue in rounds.indices { state.takeShare(of: queue, into: &rounds[queue].jobs) }
        }
        let busy: [Int] = rounds.indices.filter { !rounds[$0].jobs.isEmpty }
        for queue in busy {
            journal(&rounds[queue], in: queue)
            sync(rounds[queue].jobs, in: queue)
        }
        return !busy.isEmpty
    }

    /// Runs `body` while no thread syncs the log.
    ///
    /// After that the log is synced if somebody has asked for it.
    package func pausing<Failure: Error>(
        _ log: any Syncable, _ body: () throws(Failure) -> Void
    ) throws(Failure) {
        state.withLock { $0.pausingThreads += 1 }
        let wasWaiting = takeAway(log)
        state.withLock { $0.pausingThreads -= 1 }
        defer {
            if wasWaiting { add(log) }
            finish(log)
        }
        try body()
    }

    /// Takes a log as a thread of the queue does, as soon as no thread has it.
    ///
    /// - Returns: whether it was to be synced.
    private func takeAway(_ log: any Syncable) -> Bool {
        while true {
            let count = finished.withLock { $0 }
            if let wasWaiting = state.withLock({ $0.takeAway(log) }) { return wasWaiting }
            finished.wait { $0 == count ? nil : () }
        }
    }

    /// Syncs all waiting and delayed logs, then ends the threads and waits for them.
    package func stop() {
        endDelays(now: .distantFuture)
        state.withLock { $0.isStopping = true }
        wakeAll()
        threads.join()
        while runRound() {}
    }

    // MARK: A round

    fileprivate struct Job {
        let log: any Syncable
        var work: SyncWork?
    }

    /// What a thread works on; it keeps the arrays, so that a round allocates nothing.
    private struct Round {
        var jobs: [Job] = []
        var growths: [SegmentGrowth] = []
    }

    /// - Returns: false when the queue stops.
    private func runShare(of queue: Int, in round: inout Round) -> Bool {
        let hasTaken: Bool = waitForShare(in: queue, into: &round.jobs)
        let hasShare: Bool = !round.jobs.isEmpty
        journal(&round, in: queue)
        if hasTaken {
            let needsThread = state.withLock { state in
                state.queues[queue].isTaken = false
                return state.queues[queue].wantedThreads > 0
            }
            // Without other work this thread takes the next round itself.
            if needsThread, !round.jobs.isEmpty { wakeOne(of: queue) }
        }
        sync(round.jobs, in: queue)
        round.jobs.removeAll(keepingCapacity: true)
        return hasShare
    }

    /// Waits until there is something to do; `jobs` stays empty when the queue stops.
    ///
    /// - Returns: whether the thread has taken the round for the journal.
    private func waitForShare(in queue: Int, into jobs: inout [Job]) -> Bool {
        state.withLock { $0.queues[queue].idleThreads += 1 }
        while true {
            let count = wakings[queue].withLock { $0 }
            let isJournalOn = journals[queue]?.isOn == true
            let hasTaken: Bool? = state.withLock { state in
                state.queues[queue].isCalled = false
                guard state.queues[queue].needsThread || state.isStopping else { return nil }
                state.queues[queue].idleThreads -= 1
                let takes = isJournalOn && !state.isStopping
                if takes { state.queues[queue].isTaken = true }
                state.takeShare(of: queue, into: &jobs)
                return takes
            }
            if let hasTaken { return hasTaken }
            wakings[queue].wait { $0 == count ? nil : () }
        }
    }

    /// Asks the logs for their work, and gives the journal what it takes; the other jobs stay in the round.
    private func journal(_ round: inout Round, in queue: Int) {
        for index in round.jobs.indices {
            round.jobs[index].work = round.jobs[index].log.takeSyncWork()
        }
        guard let journal = journals[queue] else { return }
        for index in round.jobs.indices {
            guard let growth = round.jobs[index].work?.growth(for: journal) else { continue }
            round.growths.reserveCapacity(round.jobs.count)
            round.growths.append(growth)
        }
        guard !round.growths.isEmpty else { return }
        var taken: Int = journal.append(round.growths)
        var kept: Int = 0
        for index in round.jobs.indices {
            let log: any Syncable = round.jobs[index].log
            if let work = round.jobs[index].work.take() {
                guard taken > 0, work.growth(for: journal) != nil else {
                    round.jobs[kept] = Job(log: log, work: work)
                    kept += 1
                    continue
                }
                taken -= 1
                log.synced(SyncResult(work))
            }
            finish(log)
        }
        round.jobs.removeLast(round.jobs.count - kept)
        journal.startWriteBack(after: round.growths)
        round.growths.removeAll(keepingCapacity: true)
    }

    private func sync(_ jobs: [Job], in queue: Int) {
        startWriteBack(jobs)
        for job in jobs {
            if let work = job.work { job.log.synced(sync(work)) }
            finish(job.log)
        }
        addJournalIfDue(of: queue)
    }

    /// Lets the kernel write all files at once, so that each fdatasync finds little to do.
    private func startWriteBack(_ jobs: [Job]) {
        guard jobs.reduce(0, { $0 + ($1.work?.dirtyCount ?? 0) }) > 1 else { return }
        for job in jobs { job.work?.startWriteBack() }
    }

    private func sync(_ work: SyncWork) -> SyncResult {
        do throws(Errno) {
            try work.run(on: disks[0])
            return SyncResult(work)
        } catch {
            return SyncResult(work, failure: error)
        }
    }

    /// Releases a log, and queues it again if it was added meanwhile.
    private func finish(_ log: any Syncable) {
        let (queue, isAwaited) = state.withLock { state in
            (state.giveBack(log), state.pausingThreads > 0)
        }
        if let queue { wakeOne(of: queue) }
        guard isAwaited else { return }
        finished.withLock { $0 += 1 }
        finished.wakeAll()
    }
}

extension SyncQueue.State {
    /// Takes the logs of a disk that have waited longest, and leaves a share for each idle thread.
    fileprivate mutating func takeShare(of queue: Int, into jobs: inout [SyncQueue.Job]) {
        let sharers = queues[queue].isTaken ? 1 : 1 + queues[queue].idleThreads
        let count = (queues[queue].waiting.count + sharers - 1) / sharers
        jobs.reserveCapacity(count)
        for index in 0..<count {
            let log: any Syncable = queues[queue].waiting[index]
            log.syncTicket.status = .atWork
            jobs.append(SyncQueue.Job(log: log))
        }
        queues[queue].waiting.removeFirst(count)
    }

    /// Takes a log that no thread has.
    ///
    /// - Returns: whether it was to be synced; nil if a thread has it.
    fileprivate mutating func takeAway(_ log: any Syncable) -> Bool? {
        let status = log.syncTicket.status
        switch status {
        case .atWork, .atWorkAndWaiting, .atWorkAndDelayed: return nil
        case .waiting, .idle, nil: break
        }
        for queue in queues.indices { queues[queue].waiting.removeAll { $0 === log } }
        idle.removeAll { $0.log === log }
        log.syncTicket.status = .atWork
        return status != nil
    }

    /// Takes a log back from a thread.
    ///
    /// - Returns: the queue whose thread must be woken for it, if any.
    fileprivate mutating func giveBack(_ log: any Syncable) -> Int? {
        switch log.syncTicket.status.take() {
        case .atWorkAndWaiting(let queue): return enlist(log, in: queue) ? queue : nil
        case .atWorkAndDelayed(let milliseconds, let queue):
            rest(log, milliseconds: milliseconds, in: queue)
            return nil
        case .idle, .waiting, .atWork, nil: return nil
        }
    }

    /// Puts a log behind those that wait.
    ///
    /// - Returns: whether a thread is to be woken for it.
    fileprivate mutating func enlist(_ log: any Syncable, in queue: Int) -> Bool {
        log.syncTicket.status = .waiting
        queues[queue].waiting.append(log)
        return queues[queue].idleThreads > 0 && !queues[queue].isTaken
    }

    fileprivate mutating func rest(_ log: any Syncable, milliseconds: Int64, in queue: Int) {
        log.syncTicket.status = .idle
        idle.append(SyncQueue.DelayedLog(log: log, milliseconds: milliseconds, queue: queue))
    }
}
