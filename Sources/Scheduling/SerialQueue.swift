import Syscalls

/// Work that waits for the disk, done piece by piece in the order in which it was added.
///
/// A thread that may wait does the work itself. For all others a thread of the queue's own does it,
/// which starts with the first such work.
package final class SerialQueue: Sendable {
    fileprivate struct State {
        var work: [@Sendable () -> Void] = []
        /// A thread does the first piece of work, or is about to.
        var isAtWork = false
        /// Threads in ``finish()``.
        var finishing = 0
        var thread: Thread?
        var isStopping = false
    }

    private let name: String
    private let execution: Execution
    private let state = Monitor(State())

    /// Creates a queue; `top -H` shows its thread with this name.
    package init(name: String, execution: Execution) {
        self.name = name
        self.execution = execution
    }

    /// Adds work.
    ///
    /// If `mayWait` is true, it may be done on return, and the caller may have done work of others.
    package func add(mayWait: Bool, _ work: @escaping @Sendable () -> Void) {
        enqueue(work)
        proceed(mayWait: mayWait)
    }

    /// Gives work its place; ``proceed(mayWait:)`` starts it.
    ///
    /// The caller may hold a lock that the work needs.
    package func enqueue(_ work: @escaping @Sendable () -> Void) {
        state.withLock { $0.work.append(work) }
        if case .deferred(let schedule) = execution { schedule { [self] in runNext() } }
    }

    /// Starts the work that was enqueued.
    package func proceed(mayWait: Bool) {
        switch execution {
        case .deferred: break
        case .threads where !mayWait:
            state.withLock { startThread(&$0) }
            state.wakeAll()
        case .threads, .inline: run()
        }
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
    package func finish() {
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
    package func stop() {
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

extension SerialQueue.State {
    /// Returns the next work; nil ends the turn of the thread.
    fileprivate mutating func next() -> (@Sendable () -> Void)? {
        guard !work.isEmpty else {
            isAtWork = false
            return nil
        }
        return work.removeFirst()
    }
}
