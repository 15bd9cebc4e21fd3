/// A keyword of the reader, which must follow from the writer's schema.
final class Demand {
    let node: NodeIndex
    let keyword: Keyword
    /// The keywords that hold together with it.
    let among: Conjunction
    /// Of a union, the branch that has fitted last.
    ///
    /// The next search begins there, because most branches keep their order.
    var lastBranch: Int = 0

    init(node: NodeIndex, keyword: Keyword, among: Conjunction) {
        (self.node, self.keyword, self.among) = (node, keyword, among)
    }

    /// Whether it is a `oneOf`, which refuses the values that fit several branches of this `anyOf`.
    func excludes(_ union: Conjunction.Union) -> Bool {
        guard case .union(let branches, isExclusive: true) = keyword else { return false }
        return branches.count > 1 && !union.isExclusive && union.branches.count > 1
    }

    /// The complaint continues a sentence whose subject is the reader.
    func refusal(_ complaint: String) -> [Comparison.Reason] {
        [Comparison.Reason(node: node, complaint: complaint)]
    }
}
