import SchemaCore

/// Decides whether a reader's schema accepts all that a writer's does, by the rules of Confluent's registry.
///
/// Each keyword of the reader must follow from the keywords of the writer. A pair of schemas that is met
/// again inside itself counts as compatible, so recursion ends.
final class Comparison {
    /// What the reader's schema does wrong at a node.
    struct Reason: Hashable {
        let node: NodeIndex
        let complaint: String
    }

    private struct Pair: Hashable {
        let reader: NodeIndex
        let writer: Conjunction.Origin
        let isReversed: Bool
    }

    private enum Verdict {
        /// The comparison is under way; another may have relied on its success.
        case open(isAssumed: Bool)
        case closed([Reason])
    }

    static let mostReasons: Int = 50
    /// Pairs of schemas that are being compared at once.
    static let deepest: Int = 250

    private(set) var reader: NodeTable
    private var writer: NodeTable
    /// Whether the tables have changed places, as they do inside `not`.
    private var isReversed: Bool = false
    private var verdicts: [Pair: Verdict] = [:]
    /// The compatible pairs, in the order in which they were found.
    private var successes: [Pair] = []
    private var stepsLeft: Int = SchemaLimits.steps
    private var depth: Int = 0

    private init(reader: NodeTable, writer: NodeTable) {
        (self.reader, self.writer) = (reader, writer)
    }

    static func sentences(reader: NodeTable, writer: NodeTable) throws(SchemaError) -> [String] {
        try Comparison(reader: reader, writer: writer).compare(0, with: [0]).map {
            "at \(reader.pointer(to: $0.node)), the reader \($0.complaint)"
        }
    }

    func spend(_ steps: Int) throws(SchemaError) {
        stepsLeft -= steps
        guard stepsLeft >= 0 else {
            throw SchemaError("the comparison takes more than \(SchemaLimits.steps) steps")
        }
    }

    /// Why a node of the reader refuses values that fit all of these nodes of the writer.
    func compare(_ node: NodeIndex, with written: [NodeIndex]) throws(SchemaError) -> [Reason] {
        try compare(node, with: Conjunction.Origin(nodes: written))
    }

    /// Whether a node of the writer accepts all that a node of the reader does.
    func isCovered(_ node: NodeIndex, byWriters written: NodeIndex) throws(SchemaError) -> Bool {
        (reader, writer, isReversed) = (writer, reader, !isReversed)
        defer { (reader, writer, isReversed) = (writer, reader, !isReversed) }
        return try compare(written, with: [node]).isEmpty
    }

    @inline(never)
    private func compare(_ node: NodeIndex, with origin: Conjunction.Origin) throws(SchemaError)
        -> [Reason]
    {
        let pair = Pair(reader: node, writer: origin, isReversed: isReversed)
        if let reasons = try open(pair) { return reasons }
        let known = successes.count
        let (wanted, written) = try (
            collect(.init(nodes: [node]), in: reader), collect(origin, in: writer)
        )
        var reasons: [Reason] = []
        for (owner, keyword) in wanted.keywords {
            let found = try compare(
                Demand(node: owner, keyword: keyword, among: wanted), with: written)
            try add(found, to: &reasons)
            // Of a value of another type, nothing more is worth saying.
            if case .type = keyword, !found.isEmpty { break }
        }
        close(pair, reasons, successesBefore: known)
        return reasons
    }

    /// Returns the verdict if there is one; else the pair is under way from now on.
    @inline(never)
    private func open(_ pair: Pair) throws(SchemaError) -> [Reason]? {
        try spend(8 + pair.writer.nodes.count + pair.writer.decided.count)
        switch verdicts[pair] {
        case .closed(let reasons): return reasons
        case .open:
            verdicts[pair] = .open(isAssumed: true)
            return []
        case nil:
            try descend()
            verdicts[pair] = .open(isAssumed: false)
            return nil
        }
    }

