import Encoding
import Protobuf
import SchemaCore
import SchemaFormats
import Security

/// Decides the registration of a schema under a subject.
///
/// Registering is idempotent: if the subject has the schema already, that version is returned, even in
/// read-only mode. Otherwise the schema must be compatible with the earlier versions, unless it is
/// imported. It keeps its id if its context knows it, and else gets the next one. The result is a
/// `Change`; the state does not change until its records are applied.
struct Registration {
    private let state: RegistryState
    private let call: Call
    private let subject: Subject
    private let versions: [Version]
    private let definition: Definition
    /// The id that an import asks for.
    private let wantedID: Int32?
    /// The version that is asked for: 0 for any, and -1 for the latest or the next.
    private let wantedNumber: Int

    init(_ call: Call, _ state: RegistryState) throws(RegistryResponse) {
        self.state = state
        self.call = call
        subject = call.subject
        versions = state.table.versions(of: subject)
        let body = try call.body()
        definition = try Definition(body)
        try Definition.check(ruleSet: definition.ruleSet)
        guard subject.isValid, !subject.isContext, subject.context != .global else {
            throw .invalidSubject(subject)
        }
        wantedID = try Self.number("id", in: body).flatMap { $0 < 0 ? nil : $0 }
        wantedNumber = max(Int(try Self.number("version", in: body) ?? 0), -1)
    }

    /// The version that has the schema, which `change` adds if it is new.
    func decide(_ change: inout Change, _ parsed: inout ParsedSchemas) throws(RegistryResponse)
        -> Version
    {
        var candidate = try Candidate(withText(), for: subject, call, state)
        let isImport = state.settings.mode(for: subject) == .importing
        if isImport, let wantedID, wantedNumber > 0, call.isVerbatim {
            return try copy(candidate, as: wantedID, &change, &parsed)
        }
        // Producers register the schema that they use at each start, whatever the mode is.
        if !definition.isBlank, isImport || !state.settings.config(for: subject).addsToSchemas,
            let known = try candidate.match(among: acceptedVersions, &parsed)
        {
            return known
        }
        try state.settings.checkWritable(subject)
        guard isImport == (wantedID != nil) else {
            throw .notPermitted(
                subject, isImport ? "is not in read-write mode" : "is not in import mode")
        }
        let next = (versions.last?.number ?? 0) + 1
        if !isImport {
            if candidate.inherit(stating: next, always: wantedNumber != 0),
                let known = try candidate.match(among: acceptedVersions, &parsed)
            {
                return known
            }
            try check(&candidate, asVersion: next, &parsed)
        }
        let number = wantedNumber > 0 ? wantedNumber : next
        guard number <= Int32.max else {
            throw .notPermitted(subject, "has no version number left")
        }
        let (id, schema) = try identify(&candidate, &parsed)
        let version = Version(
            key: .init(subject: subject, number: number), id: id, isDeleted: false, schema: schema)
        try write(version, &change)
        return version
    }

    /// Imports a version with its text as it is, even if that cannot be parsed.
    ///
    /// Records name a schema by a hash of its text, and a Protobuf message by its position in that text.
    private func copy(
        _ sent: Candidate, as id: Int32, _ change: inout Change, _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) -> Version {
        var candidate = sent
        let guid = sent.definition.guid
        let isRegular: Bool =
            (try? candidate.parse()).map { !mayBeRespelled($0) } == true
            && candidate.definition.guid == guid
        var schema = StoredSchema(sent.definition, digest: isRegular ? guid : nil)
        if let known = state.table.schema(id, in: subject.context) {
            schema = sent.isExactly(known) ? known : try identify(&candidate, &parsed).schema
        }
        let version = Version(
            key: .init(subject: subject, number: wantedNumber), id: id, isDeleted: false,
            schema: schema)
        try write(version, &change)
        return version
    }

