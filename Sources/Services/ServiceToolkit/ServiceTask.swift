import ClusterBroker
import Syscalls

/// One async function of a service, and the executor on which Swift runs it.
///
/// Swift hands the executor a job whenever the function can go on. The executor has no thread: a step resumes the function
/// and runs its jobs until it waits for a callback or returns. A callback never resumes the function itself, but asks the
/// ``ServiceRunner`` for a step. So there is a job only during a step, no job is ever dropped, and hops that the compiler
/// adds or removes do not change the steps that a simulation sees.
final class ServiceTask: TaskExecutor {
    private struct State {
        var job: UnownedJob?
        /// Set while the function waits for a callback.
        var continuation: CheckedContinuation<Void, Never>?
        /// Whether a step is running; it begins as true, because a new task runs its first step at once.
        var isRunning = true
        /// The callback has come before the end of the step that asked for it.
        var isWoken = false
        var isCancelled = false
        var hasEnded = false
    }

    let id: Int
    private let tableJob: TableJob?
    private let runner: ServiceRunner
    private let state = Lock(State())

    private static let local = TaskLocal<ServiceTask?>(wrappedValue: nil)

    init(id: Int, as tableJob: TableJob?, of runner: ServiceRunner) {
        self.id = id
        self.tableJob = tableJob
        self.runner = runner
    }

    // MARK: Inside the function

    /// Ends the step, and returns the value of a callback in a later one.
    static func suspend<Value: Sendable>(
        _ request: (@escaping @Sendable (Value) -> Void) throws -> Void
    ) async throws -> Value {
        guard let task = local.get() else { preconditionFailure("only a service's task may wait") }
        let result = Lock<Value?>(nil)
        try request { [weak task] value in
            result.withLock { result in
                precondition(result == nil, "a callback was called twice")
                result = .some(value)
            }
            task?.wake()
        }
        await withCheckedContinuation { continuation in
            task.state.withLock { $0.continuation = continuation }
        }
        let isCancelled = task.state.withLock { state in
            precondition(state.isRunning, "a service's task runs outside its step")
            return state.isCancelled
        }
        guard !isCancelled else { throw ServiceStopped() }
        guard let value = result.withLock({ $0 }) else {
            preconditionFailure("a service's task was resumed before its callback")
        }
        return value
    }

    private func wake() {
        let isWaiting = state.withLock { state in
            state.isWoken = state.isRunning
            return !state.isRunning
        }
        if isWaiting { runner.run { [self] in resume() } }
    }

    // MARK: Steps

    /// Runs the first step on the calling thread.
    func begin(_ body: @escaping ServiceRunner.Body) {
        Task.detached(executorPreference: self) { [self] in
            await Self.local.withValue(self) {
                do {
                    try await body()
                } catch {
                    precondition(error is ServiceStopped, "a service has not handled \(error)")
                }
            }
            state.withLock { $0.hasEnded = true }
        }
        runJobs()
    }

    /// Makes the function throw ``ServiceStopped`` where it waits: now, or at the end of the step that runs.
    func cancel() {
        state.withLock { $0.isCancelled = true }
        resume()
    }

    /// Runs the next step, unless a cancellation has come first.
    private func resume() {
        let continuation = state.withLock { state -> CheckedContinuation<Void, Never>? in
            guard !state.isRunning, let waiting = state.continuation.take() else { return nil }
            state.isRunning = true
            return waiting
        }
        guard let continuation else { return }
        continuation.resume()
        runJobs()
    }

    private func runJobs() {
        runner.jobs.run(tableJob) {
            while let job = state.withLock({ $0.job.take() }) {
                unsafe job.runSynchronously(on: asUnownedTaskExecutor())
            }
        }
        let (hasEnded, isCancelled, isWoken) = state.withLock { state in
            precondition(
                state.hasEnded || state.continuation != nil,
                "a service's task has left its executor")
            defer { state.isWoken = false }
            state.isRunning = false
            return (state.hasEnded, state.isCancelled, state.isWoken)
        }
        if hasEnded {
            runner.remove(self)
        } else if isCancelled {
            resume()
        } else if isWoken {
            runner.run { [self] in resume() }
        }
    }

    // MARK: TaskExecutor

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        state.withLock { state in
            precondition(
                state.isRunning && state.job == nil, "a service's task runs on one thread at a time"
            )
            state.job = job
        }
    }
}
