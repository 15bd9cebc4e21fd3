package import SchemaClient
package import SchemaFormats

extension PartSchemas: SchemaSupplier {
    package func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) throws -> SchemaLookup {
        do throws(RegistryError) {
            if mustBelong, try !mayOwn(identifier) {
                return .missing(reason: "the schema is no version of the topic's subject")
            }
            let found = try schema(identifier)
            return .found(found.schema, id: found.registered.id)
        } catch {
            guard error.isUnusable else { throw error }
            return .missing(reason: error.description)
        }
    }

    package func foreignSchema(_ identifier: SchemaIdentifier) throws -> SchemaLookup? {
        try schema(guessing: identifier).map { .found($0.schema, id: $0.registered.id) }
    }

    package func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) throws -> Bool
    {
        try owns(identifier)
    }

    package func lineage(of identifier: SchemaIdentifier, recordName: String?) throws -> Lineage? {
        Lineage(of: identifier, among: try lineage(of: identifier))
    }
}

/// Makes lineages that share their work with all others of the same versions.
package struct SharedLineages {
    private var versions: [CompiledSchema] = []
    private var cache: (value: LineageCache, entry: SchemaCache.Entry)?

    package init() {}

    /// The lineage of a schema; nil if it is none of the versions.
    package mutating func lineage(of identifier: SchemaIdentifier, among versions: [CompiledSchema])
        -> Lineage?
    {
        guard var lineage = Lineage(of: identifier, among: versions) else { return nil }
        if !versions.elementsEqual(self.versions, by: ===) {
            self.versions = versions
            cache = versions[0].cache.value(of: versions) {
                LineageCache(lineage.versions, mapping: .second)
            }
        }
        lineage.cache = cache?.value
        return lineage
    }
}

extension Lineage {
    fileprivate init?(of identifier: SchemaIdentifier, among versions: [CompiledSchema]) {
        let own = versions.firstIndex {
            $0.registered.guid == identifier
                || $0.registered.id.map(SchemaIdentifier.id) == identifier
        }
        guard let own else { return nil }
        self.init(versions: versions.map(\.schema), own: own)
    }
}
