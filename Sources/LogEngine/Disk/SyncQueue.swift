internal import Scheduling
package import Syscalls

internal import KafkaProtocol

/// Makes logs durable, many at a time: group commit.
///
/// Every append adds its log. A thread of the queue takes all logs that wait, asks each what there
/// is to sync, lets the kernel begin with all files, syncs them log by log, oldest file first, and
/// tells each log how far it is durable. What is appended meanwhile waits for the next round, and
/// shares its fdatasync. A log is with one thread at a time; the order is that of adding.
///
/// Where the disk's ``Journal`` is on, the small appends of a round share one sync of it. One thread at a time
/// takes a round then, and lets the next one begin before it syncs the other logs.
///
/// A log for which nobody waits may rest first, so that many appends share one sync
/// (``add(_:restingMs:)``); ``tick(now:)`` tells it the time.
///
/// Each disk has a line of waiting logs and threads of its own, so that one which hangs holds up no other.
///
/// Without ``start(threads:)`` nothing runs by itself: the simulation calls ``runRound()``.
package final class SyncQueue: Sendable {
    /// Where a log stands that the queue knows.
    fileprivate enum Standing {
        case idle
        case waiting
        case atWork
        /// It was added again while a thread had it.
        case atWorkAndWaiting(line: Int)
        /// The same, and nobody waits for it.
        case atWorkAndResting(milliseconds: Int64, line: Int)
    }

    /// A log that rests.
    fileprivate struct Rest {
        let log: any Syncable
        let milliseconds: Int64
        let line: Int
        /// When it is over; nil until the time was told.
        var end: Instant?
    }

    /// The logs that wait for a disk.
    fileprivate struct Line {
        var waiting: [any Syncable] = []
        var idleThreads = 0
        /// Whether a thread has a round that it has not given to the journal yet.
        var isTaken = false

        var needsThread: Bool { !waiting.isEmpty && !isTaken }

        /// How many of the idle threads would find a log.
        var wantedThreads: Int { isTaken ? 0 : min(waiting.count, idleThreads) }
    }

    fileprivate struct State {
        var lines: [Line]
        /// Those that rest, and some that were added again since and do not.
        var idle: [Rest] = []
        var standings: [ObjectIdentifier: Standing] = [:]
        /// Threads that wait until no other thread has a log.
        var pausingThreads = 0
        var isStopping = false
    }

    private let disks: [any Disk]
    /// For each line.
    private let journals: [Journal?]
    private let state: Lock<State>
    /// For each line, counts the calls for its idle threads.
    private let wakings: [Monitor<Int>]
    /// Counts the logs that were given back while somebody waited for one; see ``pausing(_:_:)``.
    private let finished = Monitor(0)
    private let threads = ThreadGroup()

    package init(disk: any Disk, others: [any Disk] = [], journals: [Journal] = []) {
        disks = [disk] + others
        self.journals = disks.map { disk in journals.first { $0.disk === disk } }
        state = Lock(State(lines: disks.map { _ in Line() }))
        wakings = disks.map { _ in Monitor(0) }
    }

    // MARK: What the outside may ask

    /// Lets so many threads work for each disk until ``stop()``.
    package func start(threads count: Int) throws(Errno) {
        for number in 0..<count * disks.count {
            try threads.start(name: "strom-sync-\(number)") { [self] in
                while runShare(of: number / count) {}
            }
        }
    }

    /// Queues the log for a sync; cheap when it waits already.
    ///
    /// Several logs share a round if they are added without `wakes`, and ``wake()`` follows the last one.
    package func add(_ log: any Syncable, wakes: Bool = true) {
        let line = line(of: log)
        let isNew = state.withLock { state in
            switch state.standings[ObjectIdentifier(log)] {
            case .waiting, .atWorkAndWaiting:
                return false
            case .atWork, .atWorkAndResting:
                state.standings[ObjectIdentifier(log)] = .atWorkAndWaiting(line: line)
                return false
            case .idle, nil:
                return state.enlist(log, in: line)
            }
        }
        if isNew, wakes { wakeOne(of: line) }
    }

    /// Wakes as many threads as the waiting logs need.
    package func wake() {
        for line in disks.indices {
            let count = state.withLock { $0.lines[line].wantedThreads }
            guard count > 0 else { continue }
            for _ in 0..<(journals[line]?.isOn == true ? 1 : count) { wakeOne(of: line) }
        }
    }

    private func line(of log: any Syncable) -> Int {
        guard disks.count > 1, let disk = log.syncedDisk else { return 0 }
        return disks.firstIndex { $0 === disk } ?? 0
    }

    private func wakeOne(of line: Int) {
        wakings[line].withLock { $0 += 1 }
        wakings[line].wakeOne()
    }

    private func wakeAll() {
        for waking in wakings {
            waking.withLock { $0 += 1 }
            waking.wakeAll()
        }
    }

    /// Queues the log for a sync after so many milliseconds, counted from the next
    /// ``tick(now:)``; sooner where it is to be anyway.
    package func add(_ log: any Syncable, restingMs milliseconds: Int64) {
        let line = line(of: log)
        state.withLock { state in
            switch state.standings[ObjectIdentifier(log)] {
            case .idle, .waiting, .atWorkAndWaiting, .atWorkAndResting:
                return
            case .atWork:
                state.standings[ObjectIdentifier(log)] = .atWorkAndResting(
                    milliseconds: milliseconds, line: line)
            case nil:
                state.rest(log, milliseconds: milliseconds, in: line)
            }
        }
    }

    /// Queues the logs whose delay is over; called every few hundred milliseconds.
    package func tick(now: Instant) {
        for line in journals.indices {
            journals[line]?.tick(now: now)
            addJournalIfDue(of: line)
        }
        endRests(now: now)
    }

    private func addJournalIfDue(of line: Int) {
        if let journal = journals[line], journal.takeIsDue() { add(journal) }
    }

    private func endRests(now: Instant) {
        let mustWake = state.withLock { state in
            guard !state.idle.isEmpty else { return false }
            let idle = state.idle
            state.idle = []
            var mustWake = false
            for var rest in idle {
                guard case .idle = state.standings[ObjectIdentifier(rest.log)] else { continue }
                let end = rest.end ?? now.advanced(byMilliseconds: rest.milliseconds)
                rest.end = end
                if end <= now {
                    mustWake = state.enlist(rest.log, in: rest.line) || mustWake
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
        let shares = state.withLock { state in state.lines.indices.map { state.takeShare(of: $0) } }
        for (line, logs) in shares.enumerated() where !logs.isEmpty {
            sync(journal(logs, in: line), in: line)
        }
        return shares.contains { !$0.isEmpty }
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

    /// Syncs all that waits or rests, then ends the threads; returns when they have ended.
    package func stop() {
        endRests(now: .distantFuture)
        state.withLock { $0.isStopping = true }
        wakeAll()
        threads.join()
        while runRound() {}
    }

    // MARK: A round

    private typealias Job = (log: any Syncable, work: SyncWork?)

    /// - Returns: false when the queue stops.
    private func runShare(of line: Int) -> Bool {
        let (logs, hasTaken) = waitForShare(in: line)
        let rest = journal(logs, in: line)
        if hasTaken {
            let needsThread = state.withLock { state in
                state.lines[line].isTaken = false
                return state.lines[line].wantedThreads > 0
            }
            // Without other work this thread takes the next round itself.
            if needsThread, !rest.isEmpty { wakeOne(of: line) }
        }
        sync(rest, in: line)
        return !logs.isEmpty
    }

    /// Waits until there is something to do; nothing is given when the queue stops.
    private func waitForShare(in line: Int) -> (logs: [any Syncable], hasTaken: Bool) {
        state.withLock { $0.lines[line].idleThreads += 1 }
        while true {
            let count = wakings[line].withLock { $0 }
            let isJournalOn = journals[line]?.isOn == true
            let share = state.withLock { state -> ([any Syncable], Bool)? in
                guard state.lines[line].needsThread || state.isStopping else { return nil }
                state.lines[line].idleThreads -= 1
                let takes = isJournalOn && !state.isStopping
                if takes { state.lines[line].isTaken = true }
                return (state.takeShare(of: line), takes)
            }
            if let share { return share }
            wakings[line].wait { $0 == count ? nil : () }
        }
    }

    /// Asks the logs for their work, and gives the journal what it takes.
    ///
    /// - Returns: the rest.
    private func journal(_ logs: [any Syncable], in line: Int) -> [Job] {
        let jobs: [Job] = logs.map { ($0, $0.takeSyncWork()) }
        guard let journal = journals[line] else { return jobs }
        let growths = jobs.compactMap { $0.work?.growth(for: journal) }
        guard !growths.isEmpty else { return jobs }
        var taken = journal.append(growths)
        var rest: [Job] = []
        for job in jobs {
            if let work = job.work {
                guard taken > 0, work.growth(for: journal) != nil else {
                    rest.append(job)
                    continue
                }
                taken -= 1
                job.log.synced(SyncResult(work))
            }
            finish(job.log)
        }
        return rest
    }

    private func sync(_ jobs: [Job], in line: Int) {
        startWriteBack(jobs)
        for (log, work) in jobs {
            if let work { log.synced(sync(work)) }
            finish(log)
        }
        addJournalIfDue(of: line)
    }

    /// Lets the kernel write all files at once, so that each fdatasync finds little to do.
    ///
    /// What it refuses here shows when the file is synced.
    private func startWriteBack(_ jobs: [Job]) {
        guard jobs.reduce(0, { $0 + ($1.work?.dirtyFiles.count ?? 0) }) > 1 else { return }
        for job in jobs {
            for file in job.work?.dirtyFiles ?? [] { try? file.startWriteBack() }
        }
    }

    private func sync(_ work: SyncWork) -> SyncResult {
        do throws(Errno) {
            try work.run(on: disks[0])
            return SyncResult(work)
        } catch {
            return SyncResult(work, failure: error)
        }
    }

    /// Gives the log back; it waits again, or rests, if it was added meanwhile.
    private func finish(_ log: any Syncable) {
        let (line, isAwaited) = state.withLock { state in
            (state.giveBack(log), state.pausingThreads > 0)
        }
        if let line { wakeOne(of: line) }
        guard isAwaited else { return }
        finished.withLock { $0 += 1 }
        finished.wakeAll()
    }
}

extension SyncQueue.State {
    /// Takes the logs of a line that wait longest; a part of them where other threads are idle.
    fileprivate mutating func takeShare(of line: Int) -> [any Syncable] {
        let sharers = lines[line].isTaken ? 1 : 1 + lines[line].idleThreads
        let count = (lines[line].waiting.count + sharers - 1) / sharers
        let share = Array(lines[line].waiting.prefix(count))
        lines[line].waiting.removeFirst(count)
        for log in share { standings[ObjectIdentifier(log)] = .atWork }
        return share
    }

    /// Takes a log that no thread has.
    ///
    /// - Returns: whether it was to be synced; nil if a thread has it.
    fileprivate mutating func takeAway(_ log: any Syncable) -> Bool? {
        let standing = standings[ObjectIdentifier(log)]
        switch standing {
        case .atWork, .atWorkAndWaiting, .atWorkAndResting: return nil
        case .waiting, .idle, nil: break
        }
        for line in lines.indices { lines[line].waiting.removeAll { $0 === log } }
        idle.removeAll { $0.log === log }
        standings[ObjectIdentifier(log)] = .atWork
        return standing != nil
    }

    /// Takes a log back from a thread.
    ///
    /// - Returns: the line of which a thread is to be woken for it, if any.
    fileprivate mutating func giveBack(_ log: any Syncable) -> Int? {
        switch standings.removeValue(forKey: ObjectIdentifier(log)) {
        case .atWorkAndWaiting(let line): return enlist(log, in: line) ? line : nil
        case .atWorkAndResting(let milliseconds, let line):
            rest(log, milliseconds: milliseconds, in: line)
            return nil
        case .idle, .waiting, .atWork, nil: return nil
        }
    }

    /// Puts a log behind those that wait.
    ///
    /// - Returns: whether a thread is to be woken for it.
    fileprivate mutating func enlist(_ log: any Syncable, in line: Int) -> Bool {
        standings[ObjectIdentifier(log)] = .waiting
        lines[line].waiting.append(log)
        return lines[line].idleThreads > 0 && !lines[line].isTaken
    }

    fileprivate mutating func rest(_ log: any Syncable, milliseconds: Int64, in line: Int) {
        standings[ObjectIdentifier(log)] = .idle
        idle.append(SyncQueue.Rest(log: log, milliseconds: milliseconds, line: line))
    }
}
