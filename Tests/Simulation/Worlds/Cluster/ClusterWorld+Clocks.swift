internal import SimulationCore
internal import Syscalls

/// Clocks that are wrong (RF12).
extension ClusterWorld {
    /// Lets the monotonic clocks run at different speeds; called before any node starts.
    func driftClocks() {
        let rates = stage.state.withLock { $0.rates }.map { _ in
            random.pick([1, 1, 0.95, 0.999, 1.001, 1.05])
        }
        stage.state.withLock { $0.rates = rates }
    }

    /// Turns the wall clock of a node.
    func turnClock(of node: ClusterNode) {
        let error = Int64(random.pick([-86_400_000, -1_000, 0, 1_000, 86_400_000]))
        note("the clock of node \(node.index + 1) is wrong by \(error) ms")
        stage.state.withLock { $0.errors[node.index] = error }
    }

    /// Sets all wall clocks right, as an operator does after an alert.
    func correctClocks() {
        stage.state.withLock { $0.errors = $0.errors.map { _ in 0 } }
    }
}
