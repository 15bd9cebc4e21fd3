import Scheduling
import Syscalls

/// Threads for one kind of call to the object store, and whether the store keeps one of these calls waiting for too long.
///
/// A call that waits for a thread is not the store's fault, so its time begins only when it has one.
final class StoreLane: Sendable {
    private struct State {
        /// The deadlines of the calls that have a thread, by their numbers.
        var deadlines: [Int: Instant] = [:]
        var openCount: Int = 0
        var nextNumber: Int = 0
    }

    private let queue: WorkQueue
    private let width: Int
    private let clock: @Sendable () -> Instant
    private let state: Lock<State> = Lock(State())

    /// An urgent lane has the calls that producers wait for.
    init(
        _ name: String, threads: Int, isUrgent: Bool, _ execution: Execution,
        clock: @escaping @Sendable () -> Instant
    ) {
        queue = WorkQueue(
            name: name, isUrgent ? .urgent(threads: threads) : .background(threads: threads),
            execution: execution)
        width = threads
        self.clock = clock
    }

    /// Adds a call that moves so many bytes.
    func add(moving byteCount: Int, _ call: @escaping @Sendable () -> Void) {
        let timeoutMs: Int64 = RelayStore.timeoutMs(for: byteCount)
        let number: Int = state.withLock { state in
            state.nextNumber += 1
            state.openCount += 1
            if state.openCount <= width {
                state.deadlines[state.nextNumber] = clock().advanced(byMilliseconds: timeoutMs)
            }
            return state.nextNumber
        }
        queue.add { [self] in
            state.withLock { $0.deadlines[number] = clock().advanced(byMilliseconds: timeoutMs) }
            call()
            state.withLock { state in
                state.deadlines[number] = nil
                state.openCount -= 1
            }
        }
    }

    /// Returns when a caller that has waited for its usual time should look again; nil if the store is too slow.
    func nextLook(at now: Instant) -> Instant? {
        let first: Instant =
            state.withLock { $0.deadlines.values.min() } ?? now.advanced(byMilliseconds: 100)
        return first > now ? first : nil
    }

    func stop() { queue.stop(waitingMs: 200) }
}
