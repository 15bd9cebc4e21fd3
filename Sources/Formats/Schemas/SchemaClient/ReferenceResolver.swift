package import SchemaCore

/// Collects the schemas that a schema refers to, directly or not.
///
/// Each is fetched once while the cache has it.
package struct ReferenceResolver {
    /// Gives a version of a subject.
    package typealias Fetch = (_ subject: String, _ version: Int) throws(RegistryError) ->
        RegisteredSchema

    private struct Version: Hashable {
        let subject: [UInt8]
        let number: Int
    }

    private let fetch: Fetch
    private var fetched = BoundedCache<Version, RegisteredSchema>(limit: Self.maxBytes)

    /// The maximum size of the texts that one schema refers to, and also of the cache.
    private static let maxBytes = 32 << 20

    /// Creates a resolver that gets the referenced versions from `fetch`.
    package init(fetch: @escaping Fetch) { self.fetch = fetch }

    /// Fetches from a registry, including soft-deleted versions, to which references remain valid.
    package init(_ client: any SchemaDirectory) {
        self.init { subject, version throws(RegistryError) in
            try client.schema(of: subject, version: version, deleted: true)
        }
    }

    /// Returns the texts that a schema of this subject needs, each after its own dependencies.
    ///
    /// Each name is visited once, so a cycle of references ends.
    package mutating func sources(
        for references: [SchemaReference], of subject: String?
    ) throws(RegistryError) -> [SchemaSource] {
        var sources: [SchemaSource] = []
        var names: Set<[UInt8]> = []
        var size = 0
        // A reference is visited twice: first to fetch its text, and again after its dependencies.
        var pending: [(reference: SchemaReference, text: String?)] =
            references.reversed().map { ($0.seen(from: subject), nil) }
        while let (reference, text) = pending.popLast() {
            if let text {
                sources.append(SchemaSource(name: reference.name, text: text))
            } else if names.insert(Array(reference.name.utf8)).inserted {
                let schema = try schema(of: reference)
                size += Self.cost(of: schema)
                guard names.count <= SchemaLimits.references, size <= Self.maxBytes else {
                    throw .unusable(
                        "it refers to more than \(SchemaLimits.references) schemas or \(Self.maxBytes) bytes"
                    )
                }
                pending.append((reference, schema.text))
                for inner in schema.references.reversed() {
                    pending.append((inner.seen(from: reference.subject), nil))
                }
            }
        }
        return sources
    }

    private mutating func schema(
        of reference: SchemaReference
    ) throws(RegistryError) -> RegisteredSchema {
        let version = Version(subject: Array(reference.subject.utf8), number: reference.version)
        if let known = fetched[version] { return known }
        do throws(RegistryError) {
            let schema = try fetch(reference.subject, reference.version)
            fetched.keep(schema, for: version, cost: Self.cost(of: schema))
            return schema
        } catch {
            guard error.isMissing else { throw error }
            throw .unusable(
                "it refers to version \(reference.version) of subject \(reference.subject), which the registry does not have"
            )
        }
    }

    private static func cost(of schema: RegisteredSchema) -> Int {
        schema.references.reduce(256 + schema.text.utf8.count) {
            $0 + 64 + $1.name.utf8.count + $1.subject.utf8.count
        }
    }
}
