import SchemaClient
import SchemaCore
import SchemaFormats

/// Parses stored schemas on demand, through the broker's cache.
///
/// The registry stores only texts, because most requests need no parsed schema. Most schemas are found
/// by the GUID of their canonical text. The *irregular* ones (see `StoredSchema.isIrregular`) are parsed a
/// few at a time and indexed by their normalized identity, so that registering one again finds its id.
struct ParsedSchemas: Sendable {
    /// The hashes of a stored schema's identities.
    struct Digests {
        let plain: UInt128
        /// Nil unless the schema is stored in its normal form.
        let normalized: UInt128?
    }

    let cache: SchemaCache
    /// The digests that have been asked for; nil for a version that cannot be parsed.
    private var digests: [Version.Key: Digests?] = [:]
    /// The table's count of removals for which the digests hold.
    private var removals: Int = 0
    /// The GUIDs of irregular schemas, by the GUID that they would have with a normalized text.
    private var irregular: [UInt128: [UInt128]] = [:]
    /// The irregular schemas that have been tried.
    private var tried: Set<UInt128> = []
    /// How many of the state's irregular versions have been tried in their order.
    private var triedVersions: Int = 0

    init(_ cache: SchemaCache) { self.cache = cache }

    /// The bytes that it holds, roughly; the cache counts its own.
    var memory: Int { 128 * (tried.count + digests.count) }

    /// Parses a definition as a schema of this subject, and says how many bytes of text that has read.
    ///
    /// A schema that is needed only once goes through no cache.
    static func parse(
        _ definition: Definition, of subject: Subject, in table: SchemaTable,
        _ cache: SchemaCache? = nil
    ) throws(RegistryResponse) -> (schema: any Schema, size: Int) {
        guard let type = SchemaType(rawValue: definition.type) else {
            throw RegistryResponse(error: 42201, "Invalid schema type \(definition.type)")
        }
        var resolver = ReferenceResolver { name, number throws(RegistryError) in
            let subject = Subject(name)
            let version =
                number == -1
                ? table.latest(of: subject) : table[.init(subject: subject, number: number)]
            guard let found = version?.schema.definition else {
                throw .unusable("there is no version \(number) of subject \(name) to refer to")
            }
            return RegisteredSchema(type, text: found.text, references: found.references)
        }
        do {
            let sources = try resolver.sources(for: definition.references, of: subject.description)
            let size = sources.reduce(definition.text.utf8.count) { $0 + $1.text.utf8.count }
            let cached = try cache?.parse(definition.text, as: type, references: sources)
            return (try cached?.value ?? type.parse(definition.text, references: sources), size)
        } catch {
            throw .unparsable(type: type.rawValue, "\(error)")
        }
    }

    /// The schema of a version.
    func schema(of version: Version, in table: SchemaTable) throws(RegistryResponse)
        -> any Schema
    {
        do {
            return try Self.parse(version.schema.definition, of: version.subject, in: table, cache)
                .schema
        } catch {
            throw .invalidSchema(
                "version \(version.number) of subject \(version.subject) cannot be parsed: \(error.message)"
            )
        }
    }

    /// Returns the digests of a stored version, which is parsed for this only once.
    mutating func digests(of version: Version, in table: SchemaTable) -> Digests? {
        forgetRemoved(from: table)
        if let known = digests[version.key] { return known }
        let found = (try? schema(of: version, in: table)).map { schema in
            let plain = schema.digest(normalized: false)
            let normalized = schema.digest(normalized: true)
            let isNormal =
                plain == normalized || schema.normalizedText == version.schema.definition.text
            return Digests(plain: plain, normalized: isNormal ? normalized : nil)
        }
        digests[version.key] = .some(found)
        return found
    }

    private mutating func forgetRemoved(from table: SchemaTable) {
        guard removals != table.removals else { return }
        digests = [:]
        removals = table.removals
    }

    /// The GUIDs of irregular schemas that are this one when both are normalized.
    ///
    /// It has all those of `subject`, and those that ``learnSome(of:)`` has reached. Each is parsed once.
    mutating func respellings(
        of definition: Definition, _ schema: any Schema, under subject: Subject?,
        in state: RegistryState
    ) -> [UInt128] {
        if let subject {
            for version in state.table.versions(of: subject) { learn(version, in: state.table) }
        }
        return irregular.isEmpty ? [] : irregular[Self.normalGUID(of: definition, schema)] ?? []
    }

    /// Parses the next few irregular schemas, and returns whether none is left.
    ///
    /// The batch is small so that other requests need not wait.
    mutating func learnSome(of state: RegistryState) -> Bool {
        for key in state.irregularVersions[triedVersions...].prefix(256) {
            if let version = state.table[key] { learn(version, in: state.table) }
            triedVersions += 1
        }
        return triedVersions == state.irregularVersions.count
    }

    private mutating func learn(_ version: Version, in table: SchemaTable) {
        guard version.schema.isIrregular, tried.insert(version.schema.guid).inserted else { return }
        let definition = version.schema.definition
        guard let parsed = try? Self.parse(definition, of: version.subject, in: table) else {
            return
        }
        irregular[Self.normalGUID(of: definition, parsed.schema), default: []].append(
            version.schema.guid)
    }

    /// Returns the GUID that the definition would have with a normalized text.
    ///
    /// Karapace sorts the members of the texts that it stores, so their order must not matter.
    private static func normalGUID(of definition: Definition, _ schema: any Schema) -> UInt128 {
        var normal = definition
        normal.text = definition.type + schema.identity(normalized: true)
        normal.sortReferences()
        return normal.guid
    }
}

extension Schema {
    /// The hash of its identity.
    func digest(normalized: Bool) -> UInt128 {
        MD5.hash(Array(identity(normalized: normalized).utf8))
    }
}
