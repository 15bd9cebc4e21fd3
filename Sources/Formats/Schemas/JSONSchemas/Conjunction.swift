/// The keywords that all apply to one value: those of some nodes, flattened through `$ref` and `allOf`.
///
/// A union cannot be flattened, because only one of its branches needs to hold. The comparison splits
/// it into cases instead, with a new conjunction for each branch; see `Origin.taking(_:)`.
final class Conjunction {
    typealias Union = (branches: [NodeIndex], isExclusive: Bool)

    /// What a conjunction is made from.
    struct Origin: Hashable {
        /// Nodes whose unions have been decided: one of their branches is among the others.
        var decided: [NodeIndex] = []
        var nodes: [NodeIndex]
        var types: JSONTypes = .all

        /// Returns the case in which this branch of one of the unions holds.
        func taking(_ branch: NodeIndex) -> Origin {
            Origin(decided: Set(decided + nodes).sorted(), nodes: [branch], types: types)
        }
    }

    let origin: Origin
    /// The keywords other than references, `allOf` and decided unions.
    private(set) var keywords: [(node: NodeIndex, keyword: Keyword)] = []
    private(set) var unions: [Union] = []
    private(set) var members: [MemberRules] = []
    private(set) var items: [(first: [NodeIndex], rest: NodeIndex?)] = []
    /// The types that a value can have; none if there is no value.
    private(set) var types: JSONTypes
    /// The steps that it took to collect the keywords.
    private(set) var cost: Int = 0

    init(_ origin: Origin, in table: NodeTable) {
        self.origin = origin
        types = origin.types
        var seen: Set<NodeIndex> = []
        for (roots, isDecided) in [(origin.nodes, false), (origin.decided, true)] {
            var pending = Array(roots.reversed())
            while let node = pending.popLast() {
                cost += 1
                guard seen.insert(node).inserted else { continue }
                for keyword in table.nodes[node].keywords {
                    cost += 1
                    switch keyword {
                    case .reference(let link): pending.append(table.links[link].target)
                    case .allOf(let nodes): pending += nodes.reversed()
                    case .union where isDecided: break
                    default: add(keyword, of: node)
                    }
                }
            }
        }
    }

    private func add(_ keyword: Keyword, of node: NodeIndex) {
        keywords.append((node, keyword))
        switch keyword {
        case .never: types = []
        case .type(let own): types.formIntersection(own)
        case .values(let set): types.formIntersection(set.types)
        case .union(let branches, let isExclusive): unions.append((branches, isExclusive))
        case .members(let rules): members.append(rules)
        case .items(let first, let rest): items.append((first, rest))
        default: break
        }
    }

    /// The possible types; without `type`, they are inferred from the other keywords, as Confluent does.
    var presumedTypes: JSONTypes {
        guard types == .all, unions.isEmpty else { return types }
        let subjects = keywords.map { $0.keyword.subject }.filter { $0 != .all }
        return subjects.isEmpty ? .all : JSONTypes(subjects)
    }

    /// The subschemas that `pick` finds in the keywords.
    func nodes(_ pick: (Keyword) -> NodeIndex?) -> [NodeIndex] {
        keywords.compactMap { pick($0.keyword) }
    }

    /// The schemas of `unevaluatedItems` or of `unevaluatedProperties`.
    func unevaluated(_ type: JSONTypes) -> [NodeIndex] {
        nodes { if case .unevaluated(type, let node) = $0 { node } else { nil } }
    }

    /// The schemas that evaluate the item at an index.
    func schemas(ofItem index: Int) -> [NodeIndex] {
        items.compactMap { index < $0.first.count ? $0.first[index] : $0.rest }
    }

    /// The number of items that have schemas of their own.
    var tupleLength: Int { items.map { $0.first.count }.max() ?? 0 }
}
