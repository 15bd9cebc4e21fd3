import Syscalls

/// What the registry has answered to those who have compiled a topic's schemas.
///
/// Most changes of a registry concern other topics. Whatever was compiled from ``RecordSchemas`` depends only on its answers,
/// so it stays valid while the same questions get the same answers. Asking them again parses no schema.
package final class RegistryAnswers: Sendable, Equatable {
    private typealias Check = @Sendable (RegistryState) -> Bool

    private struct State {
        /// The newest revision of the registry at which the answers are known to hold.
        var revision: Int
        /// For each question, whether a registry still gives its answer.
        var checks: [[UInt8]: Check] = [:]
        var isOutdated: Bool = false
    }

    private let state: Lock<State>

    /// Records can name any number of schemas, so after this many questions any change outdates the answers.
    private static let maxQuestions: Int = 4096

    /// `revision` must be read before the first question, and must rise before each change of the registry.
    package init(at revision: Int) { state = Lock(State(revision: revision)) }

    /// Equal answers are the same instance.
    package static func == (one: RegistryAnswers, other: RegistryAnswers) -> Bool { one === other }

    /// About its memory.
    package var byteCount: Int { 256 * (1 + state.withLock { $0.checks.count }) }

    /// Whether the answers are known to hold at a revision, without a look at the registry.
    package func areChecked(at revision: Int) -> Bool {
        state.withLock { !$0.isOutdated && revision <= $0.revision }
    }

    /// Whether the answers still hold; after a change, this waits for the registry.
    package func hold(at revision: Int, in registry: RecordSchemas) -> Bool {
        guard !areChecked(at: revision) else { return true }
        registry.borrow { registry in
            let checks: [Check] = state.withLock { $0.isOutdated ? [] : Array($0.checks.values) }
            let areSame: Bool =
                checks.count < Self.maxQuestions && checks.allSatisfy { $0(registry.state) }
            state.withLock { state in
                state.revision = max(state.revision, revision)
                if !areSame { state.isOutdated = true }
            }
        }
        return areChecked(at: revision)
    }

    /// Notes an answer while the registry is still borrowed, so that no check of a later revision can miss it.
    func note<Answer: Hashable & Sendable>(
        _ answer: Answer, to question: String, in registry: RegistryState,
        _ ask: @escaping @Sendable (RegistryState) -> Answer
    ) {
        let key: [UInt8] = Array(question.utf8)
        let hash: Int = answer.hashValue
        let check: Check = { ask($0).hashValue == hash }
        let earlier: Check? = state.withLock { state in
            if let earlier = state.checks[key] { return earlier }
            if state.checks.count < Self.maxQuestions { state.checks[key] = check }
            return nil
        }
        // A question with two answers has one that is wrong, even if the registry changes back.
        if earlier?(registry) == false { outdate() }
    }

    func outdate() { state.withLock { $0.isOutdated = true } }
}
