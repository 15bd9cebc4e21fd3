import Syscalls

/// Limits how many tasks of a ``ServiceRunner`` do some kind of work at a time.
///
/// A permit exists only for the scope of ``withPermit(isUrgent:_:)``, so no path can forget to return it.
package final class Semaphore: Sendable {
    private typealias Waiter = @Sendable (()) -> Void

    private struct State {
        var free: Int
        var urgent: [Waiter] = []
        var ordinary: [Waiter] = []
    }

    private let permits: Int
    private let state: Lock<State>

    package init(permits: Int) {
        self.permits = permits
        state = Lock(State(free: permits))
    }

    /// Whether a task waits for a permit.
    package var hasWaiters: Bool { state.withLock { !$0.urgent.isEmpty || !$0.ordinary.isEmpty } }

    /// Waits for a permit, and holds it while `body` runs; `body` always begins a new step.
    ///
    /// Tasks get permits in the order of their arrival, but urgent ones before all others.
    package func withPermit<Value>(isUrgent: Bool = false, _ body: () async throws -> Value)
        async throws -> Value
    {
        try await ServiceTask.suspend { acquire(isUrgent: isUrgent, $0) }
        defer { release() }
        return try await body()
    }

    private func acquire(isUrgent: Bool, _ waiter: @escaping Waiter) {
        let isGranted = state.withLock { state in
            guard state.free == 0 else {
                state.free -= 1
                return true
            }
            if isUrgent { state.urgent.append(waiter) } else { state.ordinary.append(waiter) }
            return false
        }
        if isGranted { waiter(()) }
    }

    private func release() {
        let next = state.withLock { state -> Waiter? in
            precondition(state.free < permits, "a permit was returned twice")
            if !state.urgent.isEmpty { return state.urgent.removeFirst() }
            if !state.ordinary.isEmpty { return state.ordinary.removeFirst() }
            state.free += 1
            return nil
        }
        next?(())
    }
}
