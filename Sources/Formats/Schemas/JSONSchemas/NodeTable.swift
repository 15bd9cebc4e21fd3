import Encoding

/// The position of a schema in its `NodeTable`.
typealias NodeIndex = Int

/// A compiled schema with all its subschemas and all that it refers to.
///
/// The first node is the root.
struct NodeTable {
    /// One schema or subschema.
    struct Node {
        let location: Location
        /// The schema resource that it belongs to: the nearest with an `$id`, or its document.
        var resource: Int
        /// In the order in which they are checked.
        var keywords: [Keyword] = []
        var hasDefault: Bool = false
        /// Whether a keyword asks which items or members the others have evaluated.
        var hasUnevaluated: Bool = false
        /// Its members that check nothing, but can name a logical type.
        var annotations: [(String, JSON)] = []
    }

    /// Where a `$ref`, `$dynamicRef` or `$recursiveRef` leads.
    struct Link {
        let target: NodeIndex
        /// The dynamic anchors that take the place of the target, by their resources.
        let overrides: [Int: NodeIndex]
    }

    let nodes: [Node]
    let links: [Link]
    let outline: Outline
    /// The first pattern that refuses no value, because it cannot be compiled.
    var uncheckedPattern: String?

    /// Follows a short chain of schemas that are only a reference, and returns the node at its end.
    func referent(of node: NodeIndex) -> NodeIndex {
        var node = node
        for _ in 0..<8 {
            guard nodes[node].keywords.count == 1,
                case .reference(let link) = nodes[node].keywords[0]
            else { break }
            node = links[link].target
        }
        return node
    }

    /// The JSON pointer of a node, for a message.
    func pointer(to node: NodeIndex) -> String { outline.pointer(to: nodes[node].location) }
}
