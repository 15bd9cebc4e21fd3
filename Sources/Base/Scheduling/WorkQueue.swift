import Syscalls

/// Work that may block, done beside the thread that adds it; pieces begin in the order in which they were added.
///
/// Its threads start when there is work for them, so a queue without work costs nothing.
package final class WorkQueue: Sendable {
    /// What a queue is for.
    package enum Kind: Sendable {
        /// One piece at a time, for work that requests wait for. The thread stays.
        case serial
        /// So many pieces at a time, for work that may take long, such as calls to an object store.
        ///
        /// Event loops and syncs have a higher priority (TI10), and a thread ends when it had no work for a while.
        case background(threads: Int)
        /// So many pieces at a time at the usual priority, for calls that a producer waits for.
        case urgent(threads: Int)
    }

    fileprivate struct State {
        var work: [@Sendable () -> Void] = []
        /// How many threads may be at work at a time, and how many are; callers that do work count too.
        var width: Int
        var atWork = 0
        /// How many threads the queue has, and how many of them wait for work.
        var threads = 0
        var idle = 0
        /// Threads in ``finish()``.
        var finishing = 0
        var isStopping = false
    }

    private let name: String
    private let isSerial: Bool
    private let hasLowPriority: Bool
    private let execution: Execution
    private let state: Monitor<State>

    private static let maxIdleMs: Int64 = 10_000

    /// Creates a queue; `top -H` shows its threads with this name.
    package init(name: String, _ kind: Kind, execution: Execution) {
        self.name = name
        self.execution = execution
        let width: Int
        (isSerial, hasLowPriority, width) =
            switch kind {
            case .serial: (true, false, 1)
            case .background(let threads): (false, true, threads)
            case .urgent(let threads): (false, false, threads)
            }
        state = Monitor(State(width: max(width, 1)))
    }

    /// Changes how many threads a queue for background work may have.
    package func resize(to threads: Int) {
        precondition(!isSerial, "a serial queue has one thread")
        state.withLock { $0.width = max(threads, 1) }
    }

    /// Whether a thread serves the queue; false after ``add(mayWait:_:)`` if the system has refused one.
    package var hasThread: Bool { state.withLock { $0.threads > 0 } }

    // MARK: Adding work

    /// Adds work.
    ///
    /// A caller that may wait saves the change of threads: it does the work itself, and perhaps that of others.
    package func add(mayWait: Bool = false, _ work: @escaping @Sendable () -> Void) {
        enqueue(work)
        proceed(mayWait: mayWait)
    }

    /// Gives work its place; ``proceed(mayWait:)`` starts it.
    ///
    /// The caller may hold a lock that the work needs.
    package func enqueue(_ work: @escaping @Sendable () -> Void) {
        // Pieces that run side by side end in any order, so the simulation chooses one.
        if !isSerial, case .deferred(let schedule) = execution { return schedule(work) }
        state.withLock { if !$0.isStopping { $0.work.append(work) } }
        if case .deferred(let schedule) = execution { schedule { [self] in runNext() } }
    }

    /// Starts the work that was enqueued.
    package func proceed(mayWait: Bool) {
        switch execution {
        case .deferred: break
        case .threads where !mayWait: wakeThread()
        case .threads, .inline: run()
        }
    }

    /// Returns when all work that was added to a serial queue before is done.
    ///
    /// The caller may have done it, and waits for a thread that is at it.
    package func finish() {
        state.withLock { $0.finishing += 1 }
        run()
        state.wait { state -> Void? in
            guard state.atWork == 0 else { return nil }
            state.finishing -= 1
            return ()
        }
    }

    /// Drops the work that has not begun, takes no more, and waits until the threads have ended.
    ///
    /// `waitingMs` limits the wait, for work that needs an answer from a server.
    package func stop(waitingMs: Int64? = nil) {
        state.withLock { state in
            state.isStopping = true
            state.work = []
        }
        state.wakeAll()
        guard let waitingMs else { return state.wait { $0.threads == 0 ? () : nil } }
        let _: Void? = state.wait(milliseconds: waitingMs) { $0.threads == 0 ? () : nil }
    }

    // MARK: Doing it

    /// Does work until none is left, unless enough other threads are at it.
    private func run() {
        guard state.withLock({ $0.beginTurn() }) else { return }
        while let work = state.withLock({ $0.next() }) { work() }
        if state.withLock({ $0.finishing > 0 }) { state.wakeAll() }
    }

    private func runNext() {
        let next = state.withLock { $0.work.isEmpty ? nil : $0.work.removeFirst() }
        next?()
    }

    private func wakeThread() {
        let needsThread = state.withLock { state in
            guard state.idle < state.work.count, state.threads < state.width else { return false }
            state.threads += 1
            return true
        }
        // A caller of `finish` could take the one waking from the thread of a serial queue.
        if isSerial { state.wakeAll() } else { state.wakeOne() }
        guard needsThread else { return }
        do throws(Errno) {
            try ThreadGroup.startDetached(name: name) { [self] in serve() }
        } catch {
            // Another thread does the work, or the next call tries again.
            state.withLock { $0.threads -= 1 }
            state.wakeAll()
        }
    }

    private func serve() {
        if hasLowPriority { Thread.lowerPriority() }
        while waitForWork() { run() }
        state.wakeAll()
    }

    /// Returns false if the thread is to end; it no longer counts then.
    private func waitForWork() -> Bool {
        state.withLock { $0.idle += 1 }
        let isWoken = waitUntilWoken()
        return state.withLock { state in
            state.idle -= 1
            // Work that came just now is not left behind.
            let stays = !state.isStopping && (isWoken || !state.work.isEmpty)
            if !stays { state.threads -= 1 }
            return stays
        }
    }

    private func waitUntilWoken() -> Bool {
        guard !isSerial else { return state.wait { $0.endsWait ? true : nil } }
        let isWoken: Bool? = state.wait(milliseconds: Self.maxIdleMs) {
            $0.endsWait ? true : nil
        }
        return isWoken != nil
    }
}

extension WorkQueue.State {
    fileprivate var endsWait: Bool { isStopping || !work.isEmpty && atWork < width }

    /// Whether the calling thread may do work; it then calls ``next()`` until that returns nil.
    fileprivate mutating func beginTurn() -> Bool {
        guard atWork < width else { return false }
        atWork += 1
        return true
    }

    /// Returns the next work; nil ends the turn of the thread.
    fileprivate mutating func next() -> (@Sendable () -> Void)? {
        guard !work.isEmpty else {
            atWork -= 1
            return nil
        }
        return work.removeFirst()
    }
}
