import Encoding
import Protobuf
import SchemaClient
import SchemaCore
import SchemaFormats
import Security

/// The schema in a request, as the registry would store it under a subject.
///
/// A candidate is parsed only when that is needed. Producers register the same text at each start, and
/// a stored version with that text is found without parsing.
struct Candidate {
    private let state: RegistryState
    private let subject: Subject
    private let config: Config
    private let normalizes: Bool
    private(set) var definition: Definition
    /// The references in the order of the request, in which a normalized schema of version 0.2.0 has them.
    private var sentReferences: [SchemaReference] = []
    /// Nil while the text is as it was sent.
    private var schema: (any Schema)?

    /// Gives each reference to the latest version its number.
    ///
    /// The principal must be allowed to read all that are named.
    init(
        _ definition: Definition, for subject: Subject, _ call: Call, _ state: RegistryState
    ) throws(RegistryResponse) {
        self.state = state
        self.subject = subject
        self.definition = definition
        config = state.settings.config(for: subject)
        normalizes =
            (call.has("normalize") || config["normalize"]?.boolean == true)
            && state.settings.mode(for: subject) != .importing
        for (index, reference) in definition.references.enumerated() {
            let key = Version.Key(reference, from: subject)
            try call.require(.describe, on: key.subject)
            guard
                let found = key.number == -1
                    ? state.table.latest(of: key.subject) : state.table[key]
            else { throw Self.missing(key) }
            self.definition.references[index] = SchemaReference(
                name: reference.name, subject: reference.subject, version: found.number)
        }
        sentReferences = self.definition.references
    }

    /// Refuses a reference to a soft-deleted version.
    func checkReferences() throws(RegistryResponse) {
        for reference in definition.references {
            let key = Version.Key(reference, from: subject)
            guard state.table[key]?.isDeleted == false else { throw Self.missing(key) }
        }
    }

    /// Parses the text once, and replaces it with its canonical form.
    @discardableResult mutating func parse() throws(RegistryResponse) -> any Schema {
        if let schema { return schema }
        guard !definition.isBlank else { throw .emptySchema }
        let parsed = try ParsedSchemas.parse(definition, of: subject, in: state.table).schema
        definition.text = normalizes ? parsed.normalizedText : parsed.canonicalText
        if normalizes { definition.sortReferences() }
        schema = parsed
        return parsed
    }

    /// Adds the metadata and rules that a new version would get, and says whether there are any.
    @discardableResult mutating func inherit(stating number: Int? = nil, always: Bool = false)
        -> Bool
    {
        definition.inherit(from: state.table.latest(of: subject)?.schema.definition, config)
        if let number, always || definition.statedVersion != nil {
            definition.statedVersion = String(number)
        }
        return definition.metadata != nil || definition.ruleSet != nil
    }

    /// The newest of these versions of the subject that is the same schema.
    ///
    /// A text that is stored as it was sent is not parsed, so it is found even if it breaks today's rules.
    mutating func match(
        among versions: [Version], _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) -> Version? {
        if schema == nil, !normalizes, let found = exactMatch(among: versions) { return found }
        let schema = try parse()
        if let found = exactMatch(among: versions) { return found }
        guard !versions.isEmpty else { return nil }
        let guids = parsed.respellings(of: definition, schema, under: subject, in: state)
        let digest = schema.digest(normalized: normalizes)
        let found: Version? = versions.last {
            isSame(as: $0, digest: digest, respellings: guids, &parsed)
        }
        let foreign: [Version] = versions.filter(\.schema.isForeign)
        guard found == nil, !foreign.isEmpty, var reduced = asKarapaceStoresIt() else {
            return found
        }
        return try reduced.match(among: foreign, &parsed)
    }

    /// The parsed text that Karapace would have stored for this descriptor; nil unless that loses something.
    private func asKarapaceStoresIt() -> Candidate? {
        guard let protobuf = schema as? ProtobufSchema, protobuf.isDescriptor,
            protobuf.textKeptByKarapace != protobuf.canonicalText
        else { return nil }
        var reduced: Candidate = self
        reduced.definition.text = protobuf.textKeptByKarapace
        reduced.schema = nil
        return (try? reduced.parse()) == nil ? nil : reduced
    }

    /// The ids that the schema has in the subject's context, with what they stand for.
    mutating func knownIDs(
        _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) -> [(id: Int32, schema: StoredSchema)] {
        func holders(of guid: UInt128) -> [Version] {
            state.table.ids(of: guid, in: subject.context).reversed().compactMap { id in
                state.table.holders(of: id, in: subject.context).first.flatMap { state.table[$0] }
            }
        }
        let schema = try parse()
        let exact = holders(of: definition.guid).filter { isExactly($0.schema) }
        guard exact.isEmpty else { return exact.map { ($0.id, $0.schema) } }
        guard parsed.learnSome(of: state) else { throw .unprepared }
        let guids = parsed.respellings(of: definition, schema, under: nil, in: state)
        // A schema that is not irregular can have one further text.
        var other = definition
        other.references = sentReferences
        switch SchemaType(rawValue: definition.type) {
        case .protobuf: other.text = schema.normalizedText
        case .json: other.text = schema.identity(normalized: normalizes)
        case .avro, nil: break
        }
        let similar = (guids + [other.guid]).flatMap(holders)
        guard !similar.isEmpty else { return [] }
        let digest = schema.digest(normalized: normalizes)
        return similar.filter { isSame(as: $0, digest: digest, respellings: guids, &parsed) }
            .map { ($0.id, $0.schema) }
    }

