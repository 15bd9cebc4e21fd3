import ObjectStorage
import Scheduling
import ServiceToolkit
import Syscalls

/// A call to the object store that runs on another thread, while the task that began it goes on.
final class StoreCall<Value: Sendable>: Sendable {
    typealias Outcome = Result<Value, ObjectStoreError>

    private struct State {
        var outcome: Outcome?
        var waiter: (@Sendable (Outcome) -> Void)?
    }

    /// Nil for a call that needed no request.
    private let work: (queue: WorkQueue, body: @Sendable () -> Outcome)?
    private let state: Lock<State> = Lock(State())

    /// A call whose outcome is known.
    init(_ outcome: Outcome) {
        work = nil
        state.withLock { $0.outcome = outcome }
    }

    init(on queue: WorkQueue, _ body: @escaping @Sendable () -> Outcome) {
        work = (queue, body)
        queue.add { [state] in
            let outcome: Outcome = body()
            state.withLock { state in
                state.outcome = outcome
                return state.waiter.take()
            }?(outcome)
        }
    }

    var isDone: Bool { state.withLock { $0.outcome != nil } }

    /// Begins the same call again.
    func repeated() -> StoreCall { work.map { StoreCall(on: $0.queue, $0.body) } ?? self }

    /// Waits for the end; only one task may do so.
    func outcome(on runner: ServiceRunner) async throws -> Outcome {
        if let outcome = state.withLock({ $0.outcome }) { return outcome }
        return try await runner.result { (resume: @escaping @Sendable (Outcome) -> Void) in
            let outcome: Outcome? = state.withLock { state in
                if state.outcome == nil { state.waiter = resume }
                return state.outcome
            }
            if let outcome { resume(outcome) }
        }
    }
}
