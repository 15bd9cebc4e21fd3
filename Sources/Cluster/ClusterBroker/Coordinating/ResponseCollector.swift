import Syscalls

/// Collects the responses to several requests, which may arrive on any thread.
package final class ResponseCollector<Answer: Sendable>: Sendable {
    private let state: Lock<(answers: [Answer?], missing: Int)>
    private let then: @Sendable ([Answer]) -> Void

    /// `then` gets all answers in their order when the last one comes; at once if there are no requests.
    package init(count: Int, then: @escaping @Sendable ([Answer]) -> Void) {
        state = Lock((Array(repeating: nil, count: count), count))
        self.then = then
        if count == 0 { then([]) }
    }

    /// Takes the response to one request.
    package func give(_ answer: Answer, at place: Int) {
        let all: [Answer]? = state.withLock { state in
            state.answers[place] = answer
            state.missing -= 1
            return state.missing == 0 ? state.answers.compactMap { $0 } : nil
        }
        if let all { then(all) }
    }
}