    /// Returns why the schema may not follow these versions, which are given oldest first.
    ///
    /// The reasons name the newest incompatible version. It throws if the schema breaks a rule for new schemas.
    mutating func incompatibilities(
        after versions: [Version], _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) -> [String] {
        let schema = try parse()
        let level = config.level
        if let flaw = schema.flaw, config["validateNewSchemas"]?.boolean != false {
            throw .unparsable(type: definition.type, "\(flaw). \(SchemaError.remedyForFlaws)")
        }
        if config["validateFields"]?.boolean == true {
            let reasons = try reservationsBroken(by: schema, after: versions.last)
            if !reasons.isEmpty { return reasons }
        }
        var versions = versions
        if let group = config["compatibilityGroup"]?.string {
            let own = definition.metadata?["properties"]?[group]
            versions.removeAll { $0.schema.properties?[group] != own }
        }
        for version in level.compared(of: versions).reversed() {
            let old = try parsed.schema(of: version, in: state.table)
            do {
                let earlier: [(String, any Schema)] = [("version \(version.number)", old)]
                var reasons = try level.incompatibilities(
                    of: ("the new schema", schema), after: earlier)
                // A map may follow the list of entries that Karapace has made of it.
                if !reasons.isEmpty, version.schema.isForeign,
                    let reduced = asKarapaceStoresIt()?.schema
                {
                    reasons = try level.incompatibilities(
                        of: ("the new schema", reduced), after: earlier)
                }
                if !reasons.isEmpty { return reasons }
            } catch {
                throw .invalidSchema(
                    "it cannot be compared with version \(version.number): \(error)")
            }
        }
        return []
    }

    /// Checks what `validateFields` asks for: no field has a reserved name, and reserved names stay so.
    private func reservationsBroken(by schema: any Schema, after previous: Version?)
        throws(RegistryResponse) -> [String]
    {
        let names = schema.outerFieldNames
        if let name = names.first(where: { $0.hasPrefix("$$") }) {
            throw .invalidSchema("the field \(name) begins with $$, which validateFields forbids")
        }
        let old = previous?.schema.definition
        var new = definition
        new.inherit(from: old, config)
        let dropped = old?.reservedFields.subtracting(new.reservedFields) ?? []
        return dropped.sorted().map {
            "the reserved field \($0) is missing from confluent:reserved"
        }
            + new.reservedFields.intersection(names).sorted().map {
                "the field \($0) is reserved by confluent:reserved"
            }
    }

    /// Whether a version is this schema in another spelling.
    ///
    /// `digest` is that of this schema, and `respellings` are its GUIDs from `ParsedSchemas`.
    private func isSame(
        as version: Version, digest: UInt128, respellings: [UInt128], _ parsed: inout ParsedSchemas
    ) -> Bool {
        let stored = version.schema
        let hasReferences =
            normalizes
            ? Set(definition.references) == Set(stored.references)
            : definition.references == stored.references
        // Java's generated classes send their schema with its references written out.
        guard hasReferences || definition.references.isEmpty else { return false }
        // Other registries normalize in their own way. Karapace, which has no metadata, also respells what it stores.
        let isRespelled =
            stored.isForeign && respellings.contains(stored.guid)
            && (normalizes || definition.metadata == nil)
        let protobuf = schema as? ProtobufSchema
        if isRespelled, normalizes || protobuf == nil { return true }
        let digests = parsed.digests(of: version, in: state.table)
        guard digest == (normalizes ? digests?.normalized : digests?.plain) else { return false }
        if !normalizes, !isRespelled, let protobuf,
            let other = try? parsed.schema(of: version, in: state.table) as? ProtobufSchema,
            !protobuf.keepsPositions(in: other)
        {
            return false
        }
        var other = self
        other.definition.text = stored.definition.text
        other.definition.references = stored.references
        return other.isExactly(stored) || other.differsOnlyInStatedVersion(version)
    }

    private func exactMatch(among versions: [Version]) -> Version? {
        let guid = definition.guid
        return versions.last { $0.schema.guid == guid && isExactly($0.schema) }
    }

    /// Equal GUIDs are not enough: they leave out the language, and MD5 has collisions.
    func isExactly(_ stored: StoredSchema) -> Bool {
        JSON.object(stored.definition.members).text.utf8
            .elementsEqual(JSON.object(definition.members).text.utf8)
    }

    private func differsOnlyInStatedVersion(_ version: Version) -> Bool {
        var other = self
        let stated = version.schema.properties?[Definition.versionProperty]?.string
        switch (definition.statedVersion, stated) {
        case (nil, .some), (String(version.number), nil): other.definition.statedVersion = stated
        default: return false
        }
        if other.isExactly(version.schema) { return true }
        guard other.definition.metadata == .object([]) else { return false }
        other.definition.metadata = nil
        return other.isExactly(version.schema)
    }

    private static func missing(_ key: Version.Key) -> RegistryResponse {
        RegistryResponse.invalidSchema(
            "No schema reference found for subject \"\(key.subject)\" and version \(key.number)"
        ).asMiss
    }
}
