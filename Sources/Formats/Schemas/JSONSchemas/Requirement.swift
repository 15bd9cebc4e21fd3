/// A keyword of the reader, which must follow from the writer's schema.
final class Requirement {
    let node: NodeIndex
    let keyword: Keyword
    /// The keywords that hold together with it.
    let among: Conjunction
    /// For a union, the branch that matched last.
    ///
    /// The next search begins there, because most branches keep their order between versions.
    var lastBranch: Int = 0

    init(node: NodeIndex, keyword: Keyword, among: Conjunction) {
        self.node = node
        self.keyword = keyword
        self.among = among
    }

    /// Whether it is a `oneOf`, which refuses the values that fit several branches of this `anyOf`.
    func excludes(_ union: Conjunction.Union) -> Bool {
        guard case .union(let branches, isExclusive: true) = keyword else { return false }
        return branches.count > 1 && !union.isExclusive && union.branches.count > 1
    }

    /// Makes a reason from `problem`, which completes a sentence that begins with "the reader".
    func refusal(_ problem: String) -> [Comparison.Reason] {
        [Comparison.Reason(node: node, problem: problem)]
    }
}
