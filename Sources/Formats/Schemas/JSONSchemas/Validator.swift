import Encoding
import SchemaCore

/// Validates one JSON value against a `NodeTable`, and stops at the first mismatch.
///
/// The validator applies each keyword of a node in turn, and recurses into subschemas. For
/// `unevaluatedItems` and `unevaluatedProperties`, it records in `Marks` which children the other
/// keywords have evaluated. Nested unions can take exponential time, so the work is counted against a
/// budget that grows with the size of the value.
///
/// A check returns its mismatch, and throws only at a limit. The recursive functions are never inlined,
/// so that each level takes little stack.
struct Validator {
    /// For each item or member, whether a keyword has evaluated it; empty if no keyword needs to know.
    typealias Marks = [Bool]

    enum Limit: Error {
        case steps, depth
    }

    /// The steps that each byte of the value adds to `SchemaLimits.steps`.
    static let stepsPerByte: Int = 64
    /// The maximum number of nested schemas that are applied at once, which bounds the stack.
    static let maxDepth: Int = 600

    let table: NodeTable
    private var stepsLeft: Int
    /// The resource of each schema that is being applied, the outermost first.
    private var scope: [Int] = []
    /// How often an unchecked pattern has let a value pass.
    private(set) var guesses: Int = 0

    /// `size` is the number of bytes in the value's text.
    static func check(_ value: JSON, size: Int, against table: NodeTable) throws(DataError) {
        let steps = SchemaLimits.steps + size * stepsPerByte
        var validator = Validator(table: table, stepsLeft: steps)
        let mismatch: Mismatch?
        do {
            mismatch = try validator.check(value, 0)
        } catch {
            throw DataError(
                error == .steps
                    ? "the check against the schema takes more than \(steps) steps"
                    : "the check passes through more than \(maxDepth) schemas inside each other; "
                        + "a $ref may lead in a circle")
        }
        if let mismatch { throw mismatch.error }
    }

    mutating func spend(_ steps: Int) throws(Limit) {
        stepsLeft -= steps
        guard stepsLeft >= 0 else { throw .steps }
    }

    /// Checks a value whose marks nobody needs.
    mutating func check(_ value: JSON, _ node: NodeIndex) throws(Limit) -> Mismatch? {
        var marks: Marks = []
        return try check(value, node, &marks)
    }

    @inline(never)
    mutating func check(_ value: JSON, _ node: NodeIndex, _ marks: inout Marks) throws(Limit)
        -> Mismatch?
    {
        guard scope.count < Self.maxDepth else { throw .depth }
        let keywords = table.nodes[node].keywords
        try spend(1 + keywords.count)
        scope.append(table.nodes[node].resource)
        defer { scope.removeLast() }
        // `unevaluatedProperties` does not see what the schemas around its own have evaluated.
        var outer: Marks?
        if table.nodes[node].hasUnevaluated {
            try spend(value.childCount / 8)
            outer = marks
            marks = Marks(repeating: false, count: value.childCount)
        }
        defer { if let outer { marks = zip(outer, marks).map { $0 || $1 } } }
        for keyword in keywords {
            if let mismatch = try apply(keyword, to: value, &marks) { return mismatch }
        }
        return nil
    }

    private mutating func apply(_ keyword: Keyword, to value: JSON, _ marks: inout Marks)
        throws(Limit) -> Mismatch?
    {
        switch keyword {
        case .reference(let link): return try check(value, target(of: link), &marks)
        case .allOf(let nodes): return try check(value, all: nodes, &marks)
        case .union(let nodes, let isExclusive):
            return try check(value, any: nodes, isExclusive: isExclusive, &marks)
        case .not(let node):
            let before = guesses
            return try check(value, node) == nil && guesses == before
                ? .keyword(keyword, value) : nil
        case .condition(let node, let then, let otherwise):
            return try check(value, if: node, then: then, else: otherwise, &marks)
        case .items(let first, let rest): return try check(items: value, first, rest, &marks)
        case .contains(let node, let minimum, let maximum, let evaluates):
            return try check(value, contains: node, minimum, maximum, evaluates: evaluates, &marks)
        case .members(let rules): return try check(members: value, rules, &marks)
        case .dependentSchemas(let nodes): return try check(value, dependents: nodes, &marks)
        case .propertyNames(let node): return try check(names: value, node)
        case .unevaluated(let type, let node):
            return try check(unevaluated: value, type, node, &marks)
        default: return try assert(keyword, of: value)
        }
    }

    @inline(never)
    private mutating func target(of link: Int) throws(Limit) -> NodeIndex {
        let link = table.links[link]
        guard !link.overrides.isEmpty else { return link.target }
        try spend(scope.count / 4)
        for resource in scope {
            if let node = link.overrides[resource] { return node }
        }
        return link.target
    }

    /// Checks a keyword that has no subschema.
    @inline(never)
    private mutating func assert(_ keyword: Keyword, of value: JSON) throws(Limit) -> Mismatch? {
        if case .decimal(let digits) = value { try spend(digits.utf8.count / 4) }
        var fits = true
        switch (keyword, value) {
        case (.never, _): fits = false
        case (.type(let types), _): fits = types.contains(JSONTypes(of: value))
        case (.values(let set), _):
            fits = set.types.contains(JSONTypes(of: value))
            if fits { fits = set.identities.contains(try identity(of: value)) }
        case (.bound(let bound), _):
            try spend(2)
            fits = value.number.map { bound.admits($0) } ?? true
        case (.multipleOf(let divisor), _):
            try spend(2 + divisor.digitCount)
            fits = value.number?.isMultiple(of: divisor) ?? true
        case (.pattern(let pattern), .string(let text)):
            fits = try search(text, for: pattern) ?? true
        case (.size(let limit), _):
            guard let count = try size(of: value, as: limit.type) else { return nil }
            return limit.admits(count) ? nil : .size(limit, found: count)
        case (.uniqueItems, .array(let items)): return try findEqual(items)
        case (.required(let names), .object):
            return try find(names, in: self.names(in: value), for: nil)
        case (.dependentRequired(let lists), .object): return try find(lists, in: value)
        default: break
        }
        return fits ? nil : .keyword(keyword, value)
    }

    private mutating func size(of value: JSON, as type: JSONTypes) throws(Limit) -> Int? {
        switch (type, value) {
        case (.string, .string(let text)):
            try spend(text.utf8.count / 16)
            return text.unicodeScalars.count
        case (.array, .array(let items)): return items.count
        case (.object, .object): return try names(in: value).count
        default: return nil
        }
    }

    mutating func identity(of value: JSON) throws(Limit) -> [UInt8] {
        let identity = value.identity
        try spend(8 + identity.count / (value.childCount > 0 ? 2 : 16))
        return identity
    }

    /// nil if the pattern is unchecked.
    @inline(never)
    mutating func search(_ text: String, for pattern: Pattern) throws(Limit) -> Bool? {
        let found = try pattern.occurs(in: text) { steps throws(Limit) in try spend(steps) }
        if found == nil { guesses += 1 }
        return found
    }
}
