import SchemaCore

/// Decides whether a reader's JSON Schema accepts every value that a writer's schema accepts.
///
/// The rules are those of Confluent's registry. Both schemas are flattened into a `Conjunction` of
/// keywords. Each keyword of the reader is a `Requirement`, which must follow from the writer's own
/// keywords, or from every branch of one of the writer's unions. Keywords about items and members lead
/// to the comparison of subschemas.
///
/// Schemas can be recursive. A pair that is reached again during its own comparison is assumed to be
/// compatible, and `ComparisonCache` retracts what followed from a wrong assumption. Pairs deeper than
/// `maxDepth` are postponed, which bounds the stack. `SchemaLimits.steps` bounds the time.
final class Comparison {
    /// An incompatibility at a node of the reader's schema.
    struct Reason: Hashable {
        let node: NodeIndex
        let problem: String
    }

    /// The maximum number of reasons, which keeps the report readable.
    static let maxReasons: Int = 50
    /// The depth at which a pair is postponed, to be compared later with an empty stack.
    static let maxDepth: Int = 80

    private let tables: (reader: NodeTable, writer: NodeTable)
    /// Whether reader and writer are swapped, as they are inside `not`.
    private var isReversed: Bool = false
    private var results: ComparisonCache = ComparisonCache()
    private var postponed: [ComparisonCache.Pair] = []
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
            results.forgetSuccesses()
            isReversed = false
            postponed = []
            reasons = try compare(0, with: [0])
        } while try reasons.isEmpty ? findPostponedFailure() : false
        return reasons.map { "at \(reader.pointer(to: $0.node)), the reader \($0.problem)" }
    }

    /// Compares the postponed pairs, and returns whether one is incompatible.
    ///
    /// They were assumed to be compatible, so a failure means that the comparison must start again.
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
        let pair = ComparisonCache.Pair(reader: node, writer: origin, isReversed: isReversed)
        if let reasons = try open(pair) { return reasons }
        depth += 1
        defer { depth -= 1 }
        let wanted = try collect(.init(nodes: [node]), in: reader)
        let written = try collect(origin, in: writer)
        var reasons: [Reason] = []
        for (owner, keyword) in wanted.keywords {
            let found = try compare(
                Requirement(node: owner, keyword: keyword, among: wanted), with: written)
            try add(found, to: &reasons)
            // If the types differ, further reasons would add nothing.
            if case .type = keyword, !found.isEmpty { break }
        }
        results.close(pair, reasons)
        return reasons
    }

    /// Returns the known or assumed result for a pair, or marks the pair as in progress and returns nil.
    @inline(never)
    private func open(_ pair: ComparisonCache.Pair) throws(SchemaError) -> [Reason]? {
        try spend(8 + pair.writer.nodes.count + pair.writer.decided.count)
        if let reasons = results.consult(pair) { return reasons }
        guard depth < Self.maxDepth else {
            postponed.append(pair)
            return []
        }
        results.open(pair)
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
        for reason in found where reasons.count < Self.maxReasons && !reasons.contains(reason) {
            reasons.append(reason)
        }
    }

    /// A keyword holds if it follows from the writer's own keywords, or from every branch of a union.
    @inline(never)
    private func compare(_ requirement: Requirement, with written: Conjunction) throws(SchemaError)
        -> [Reason]
    {
        try spend(1 + written.keywords.count)
        guard !written.types.isDisjoint(with: requirement.keyword.subject) else { return [] }
        // Two unions are compared branch by branch right away. Comparing them as wholes first would
        // take quadratic time.
        if case .union = requirement.keyword, written.unions.count == 1,
            !requirement.excludes(written.unions[0])
        {
            return try compare(requirement, withEach: written.unions[0].branches, of: written)
        }
        var reasons = try compare(requirement, withOwnKeywordsOf: written)
        for (index, union) in written.unions.enumerated() where !reasons.isEmpty {
            if requirement.excludes(union) {
                if index == 0 {
                    reasons = requirement.refusal("has oneOf where the writer has anyOf")
                }
                continue
            }
            let found = try compare(requirement, withEach: union.branches, of: written)
            if found.isEmpty || index == 0 { reasons = found }
        }
        return reasons
    }

    @inline(never)
    private func compare(
        _ requirement: Requirement, withEach branches: [NodeIndex], of written: Conjunction
    ) throws(SchemaError) -> [Reason] {
        guard depth < 2 * Self.maxDepth else {
            throw SchemaError("the writer has more than \(Self.maxDepth) unions inside each other")
        }
        depth += 1
        defer { depth -= 1 }
        var reasons: [Reason] = []
        // A branch that leads back to its own union adds no value.
        for branch in branches
        where !(written.origin.decided + written.origin.nodes).contains(branch) {
            let part = try collect(written.origin.taking(branch), in: writer)
            try add(compare(requirement, with: part), to: &reasons)
        }
        return reasons
    }

    /// Compares a union of the reader with the writer's schema.
    ///
    /// One branch must accept all of the writer's values. Failing that, each of the writer's types may
    /// be accepted by a different branch.
    @inline(never)
    func compare(_ requirement: Requirement, branches: [NodeIndex], with written: Conjunction)
        throws(SchemaError) -> [Reason]
    {
        var nearest: [Reason] = []
        for offset in branches.indices {
            let index = (requirement.lastBranch + offset) % branches.count
            let found = try compare(branches[index], with: written.origin)
            if found.isEmpty {
                requirement.lastBranch = index
                return []
            }
            guard nearest.isEmpty || found.count < nearest.count else { continue }
            let types = try collect(.init(nodes: [branches[index]]), in: reader).types
            if !types.isDisjoint(with: written.types) { nearest = found }
        }
        let parts = written.presumedTypes.parts
        guard parts.count > 1, written.unions.isEmpty else {
            return requirement.refusal("has no branch for all that the writer allows") + nearest
        }
        var reasons: [Reason] = []
        for types in parts {
            var origin = written.origin
            origin.types = types
            try add(compare(requirement, with: collect(origin, in: writer)), to: &reasons)
        }
        return reasons
    }
}
