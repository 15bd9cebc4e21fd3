import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// The topics whose indexes may have work, so that idle ones cost nothing.
///
/// A pass visits only these. A topic stays until a visit finds it settled. That visit has watched its replicas before it
/// looked at them, so each later change brings the topic back. Any thread may add a topic.
final class IndexAgenda: Sendable {
    private struct State {
        /// The topics that were added since the last pass began; a visit of that pass may have missed their changes.
        var added: Set<String> = []
        /// The topics that a pass has taken, and that are not settled.
        var open: Set<String> = []
        /// The offset of the last image whose changes are on the agenda.
        var plannedAt: Offset?
    }

    /// Adds the topic of a replica that it watches.
    let listener: ReplicaListener
    private let state: Lock<State>

    init() {
        let state: Lock<State> = Lock(State())
        self.state = state
        listener = ReplicaListener { replica in
            state.withLock { _ = $0.added.insert(replica.partition.topic) }
        }
    }

    /// The offset of the last image whose changes were added; nil while the indexer has no plan.
    var plannedAt: Offset? {
        get { state.withLock { $0.plannedAt } }
        set { state.withLock { $0.plannedAt = newValue } }
    }

    func add(_ topic: String) { state.withLock { _ = $0.added.insert(topic) } }

    /// Returns the topics of a new pass, in order.
    func beginPass() -> [String] {
        state.withLock { state in
            state.open.formUnion(state.added)
            state.added.removeAll(keepingCapacity: true)
            return Array(state.open)
        }.sorted()
    }

    /// Notes the result of a visit.
    func note(isSettled: Bool, _ topic: String) {
        state.withLock { state in
            if isSettled { state.open.remove(topic) } else { state.open.insert(topic) }
        }
    }

    /// Returns the topics that may be unsettled in the image with this offset; nil if any may be.
    func unsettled(at imageOffset: Offset) -> Set<String>? {
        state.withLock { $0.plannedAt == imageOffset ? $0.open.union($0.added) : nil }
    }
}
