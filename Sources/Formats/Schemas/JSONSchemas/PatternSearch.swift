import SchemaCore
import Security

/// Searches a text for a `PatternTree`.
///
/// A schema only asks whether there is a match. So the search does not backtrack: each part of the
/// pattern takes the set of all states that can come before it, and gives the set of those after it.
/// Its stack grows with the pattern, not with the text.
struct PatternSearch {
    private struct State: Hashable {
        var position: Int
        /// What the groups have matched that back-references name.
        var captures: [String: Range<Int>] = [:]
    }

    private let text: [Unicode.Scalar]
    private let recalled: Set<String>
    private(set) var steps: Int = 0

    init(in text: String, recalling groups: Set<String>) {
        self.text = Array(text.unicodeScalars)
        recalled = groups
    }

    /// Whether any part of the text matches; nil if that takes more than `SchemaLimits.steps`.
    mutating func finds(_ tree: PatternTree) -> Bool? {
        for start in 0...text.count {
            let ends = states(after: tree, from: [State(position: start)], by: 1)
            guard steps <= SchemaLimits.steps else { return nil }
            if !ends.isEmpty { return true }
        }
        return false
    }

    /// `stride` is -1 inside a look-behind, which reads backwards, and otherwise 1.
    private mutating func states(after tree: PatternTree, from starts: Set<State>, by stride: Int)
        -> Set<State>
    {
        steps += 4 * starts.count * (1 + 4 * recalled.count)
        guard steps <= SchemaLimits.steps else { return [] }
        var ends: Set<State> = []
        switch tree {
        case .start: return starts.filter { $0.position == 0 }
        case .end: return starts.filter { $0.position == text.count }
        case .boundary(let isNegated):
            return starts.filter {
                (isWord(at: $0.position - 1) == isWord(at: $0.position)) == isNegated
            }
        case .character(let pattern):
            for var state in starts {
                guard let read = advance(&state, by: stride)?.first else { continue }
                if pattern.matches(String(read)) { ends.insert(state) }
            }
        case .backReference(let name):
            for var state in starts where steps <= SchemaLimits.steps {
                let captured = text[state.captures[name] ?? 0..<0]
                steps += captured.count / 8
                if advance(&state, by: stride * captured.count) == captured { ends.insert(state) }
            }
        case .sequence(let terms):
            ends = starts
            for index in terms.indices {
                ends = states(
                    after: terms[stride > 0 ? index : terms.count - 1 - index], from: ends,
                    by: stride)
                if ends.isEmpty { break }
            }
        case .choice(let branches):
            for branch in branches {
                ends.formUnion(states(after: branch, from: starts, by: stride))
            }
        case .repetition(let term, let counts):
            var new = starts
            for count in 0...counts.upperBound {
                if count > 0 { new = states(after: term, from: new, by: stride) }
                if counts.contains(count) { new = new.filter { ends.insert($0).inserted } }
                if new.isEmpty { break }
            }
        case .look(let inner, let isBehind, let isNegated):
            for state in starts {
                let found = states(after: inner, from: [state], by: isBehind ? -1 : 1)
                if !isNegated {
                    ends.formUnion(
                        found.map { State(position: state.position, captures: $0.captures) })
                } else if found.isEmpty {
                    ends.insert(state)
                }
            }
        case .group(let inner, let names):
            guard !recalled.isDisjoint(with: names) else {
                return states(after: inner, from: starts, by: stride)
            }
            for start in starts {
                for var end in states(after: inner, from: [start], by: stride) {
                    let range =
                        min(start.position, end.position)..<max(start.position, end.position)
                    for name in names { end.captures[name] = range }
                    ends.insert(end)
                }
            }
        }
        return ends
    }

    /// Moves a state and returns the characters that it has passed; nil if the text ends before.
    private func advance(_ state: inout State, by distance: Int) -> ArraySlice<Unicode.Scalar>? {
        let start = state.position
        state.position += distance
        guard 0...text.count ~= state.position else { return nil }
        return text[min(start, state.position)..<max(start, state.position)]
    }

    private func isWord(at index: Int) -> Bool {
        switch text.indices.contains(index) ? text[index] : " " {
        case "a"..."z", "A"..."Z", "0"..."9", "_": true
        default: false
        }
    }
}
