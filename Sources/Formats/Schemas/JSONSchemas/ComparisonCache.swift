/// Caches the results of a `Comparison` for pairs of schemas.
///
/// A pair is assumed to be compatible while its comparison is in progress. That assumption is
/// optimistic, so a failure is final. A success may depend on it: if the assumed pair fails, all
/// successes since it was opened are forgotten.
struct ComparisonCache {
    struct Pair: Hashable {
        let reader: NodeIndex
        let writer: Conjunction.Origin
        let isReversed: Bool
    }

    private enum Entry {
        /// The pair is in progress; it has the number of earlier successes, and whether its result was assumed.
        case open(successes: Int, isAssumed: Bool)
        case closed([Comparison.Reason])
    }

    private var results: [Pair: Entry] = [:]
    /// The compatible pairs, in the order in which they were found.
    private var successes: [Pair] = []

    /// Returns the cached incompatibilities of a pair; none while it is in progress, and nil if it is unknown.
    mutating func consult(_ pair: Pair) -> [Comparison.Reason]? {
        switch results[pair] {
        case nil: return nil
        case .closed(let reasons): return reasons
        case .open(let count, _):
            results[pair] = .open(successes: count, isAssumed: true)
            return []
        }
    }

    mutating func open(_ pair: Pair) {
        results[pair] = .open(successes: successes.count, isAssumed: false)
    }

    @inline(never)
    mutating func close(_ pair: Pair, _ reasons: [Comparison.Reason]) {
        if reasons.isEmpty {
            successes.append(pair)
        } else if case .open(let count, isAssumed: true) = results[pair] {
            forgetSuccesses(keeping: count)
        }
        results[pair] = .closed(reasons)
    }

    mutating func forgetSuccesses(keeping count: Int = 0) {
        for pair in successes[count...] { results[pair] = nil }
        successes.removeSubrange(count...)
    }
}
