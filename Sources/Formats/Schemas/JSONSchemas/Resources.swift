/// The schemas that a URI can name: the documents, and the subschemas with an `$id`.
struct Resources {
    struct Resource {
        let root: Location
        let base: URIReference
        let draft: Draft
        var anchors: [Name: Location] = [:]
    }

    /// The maximum number of resources in a schema and its references, which bounds their memory.
    static let maxResources: Int = 10_000
    /// The maximum size of a URI without its fragment; each resource stores its resolved URI.
    static let maxAddressBytes: Int = 2_048

    private(set) var all: [Resource] = []
    private var byAddress: [Name: Int] = [:]
    /// The nodes of each dynamic anchor by their resources.
    ///
    /// `$recursiveAnchor` has the empty name.
    private(set) var dynamicAnchors: [Name: [Int: NodeIndex]] = [:]

    /// Adds a resource, and returns its index.
    mutating func add(root: Location, base: URIReference, draft: Draft) -> Int {
        all.append(Resource(root: root, base: base, draft: draft))
        name(all.count - 1, base.address)
        return all.count - 1
    }

    /// Gives a resource an address, unless another has it.
    mutating func name(_ resource: Int, _ address: Name) {
        if byAddress[address] == nil { byAddress[address] = resource }
    }

    /// Lets a document share the anchors of the resource that the `$id` at its root has begun.
    mutating func shareAnchors(with document: Int, of resource: Int) {
        all[document].anchors = all[resource].anchors
    }

    mutating func add(anchor: Name, at location: Location, to resource: Int) {
        all[resource].anchors[anchor] = location
    }

    mutating func add(dynamicAnchor: Name, of node: NodeIndex, to resource: Int) {
        dynamicAnchors[dynamicAnchor, default: [:]][resource] = node
    }

    /// The resource that a reference names: by its resolved address, else by the address as written.
    func find(_ reference: URIReference, from resource: Int) -> Int? {
        guard reference.address != "" else { return resource }
        return byAddress[reference.resolved(against: all[resource].base).address]
            ?? byAddress[reference.address]
    }
}
