import Syscalls

/// Threads for background work that may block for long, such as calls to an object store.
///
/// They start when there is work for them, and end when there was none for a while. Event loops and syncs have a higher
/// priority (TI10).
package final class ThreadPool: Sendable {
    private struct State {
        var work: [@Sendable () -> Void] = []
        /// How many threads there are, and how many of them wait for work.
        var count = 0
        var idle = 0
        var limit: Int
        var isStopping = false
    }

    private let state: Monitor<State>
    private let name: String
    private let execution: Execution

    private static let longestIdleMs: Int64 = 10_000

    /// At most `limit` threads, which `top -H` shows with this name.
    package init(name: String, limit: Int, execution: Execution) {
        self.name = name
        self.execution = execution
        state = Monitor(State(limit: max(limit, 1)))
    }

    /// Changes how many threads there may be.
    package func resize(to limit: Int) { state.withLock { $0.limit = max(limit, 1) } }

    /// Adds work; pieces begin in the order in which they were added.
    package func run(_ work: @escaping @Sendable () -> Void) {
        switch execution {
        case .threads: enqueue(work)
        case .inline: work()
        case .deferred(let schedule): schedule(work)
        }
    }

    private func enqueue(_ work: @escaping @Sendable () -> Void) {
        let needsThread = state.withLock { state in
            guard !state.isStopping else { return false }
            state.work.append(work)
            guard state.idle < state.work.count, state.count < state.limit else { return false }
            state.count += 1
            return true
        }
        state.wakeOne()
        guard needsThread else { return }
        do throws(Errno) {
            try Thread.start(name: name) { [self] in serve() }.detach()
        } catch {
            // The others do it, or the next call tries again.
            state.withLock { $0.count -= 1 }
        }
    }

    /// Ends the threads, and drops the work that they have not begun.
    ///
    /// It waits for those that are at work, but not for long: a server may not answer.
    package func stop(waitingMs: Int64) {
        state.withLock { state in
            state.isStopping = true
            state.work = []
        }
        state.wakeAll()
        let _: Void? = state.wait(milliseconds: waitingMs) { $0.count == 0 ? () : nil }
    }

    private func serve() {
        Thread.giveWay()
        while let work = next() { work() }
        state.wakeAll()
    }

    private func next() -> (@Sendable () -> Void)? {
        state.withLock { $0.idle += 1 }
        let work = state.wait(milliseconds: Self.longestIdleMs) {
            state -> (@Sendable () -> Void)?? in
            if !state.work.isEmpty { return .some(state.work.removeFirst()) }
            return state.isStopping ? .some(nil) : nil
        }
        return state.withLock { state in
            state.idle -= 1
            // Work that came just now is not left behind.
            let next = (work ?? nil) ?? (state.work.isEmpty ? nil : state.work.removeFirst())
            if next == nil { state.count -= 1 }
            return next
        }
    }
}
