package import Encoding
import SchemaCore

/// The single type, apart from null, that a JSON Schema gives to the values at one place.
///
/// A table needs one type for each column, but a JSON Schema only lists conditions. This type derives
/// the column's type from them, or `mixed` if there is none. A *place* is the set of subschemas that
/// apply to a value together. The place of the whole value is `[0]`.
package struct ValueForm {
    /// A type, with the places inside it.
    package enum Kind {
        case boolean, integer, number, string
        case array(items: [Int])
        /// An object that has a schema for all members, and names none.
        case map(values: [Int])
        /// An object with named members; if it is open, it may have others too.
        case object(members: [(name: String, place: [Int])], isOpen: Bool)
        /// The values have several forms, or the schema does not tell.
        case mixed
    }

    package private(set) var kind: Kind = .mixed
    /// The subschemas from which the form comes; an origin that repeats on a path shows a recursion.
    package private(set) var origin: [Int] = []
    /// An object with the `title`, `format`, `connect.type` and `connect.parameters` of its subschemas.
    package private(set) var annotations: JSON = .null
    /// The members that an object must have.
    private(set) var required: [Name] = []
    /// The steps that it took to find it.
    package private(set) var cost: Int = 0

    package init(at place: [Int], in schema: JSONSchema) {
        let table = schema.table
        let all = withoutNull(Conjunction(.init(nodes: place), in: table), in: table)
        origin = all.keywords.filter { $0.keyword.subject != .all }.map { $0.node }
        let nodes = Set(all.keywords.map { $0.node } + all.origin.nodes + all.origin.decided)
        annotations = .object(nodes.sorted().flatMap { table.nodes[$0].annotations })
        var types = all.types.subtracting(.null)
        if all.presumedTypes == .object || all.presumedTypes == .array { types = all.presumedTypes }
        switch types {
        case []: break
        case .boolean: kind = .boolean
        case .string: kind = .string
        case .array where all.tupleLength == 0 && !all.schemas(ofItem: 0).isEmpty:
            kind = .array(items: all.schemas(ofItem: 0))
        case .object:
            kind = object(all.members, in: table)
            for case (_, .required(let names)) in all.keywords { required += names }
        case _ where types.isSubset(of: .integer): kind = .integer
        case _ where types.isSubset(of: .number): kind = .number
        default: break
        }
    }

    /// Replaces each union of null and one other branch by that branch, up to a small depth.
    private mutating func withoutNull(_ first: Conjunction, in table: NodeTable) -> Conjunction {
        var all = first
        cost += all.cost
        for _ in 0..<8 where all.unions.count == 1 {
            var others: [NodeIndex] = []
            for branch in all.unions[0].branches where others.count < 2 {
                let own = Conjunction(.init(nodes: [branch]), in: table)
                cost += own.cost
                if own.types != .null { others.append(branch) }
                guard cost <= SchemaLimits.steps else { return all }
            }
            guard others.count == 1 else { break }
            all = Conjunction(all.origin.taking(others[0]), in: table)
            cost += all.cost
        }
        return all
    }

    private mutating func object(_ rules: [MemberRules], in table: NodeTable) -> Kind {
        var names: [Name] = []
        var places: [Name: [Int]] = [:]
        var additional: [Int] = []
        var isOpen: Bool = true
        for rule in rules {
            cost += rule.names.count
            for name in rule.names {
                if places[name] == nil { names.append(name) }
                if let node = rule.properties[name] { places[name, default: []].append(node) }
            }
            guard rule.patterns.isEmpty, let node = rule.additional else { continue }
            if case .never? = table.nodes[node].keywords.first {
                isOpen = false
            } else if !table.nodes[node].keywords.isEmpty {
                additional.append(node)
            }
        }
        guard !names.isEmpty else { return additional.isEmpty ? .mixed : .map(values: additional) }
        return .object(members: names.map { ($0.text, places[$0] ?? []) }, isOpen: isOpen)
    }
}
