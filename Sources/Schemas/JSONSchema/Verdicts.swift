/// Remembers which pairs of schemas are compatible, so that no pair is compared twice.
///
/// A pair counts as compatible while it is being compared. A failure is therefore final, but a success
/// may have to be taken back.
struct Verdicts {
    struct Pair: Hashable {
        let reader: NodeIndex
        let writer: Conjunction.Origin
        let isReversed: Bool
    }

    private enum Verdict {
        /// With the number of successes before it, and whether another pair has relied on it.
        case open(successes: Int, isAssumed: Bool)
        case closed([Comparison.Reason])
    }

    private var verdicts: [Pair: Verdict] = [:]
    /// The compatible pairs, in the order in which they were found.
    private var successes: [Pair] = []

    /// The reasons against a pair; nil if it is new.
    mutating func consult(_ pair: Pair) -> [Comparison.Reason]? {
        switch verdicts[pair] {
        case nil: return nil
        case .closed(let reasons): return reasons
        case .open(let count, _):
            verdicts[pair] = .open(successes: count, isAssumed: true)
            return []
        }
    }

    mutating func open(_ pair: Pair) {
        verdicts[pair] = .open(successes: successes.count, isAssumed: false)
    }

    @inline(never)
    mutating func close(_ pair: Pair, _ reasons: [Comparison.Reason]) {
        if reasons.isEmpty {
            successes.append(pair)
        } else if case .open(let count, isAssumed: true) = verdicts[pair] {
            forgetSuccesses(keeping: count)
        }
        verdicts[pair] = .closed(reasons)
    }

    mutating func forgetSuccesses(keeping count: Int = 0) {
        for pair in successes[count...] { verdicts[pair] = nil }
        successes.removeSubrange(count...)
    }
}