    /// A failure takes back the successes that may rest on the pair.
    @inline(never)
    private func close(_ pair: Pair, _ reasons: [Reason], successesBefore: Int) {
        depth -= 1
        if reasons.isEmpty {
            successes.append(pair)
        } else if case .open(isAssumed: true) = verdicts[pair] {
            for success in successes[successesBefore...] { verdicts[success] = nil }
            successes.removeSubrange(successesBefore...)
        }
        verdicts[pair] = .closed(reasons)
    }

    private func descend() throws(SchemaError) {
        depth += 1
        guard depth <= Self.deepest else {
            throw SchemaError(
                "the comparison passes through more than \(Self.deepest) schemas inside each other")
        }
    }

    @inline(never)
    private func collect(_ origin: Conjunction.Origin, in table: NodeTable) throws(SchemaError)
        -> Conjunction
    {
        let conjunction = Conjunction(origin, in: table)
        try spend(4 + conjunction.cost)
        return conjunction
    }

    /// Adds the new reasons, as long as there is room.
    @inline(never)
    func add(_ found: [Reason], to reasons: inout [Reason]) throws(SchemaError) {
        try spend(found.count * (2 + reasons.count / 8))
        for reason in found where reasons.count < Self.mostReasons && !reasons.contains(reason) {
            reasons.append(reason)
        }
    }

    /// A keyword holds if it follows from the writer's own keywords, or from every branch of a union.
    @inline(never)
    private func compare(_ demand: Demand, with written: Conjunction) throws(SchemaError)
        -> [Reason]
    {
        try spend(1 + written.keywords.count)
        guard !written.types.isDisjoint(with: demand.keyword.subject) else { return [] }
        var reasons = try compare(demand, withOwnKeywordsOf: written)
        for (index, union) in written.unions.enumerated() where !reasons.isEmpty {
            // Values that fit several branches of anyOf would no longer fit.
            if case .union(let branches, isExclusive: true) = demand.keyword, branches.count > 1,
                !union.isExclusive, union.branches.count > 1
            {
                if index == 0 { reasons = demand.refusal("has oneOf where the writer has anyOf") }
                continue
            }
            let found = try compare(demand, withEach: union.branches, of: written)
            if found.isEmpty || index == 0 { reasons = found }
        }
        return reasons
    }

    @inline(never)
    private func compare(
        _ demand: Demand, withEach branches: [NodeIndex], of written: Conjunction
    ) throws(SchemaError) -> [Reason] {
        try descend()
        defer { depth -= 1 }
        var reasons: [Reason] = []
        // A branch that leads back to its own union adds no value.
        for branch in branches
        where !(written.origin.decided + written.origin.nodes).contains(branch) {
            let part = try collect(written.origin.taking(branch), in: writer)
            try add(compare(demand, with: part), to: &reasons)
        }
        return reasons
    }

    /// One branch must read all that is written, or else all of each written type.
    @inline(never)
    func compare(_ demand: Demand, branches: [NodeIndex], with written: Conjunction)
        throws(SchemaError) -> [Reason]
    {
        var nearest: [Reason] = []
        for branch in branches {
            let found = try compare(branch, with: written.origin)
            if found.isEmpty { return [] }
            guard nearest.isEmpty || found.count < nearest.count else { continue }
            let types = try collect(.init(nodes: [branch]), in: reader).types
            if !types.isDisjoint(with: written.types) { nearest = found }
        }
        let parts = written.presumedTypes.parts
        guard parts.count > 1, written.unions.isEmpty else {
            return demand.refusal("has no branch for all that the writer allows") + nearest
        }
        var reasons: [Reason] = []
        for types in parts {
            var origin = written.origin
            origin.types = types
            try add(compare(demand, with: collect(origin, in: writer)), to: &reasons)
        }
        return reasons
    }
}

/// A keyword of the reader.
final class Demand {
    let node: NodeIndex
    let keyword: Keyword
    /// The keywords that hold together with it.
    let among: Conjunction

    init(node: NodeIndex, keyword: Keyword, among: Conjunction) {
        (self.node, self.keyword, self.among) = (node, keyword, among)
    }

    /// The complaint continues a sentence whose subject is the reader.
    func refusal(_ complaint: String) -> [Comparison.Reason] {
        [Comparison.Reason(node: node, complaint: complaint)]
    }
}
