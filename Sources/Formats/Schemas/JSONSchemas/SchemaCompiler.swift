import Encoding
import SchemaCore

/// Compiles a JSON Schema and its references into a `NodeTable`.
///
/// A subschema gets its node when it is first reached, and its keywords later. The table is thus its
/// own work list, and nothing here is recursive. References are resolved last, when every `$id` and
/// anchor is known. The drafts' different spellings become the same `Keyword`.
final class SchemaCompiler {
    /// The maximum number of subschemas in a schema and its references, which bounds the table's memory.
    static let maxNodes: Int = 200_000
    /// The maximum total size of the values of `enum` and `const`.
    ///
    /// A value counts again if a pointer leads into it, so the total can exceed the size of the text.
    static let maxValueBytes: Int = 32 << 20

    var documents: Documents = Documents()
    var patterns: PatternTable = PatternTable()
    private var resources: Resources = Resources()
    private var nodes: [NodeTable.Node] = []
    private var nodesByLocation: [Location: NodeIndex] = [:]
    /// The nodes before this one have their keywords.
    private var compiled: Int = 0
    private var valueBytes: Int = 0
    private var references: [(location: Location, resource: Int, isDynamic: Bool)] = []

    static func compile(
        _ document: JSON, text: String, references: [SchemaSource]
    ) throws(SchemaError) -> NodeTable {
        let compiler = SchemaCompiler()
        try compiler.add(document, from: SchemaSource(name: "", text: text))
        for source in references { try compiler.add(read(source), from: source) }
        let links = try compiler.link()
        var table = NodeTable(
            nodes: compiler.nodes, links: links, outline: compiler.documents.outline)
        table.uncheckedPattern = compiler.patterns.unchecked
        return table
    }

    private static func read(_ source: SchemaSource) throws(SchemaError) -> JSON {
        do {
            return try JSON(schema: source.text)
        } catch {
            throw SchemaError("in the reference \(Name(source.name)): \(error)")
        }
    }

    /// A reference without `$schema` has the draft of the main schema.
    private func add(_ document: JSON, from source: SchemaSource) throws(SchemaError) {
        let root = documents.add(document, from: source)
        let main = nodes.first.map { resources.all[$0.resource] }
        let draft = document["$schema"]?.string.flatMap { Draft(uri: $0) } ?? main?.draft ?? .seven
        let name = URIReference(source.name)
        let base = name.resolved(against: main?.base ?? name)
        let resource = try addResource(root: root, base: base, draft: draft)
        resources.name(resource, name.address)
        let index = try node(at: root, in: resource)
        try compileNewNodes()
        resources.shareAnchors(with: resource, of: nodes[index].resource)
    }

    private func addResource(
        root: Location, base: URIReference, draft: Draft
    ) throws(SchemaError) -> Int {
        guard resources.all.count < Resources.maxResources else {
            throw documents.error(
                at: root, "is past the limit of \(Resources.maxResources) schemas with a URI")
        }
        guard base.address.text.utf8.count <= Resources.maxAddressBytes else {
            throw documents.error(
                at: root, "has a URI of more than \(Resources.maxAddressBytes) bytes")
        }
        return resources.add(root: root, base: base, draft: draft)
    }

    /// The node of the subschema at a location.
    func node(at location: Location, in resource: Int) throws(SchemaError) -> NodeIndex {
        if let node = nodesByLocation[location] { return node }
        guard documents[location].members != nil || documents[location].boolean != nil else {
            throw documents.error(at: location, "must be a schema: an object, true or false")
        }
        guard nodes.count < Self.maxNodes else {
            throw documents.error(at: location, "is past the limit of \(Self.maxNodes) subschemas")
        }
        nodesByLocation[location] = nodes.count
        nodes.append(NodeTable.Node(location: location, resource: resource))
        return nodes.count - 1
    }

    /// The keyword for the values of the `enum` or the `const` at a location.
    func values(_ values: [JSON], at location: Location) throws(SchemaError) -> Keyword {
        let set = ValueSet(values)
        valueBytes += set.identities.reduce(values.count) { $0 + $1.count }
        guard valueBytes <= Self.maxValueBytes else {
            throw documents.error(
                at: location, "is past the limit of \(Self.maxValueBytes) bytes of values")
        }
        return .values(set)
    }

    /// Notes the URI at a location, to be resolved when all identifiers are known.
    func reference(at location: Location, in resource: Int, isDynamic: Bool) -> Keyword {
        references.append((location, resource, isDynamic))
        return .reference(references.count - 1)
    }

