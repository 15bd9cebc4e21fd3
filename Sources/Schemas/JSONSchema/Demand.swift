/// A keyword of the reader, which must follow from the writer's schema.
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