    /// Whether Karapace may have made this schema of another, which its producers still send.
    private func mayBeRespelled(_ schema: any Schema) -> Bool {
        if let protobuf = schema as? ProtobufSchema {
            return protobuf.textKeptByKarapace == schema.canonicalText
        }
        return definition.type == SchemaType.json.rawValue
            && schema.normalizedText == schema.canonicalText
    }

    /// The existing versions that would satisfy the request if they have its schema.
    private var acceptedVersions: [Version] {
        let live = versions.filter { !$0.isDeleted }
        return live.suffix(wantedNumber == -1 ? 1 : live.count).filter {
            (wantedNumber <= 0 || $0.number == wantedNumber) && $0.id == wantedID ?? $0.id
        }
    }

    /// Returns the request's definition, or the latest version's if the request has no schema text.
    ///
    /// Such a request changes only the metadata or the rules.
    private func withText() throws(RegistryResponse) -> Definition {
        guard definition.isBlank else { return definition }
        guard wantedID == nil, var latest = state.table.latest(of: subject)?.schema.definition
        else {
            throw .emptySchema
        }
        latest.metadata = definition.metadata
        latest.ruleSet = definition.ruleSet
        return latest
    }

    private func check(
        _ candidate: inout Candidate, asVersion next: Int, _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) {
        try candidate.checkReferences()
        // It equals the level NONE for this one version, and so needs the permission to set that.
        let isChecked: Bool = !call.has(RegistryRequest.skipsCompatibility)
        if !isChecked { try call.require(.alterConfigs, on: subject) }
        let reasons = try candidate.incompatibilities(
            after: versions.filter { isChecked && !$0.isDeleted }, &parsed)
        guard reasons.isEmpty else {
            throw RegistryResponse(
                error: 409,
                "Schema being registered is incompatible with an earlier schema for subject \"\(subject)\", details: [\(reasons.joined(separator: "; "))]"
            )
        }
        guard wantedNumber <= 0 || wantedNumber == next else {
            throw RegistryResponse(error: 42201, "Version is not one more than previous version")
        }
    }

    /// Chooses the schema's id; a known schema keeps its id and its stored text.
    private func identify(
        _ candidate: inout Candidate, _ parsed: inout ParsedSchemas
    ) throws(RegistryResponse) -> (id: Int32, schema: StoredSchema) {
        if let known = try candidate.knownIDs(&parsed).first(where: { $0.id == wantedID ?? $0.id })
        {
            return known
        }
        let schema = StoredSchema(candidate.definition, digest: candidate.definition.guid)
        guard let wantedID else {
            let highest = state.highestID(in: subject.context)
            guard highest < .max else { throw .notPermitted(subject.context, "has no id left") }
            return (highest + 1, schema)
        }
        guard state.table.holders(of: wantedID, in: subject.context).isEmpty else {
            throw RegistryResponse(
                error: 42205, "Overwrite new schema with id \(wantedID) is not permitted.")
        }
        return (wantedID, schema)
    }

    private func write(_ version: Version, _ change: inout Change) throws(RegistryResponse) {
        if let old = state.table[version.key], old.id != version.id {
            guard old.isDeleted else {
                throw RegistryResponse(
                    error: 42207,
                    "Version \(old.number) is already registered with id \(old.id) instead of input id \(version.id)"
                )
            }
            guard state.table.referrers(of: old.key).isEmpty else { throw .referenced(old.key) }
        }
        if subject.isQualified, !state.declaredContexts.contains(subject.context) {
            try change.put(.context(subject.context))
        }
        try change.raiseFloor()
        try change.put(version)
        guard !call.isVerbatim else { return }
        // The new version takes the place of soft-deleted ones with the same schema.
        for old in versions
        where old.isDeleted && old.id == version.id && old.number < version.number {
            if state.table.referrers(of: old.key).isEmpty { try change.remove(.schema(old.key)) }
        }
    }

    private static func number(_ name: String, in body: JSON) throws(RegistryResponse) -> Int32? {
        guard let text = try Shape.text().tidied(body[name], name: name)?.string else { return nil }
        guard let number = Int32(text) else { throw .malformed(name) }
        return number
    }
}
