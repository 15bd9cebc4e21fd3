import Syscalls

/// Work that waits for the disk, done piece by piece in the order in which it was added.
///
/// A thread that may wait does the work itself. For all others a thread of the line's own does it,
/// which starts with the first such work.
package final class WorkLine: Sendable {
    fileprivate struct State {
        var work: [@Sendable () -> Void] = []
        /// A thread does the first piece of work, or is about to.
        var isAtWork = false
        /// Threads in ``finish()``.
        var finishing = 0
        var thread: Thread?
        var isStopping = false
    }

    /// Calls what it is given once, at any time after it has returned.
    package typealias Later = @Sendable (@escaping @Sendable () -> Void) -> Void

    private let name: String
    private let hasThread: Bool
    private let later: Later?
    private let state = Monitor(State())

    /// Creates a line.
    ///
    /// Without a thread of its own, any caller does the work. A simulation gives `later` instead,
    /// and chooses when each piece is done.
    init(name: String, hasThread: Bool, later: Later? = nil) {
        self.name = name
        self.hasThread = hasThread
        self.later = later
    }

    /// Adds work.
    ///
    /// If `mayWait` is true, it may be done on return, and the caller may have done work of others.
    package func add(mayWait: Bool, _ work: @escaping @Sendable () -> Void) {
        enqueue(work)
        proceed(mayWait: mayWait)
    }

    /// Gives work its place; ``proceed(mayWait:)`` has it done.
    ///
    /// The caller may hold a lock that the work needs.
    func enqueue(_ work: @escaping @Sendable () -> Void) {
        state.withLock { $0.work.append(work) }
        later? { [self] in runNext() }
    }

    /// Has done what was enqueued.
    func proceed(mayWait: Bool) {
        guard later == nil else { return }
        guard hasThread, !mayWait else { return run() }
        state.withLock { startThread(&$0) }
        state.wakeAll()
    }

    /// Does all work, unless another thread is at it.
    private func run() {
        let isFree = state.withLock { state in
            defer { state.isAtWork = true }
            return !state.isAtWork
        }
        guard isFree else { return }
        while let work = state.withLock({ $0.next() }) { work() }
        if state.withLock({ $0.finishing > 0 }) { state.wakeAll() }
    }

    /// Returns when all work that was added before is done.
    ///
    /// The caller may have done it, and waits for a thread that is at it.
    func finish() {
        state.withLock { $0.finishing += 1 }
        run()
        state.wait { state -> Void? in
            guard !state.isAtWork else { return nil }
            state.finishing -= 1
            return ()
        }
    }

    private func runNext() {
        let next = state.withLock { $0.work.isEmpty ? nil : $0.work.removeFirst() }
        next?()
    }

    private func startThread(_ state: inout State) {
        guard state.thread == nil, !state.isStopping else { return }
        // Without a thread the work is done by the next caller that may wait.
        state.thread = try? Thread.start(name: name) { [self] in
            while waitForWork() { run() }
        }
    }

    private func waitForWork() -> Bool {
        state.wait { state in
            if state.isStopping { return false }
            return state.work.isEmpty || state.isAtWork ? nil : true
        }
    }

    /// Ends the thread.
    ///
    /// Work that was not begun is not done.
    func stop() {
        let thread = state.withLock { state in
            state.isStopping = true
            state.work = []
            defer { state.thread = nil }
            return state.thread
        }
        state.wakeAll()
        thread?.join()
    }
}

extension WorkLine.State {
    /// Returns the next work; nil ends the turn of the thread.
    fileprivate mutating func next() -> (@Sendable () -> Void)? {
        guard !work.isEmpty else {
            isAtWork = false
            return nil
        }
        return work.removeFirst()
    }
}
