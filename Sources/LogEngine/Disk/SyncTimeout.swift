import Scheduling
import Syscalls

/// Lets the caller of a sync go on when the disk hangs.
///
/// No system call has a timeout, so the sync runs on another thread. When it takes too long the caller gets
/// `.inProgress`, and so do all callers until it has returned. If it fails in the end, the next sync of that path
/// reports it (ST3).
///
/// Each caller borrows a queue with one thread, so no sync waits for another, and a steady load starts no thread.
final class SyncTimeout: Sendable {
    private let calls: PendingCalls
    private let state: Lock<State>
    private let minTimeoutMs: Int64

    private struct State {
        /// The directory whose files are synced without a timeout; nil while all are.
        var spared: String?
        /// How many syncs run that nobody waits for.
        var abandoned = 0
        /// It doubles with each timeout, so that a disk which is only very slow gets its work done.
        var timeoutMs: Int64
        var unreported: [String: Errno] = [:]
        /// The queues without a sync; the last one is used first, so that the threads of the others can end.
        var queues: [WorkQueue] = []
    }

    private enum Progress {
        case awaited, abandoned
        case ended(Errno?)
    }

    /// The wait is counted in such steps, so that a pause of the process counts for little.
    private static let stepMs: Int64 = 100

    init(of calls: PendingCalls, afterMs milliseconds: Int64 = PendingCalls.maxCallMs) {
        self.calls = calls
        minTimeoutMs = milliseconds
        state = Lock(State(timeoutMs: milliseconds))
    }

    /// Begins to limit all syncs except those in a directory.
    func enable(sparing directory: String) { state.withLock { $0.spared = directory } }

    /// Throws the error of a sync of the path that has failed after its timeout.
    func checkUnreported(_ path: String) throws(Errno) {
        let error = state.withLock {
            $0.unreported.isEmpty ? nil : $0.unreported.removeValue(forKey: path)
        }
        if let error { throw error }
    }

    /// Runs the sync of a path.
    func run(_ path: String, _ sync: @escaping @Sendable () throws(Errno) -> Void) throws(Errno) {
        let (spared, isHanging, timeoutMs) = state.withLock {
            ($0.spared, $0.abandoned > 0, $0.timeoutMs)
        }
        guard let spared, !path.hasPrefix(spared) else { return try sync() }
        guard !isHanging else { throw .inProgress }
        let progress = Monitor(Progress.awaited)
        let queue: WorkQueue =
            state.withLock { $0.queues.popLast() }
            ?? WorkQueue(name: "strom-disk", .urgent(threads: 1), execution: .threads)
        queue.add { [self] in
            var failure: Errno?
            do throws(Errno) { try sync() } catch { failure = error }
            end(progress, of: path, with: failure)
        }
        if !queue.hasThread { queue.proceed(mayWait: true) }
        let failure: Errno? = try wait(for: progress, timeoutMs: timeoutMs)
        state.withLock { $0.queues.append(queue) }
        if let failure { throw failure }
    }

    /// Returns the error of the sync, if it has one.
    ///
    /// - Throws: `.inProgress` if it still runs.
    private func wait(for progress: Monitor<Progress>, timeoutMs: Int64) throws(Errno) -> Errno? {
        var waitedMs: Int64 = 0
        while true {
            waitedMs += Self.stepMs
            let hasEnded: Bool? = progress.wait(milliseconds: Self.stepMs) { progress in
                if case .ended = progress { true } else { nil }
            }
            if hasEnded == true || waitedMs >= timeoutMs + calls.writingMs { break }
        }
        let last = progress.withLock { progress in
            defer { progress = .abandoned }
            return progress
        }
        guard case .ended(let failure) = last else {
            state.withLock { state in
                state.abandoned += 1
                state.timeoutMs = timeoutMs * 2
            }
            throw .inProgress
        }
        if waitedMs == Self.stepMs { state.withLock { $0.timeoutMs = minTimeoutMs } }
        return failure
    }

    private func end(_ progress: Monitor<Progress>, of path: String, with failure: Errno?) {
        let last = progress.withLock { progress in
            defer { progress = .ended(failure) }
            return progress
        }
        guard case .abandoned = last else { return progress.wakeOne() }
        state.withLock { state in
            state.abandoned -= 1
            if let failure, !failure.passes { state.unreported[path] = failure }
        }
    }
}
