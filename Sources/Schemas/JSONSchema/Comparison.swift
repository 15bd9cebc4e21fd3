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

    static let mostReasons: Int = 50
    /// A pair of schemas inside so many others is compared later, with an empty stack.
    static let deepest: Int = 80

    private let tables: (reader: NodeTable, writer: NodeTable)
    /// Whether the tables have changed places, as they do inside `not`.
    private var isReversed: Bool = false
    private var verdicts: Verdicts = Verdicts()
    private var postponed: [Verdicts.Pair] = []
    private var stepsLeft: Int = SchemaLimits.steps
    private var depth: Int = 0

    var reader: NodeTable { isReversed ? tables.writer : tables.reader }
    var writer: NodeTable { isReversed ? tables.reader : tables.writer }

    init(reader: NodeTable, writer: NodeTable) {
        tables = (reader, writer)
    }

    /// Why the reader refuses values of the writer.
    func sentences() throws(SchemaError) -> [String] {
        var reasons: [Reason]
        repeat {
            verdicts.forgetSuccesses()
            (isReversed, postponed) = (false, [])
            reasons = try compare(0, with: [0])
        } while try reasons.isEmpty ? findPostponedFailure() : false
        return reasons.map { "at \(reader.pointer(to: $0.node)), the reader \($0.complaint)" }
    }

    /// The postponed pairs have counted as compatible.
    ///
    /// If one is not, all must be done again.
    private func findPostponedFailure() throws(SchemaError) -> Bool {
        while let pair = postponed.popLast() {
            isReversed = pair.isReversed
            if try !compare(pair.reader, with: pair.writer).isEmpty { return true }
        }
        return false
    }

    func spend(_ steps: Int) throws(SchemaError) {
        stepsLeft -= steps
        guard stepsLeft >= 0 else {
            throw SchemaError("the comparison takes more than \(SchemaLimits.steps) steps")
        }
    }

    /// Why a node of the reader refuses values that fit all of these nodes of the writer.
    func compare(_ node: NodeIndex, with written: [NodeIndex]) throws(SchemaError) -> [Reason] {
        try compare(node, with: Conjunction.Origin(nodes: written.map { writer.referent(of: $0) }))
    }

    /// Whether a node of the writer accepts all that a node of the reader does.
    func isCovered(_ node: NodeIndex, byWriters written: NodeIndex) throws(SchemaError) -> Bool {
        isReversed.toggle()
        defer { isReversed.toggle() }
        return try compare(written, with: [node]).isEmpty
    }

    @inline(never)
    private func compare(_ node: NodeIndex, with origin: Conjunction.Origin) throws(SchemaError)
        -> [Reason]
    {
        let node = reader.referent(of: node)
        let pair = Verdicts.Pair(reader: node, writer: origin, isReversed: isReversed)
        if let reasons = try open(pair) { return reasons }
        depth += 1
        defer { depth -= 1 }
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
        verdicts.close(pair, reasons)
        return reasons
    }

    /// Returns the verdict if there is one; else the pair is under way from now on.
    @inline(never)
    private func open(_ pair: Verdicts.Pair) throws(SchemaError) -> [Reason]? {
        try spend(8 + pair.writer.nodes.count + pair.writer.decided.count)
        if let reasons = verdicts.consult(pair) { return reasons }
        guard depth < Self.deepest else {
            postponed.append(pair)
            return []
        }
        verdicts.open(pair)
        return nil
    }

    @inline(never)
    func collect(_ origin: Conjunction.Origin, in table: NodeTable) throws(SchemaError)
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
        // Two unions meet branch by branch at once: the whole would cost the square of their length.
        if case .union = demand.keyword, written.unions.count == 1,
            !demand.excludes(written.unions[0])
        {
            return try compare(demand, withEach: written.unions[0].branches, of: written)
        }
        var reasons = try compare(demand, withOwnKeywordsOf: written)
        for (index, union) in written.unions.enumerated() where !reasons.isEmpty {
            if demand.excludes(union) {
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
        guard depth < 2 * Self.deepest else {
            throw SchemaError("the writer has more than \(Self.deepest) unions inside each other")
        }
        depth += 1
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
        for offset in branches.indices {
            let index = (demand.lastBranch + offset) % branches.count
            let found = try compare(branches[index], with: written.origin)
            if found.isEmpty {
                demand.lastBranch = index
                return []
            }
            guard nearest.isEmpty || found.count < nearest.count else { continue }
            let types = try collect(.init(nodes: [branches[index]]), in: reader).types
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
