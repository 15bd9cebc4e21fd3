import Syscalls

/// Wakes the threads of the ``TaskScheduler``, and tells tasks that the broker stops.
final class SchedulerSignal: Sendable {
    private struct State {
        var isStopping = false
        var isRoundWanted = false
        var hasHaste: Bool = false
    }

    private let state = Monitor(State())

    var isStopping: Bool { state.withLock { $0.isStopping } }

    /// Asks for a round of the queue for files now.
    func wake() {
        state.withLock { $0.isRoundWanted = true }
        state.wakeAll()
    }

    /// Asks for a round of the queue for coordination after the shortest sleep.
    func hasten() {
        state.withLock { $0.hasHaste = true }
        state.wakeAll()
    }

    /// Whether ``hasten()`` was called since this was last asked.
    func takeHaste() -> Bool { state.withLock { exchange(&$0.hasHaste, with: false) } }

    /// Notes that a round of the queue for files begins.
    func beginRound() { state.withLock { $0.isRoundWanted = false } }

    func stop() {
        state.withLock { $0.isStopping = true }
        state.wakeAll()
    }

    /// Sleeps until the time is over or the broker stops, or until ``wake()`` or ``hasten()`` asks for the queue.
    ///
    /// - Returns: false once the broker stops.
    func sleep(milliseconds: Int64, in lane: SchedulerQueue) -> Bool {
        let isStopping = state.wait(milliseconds: milliseconds) { state -> Bool? in
            let isWanted = lane == .files ? state.isRoundWanted : state.hasHaste
            return state.isStopping || isWanted ? state.isStopping : nil
        }
        return isStopping != true
    }
}