    private func compileNewNodes() throws(SchemaError) {
        while compiled < nodes.count {
            let value = documents[nodes[compiled].location]
            if value.boolean == false { nodes[compiled].keywords = [.never] }
            if value.childCount > 0 { try compile(compiled) }
            compiled += 1
        }
    }

    private func compile(_ index: NodeIndex) throws(SchemaError) {
        let location = nodes[index].location
        let outer = nodes[index].resource
        var object = SchemaObject(at: location, in: outer, resources.all[outer].draft, self)
        try identify(&object, at: location)
        for keyword: Name in ["$anchor", "$dynamicAnchor"] {
            guard let anchor = try object.string(keyword) else { continue }
            resources.add(anchor: Name(anchor), at: location, to: object.resource)
        }
        if let anchor = try object.string("$dynamicAnchor") {
            resources.add(dynamicAnchor: Name(anchor), of: index, to: object.resource)
        }
        if try object.flag("$recursiveAnchor"), resources.all[object.resource].root == location {
            resources.add(dynamicAnchor: "", of: index, to: object.resource)
        }
        let keywords = try object.keywords()
        nodes[index] = NodeTable.Node(
            location: location, resource: object.resource, keywords: keywords,
            hasDefault: object["default"] != nil,
            hasUnevaluated: (object["unevaluatedItems"] ?? object["unevaluatedProperties"]) != nil)
        for name: Name in ["title", "format", "connect.type", "connect.parameters"] {
            guard let member = object[name] else { continue }
            nodes[index].annotations.append((name.text, documents[member]))
        }
    }

    /// Moves an object with an `$id` into its own resource.
    ///
    /// Before 2019-09 the fragment is an anchor.
    private func identify(_ object: inout SchemaObject, at location: Location) throws(SchemaError) {
        let outer = resources.all[object.resource]
        guard !object.isOnlyReference || outer.root == location,
            let text = try object.string(object.draft == .four ? "id" : "$id")
        else { return }
        let id = URIReference(text)
        if id.address != "" {
            object.draft = try object.string("$schema").flatMap { Draft(uri: $0) } ?? outer.draft
            object.resource = try addResource(
                root: location, base: id.resolved(against: outer.base), draft: object.draft)
        }
        if !id.fragment.isEmpty {
            resources.add(anchor: Name(id.fragment), at: location, to: object.resource)
        }
    }

    /// Resolves the references.
    ///
    /// A pointer may lead to a place that nothing has read as a schema yet.
    private func link() throws(SchemaError) -> [NodeTable.Link] {
        var targets: [(node: NodeIndex, anchor: Name?)] = []
        while targets.count < references.count {
            let (location, resource, isDynamic) = references[targets.count]
            let uri = URIReference(documents[location].string ?? "")
            let node = try target(of: uri, at: location, in: resource)
            targets.append((node, isDynamic ? Name(uri.fragment) : nil))
            try compileNewNodes()
        }
        return targets.map { node, anchor in
            let overrides = anchor.flatMap { resources.dynamicAnchors[$0] } ?? [:]
            let isAnchored = overrides[nodes[node].resource] == node
            return NodeTable.Link(target: node, overrides: isAnchored ? overrides : [:])
        }
    }

    private func target(
        of uri: URIReference, at location: Location, in resource: Int
    ) throws(SchemaError) -> NodeIndex {
        if resources.find(uri, from: resource) == nil {
            let address = uri.resolved(against: resources.all[resource].base).address.text
            if let text = MetaSchema.text(at: address) {
                let source = SchemaSource(name: address, text: text)
                try add(Self.read(source), from: source)
            }
        }
        guard let found = resources.find(uri, from: resource) else {
            throw documents.error(
                at: location, "names \(uri.address), which is not among the references")
        }
        let target =
            uri.fragment.isEmpty || uri.fragment.utf8.first == 0x2f
            ? documents.follow(uri.fragment, from: resources.all[found].root)
            : resources.all[found].anchors[Name(uri.fragment)]
        guard let target else {
            throw documents.error(
                at: location, "names \(documents[location].brief), which does not exist")
        }
        if let node = nodesByLocation[target] { return node }
        let around = documents.outline.path(to: target).compactMap { nodesByLocation[$0] }.last
        return try node(at: target, in: around.map { nodes[$0].resource } ?? found)
    }
}
