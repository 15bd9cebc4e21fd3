import Commands
internal import Encoding
import SchemaClient
import SchemaFormats
import Syscalls

/// A version of a subject, or its compatibility level, or both, in a ``Declaration``.
///
/// A file only adds versions, because records may need the old ones.
struct DeclaredSchema {
    /// Nil for the registry's default level.
    let subject: String?
    var schema: RegisteredSchema?
    var compatibility: String?
    /// The file that has the schema's text.
    var file: FilePath?
    var source: DocumentValue?

    /// The registry's default level, each subject's, and the live versions of all but the `skipped` subjects.
    static func all(in registry: RegistryClient, without skipped: Set<String>) throws -> [Self] {
        var levels: [Self] = []
        var versions: [RegisteredSchema] = []
        let subjects: [String] = try registry.subjects(prefix: nil, deleted: false).sorted()
        for subject in [nil] + subjects as [String?] {
            let level: String? = try registry.value(
                of: .compatibility, for: subject, inherited: false)
            if let level, subject != nil || level != "BACKWARD" {
                levels.append(Self(subject: subject, compatibility: level))
            }
            guard let subject, !skipped.contains(subject) else { continue }
            versions += try registry.versions(of: subject, deleted: false).map {
                try registry.schema(of: subject, version: $0)
            }
        }
        try requireNumbersToStay(in: versions)
        return levels + ordered(versions).map { Self(subject: $0.subject, schema: $0) }
    }

    /// Another registry numbers the versions without gaps, so a reference beyond a gap would mean another schema there.
    private static func requireNumbersToStay(in versions: [RegisteredSchema]) throws {
        let bySubject: [String?: [RegisteredSchema]] = Dictionary(grouping: versions, by: \.subject)
        for reference in versions.flatMap(\.references)
        where bySubject[reference.subject]?.count(where: { $0.version ?? 0 <= reference.version })
            ?? reference.version != reference.version
        {
            throw Failure(
                "a schema refers to version \(reference.version) of \(reference.subject), which would get another number, because an earlier one is deleted",
                advice: "Copy the schemas with `strom schema export`, and the rest with --only.")
        }
    }

    /// Each version comes after the earlier ones of its subject, and after those that it refers to.
    private static func ordered(_ versions: [RegisteredSchema]) -> [RegisteredSchema] {
        let bySubject: [String?: [RegisteredSchema]] = Dictionary(grouping: versions, by: \.subject)
        var placed: Set<SchemaReference> = []
        var result: [RegisteredSchema] = []
        func place(_ subject: String?, upTo number: Int) {
            for version in bySubject[subject] ?? [] where version.version ?? 0 <= number {
                let key: SchemaReference = .init(
                    name: "", subject: subject ?? "", version: version.version ?? 0)
                guard placed.insert(key).inserted else { continue }
                for reference in version.references {
                    place(reference.subject, upTo: reference.version)
                }
                result.append(version)
            }
        }
        for version in versions { place(version.subject, upTo: version.version ?? 0) }
        return result
    }

    var json: JSON {
        let references: [JSON] = (schema?.references ?? []).map {
            .object([
                ("name", .string($0.name)), ("subject", .string($0.subject)),
                ("version", JSON($0.version)),
            ])
        }
        let members: [(String, JSON?)] = [
            ("subject", subject.map(JSON.string)),
            ("compatibility", compatibility.map(JSON.string)),
            ("type", schema.map { .string($0.type) }), ("schema", schema.map { .string($0.text) }),
            ("references", references.isEmpty ? nil : .array(references)),
        ]
        return .object(members.compactMap { name, value in value.map { (name, $0) } })
    }

    /// The levels that differ, and then the versions that the registry lacks, in the order of the file.
    static func differences(of all: [Self], in registry: RegistryClient) throws -> [Difference] {
        var found: [Difference] = []
        var changing: Set<String?> = []
        for entry in all {
            guard let difference = try entry.levelDifference(in: registry) else { continue }
            found.append(difference)
            changing.insert(entry.subject)
        }
        for entry in all {
            guard let subject = entry.subject, let schema = entry.schema else { continue }
            do throws(RegistryError) {
                _ = try registry.version(of: schema, under: subject, normalize: false)
                continue
            } catch {
                // A registry cannot look for a schema whose references it lacks.
                guard error.isMissing || !schema.references.isEmpty else { throw error }
            }
            // The registry can only judge a version against what it has now.
            let needs: [String?] = [nil, subject] + schema.references.map(\.subject)
            let isCheckable: Bool = changing.isDisjoint(with: needs)
            changing.insert(subject)
            let action: Step.Action = .single(.schema) { onlyValidates in
                if !onlyValidates {
                    _ = try registry.register(schema, under: subject, normalize: false)
                } else if isCheckable {
                    try requireCompatible(schema, with: subject, in: registry)
                }
            }
            found.append(
                Difference(
                    action: .add, type: "schema", name: subject,
                    details: ["a version in \(schema.type)"],
                    steps: [Step(action, for: entry.source)]))
        }
        return found
    }

    private func levelDifference(in registry: RegistryClient) throws -> Difference? {
        guard let compatibility else { return nil }
        let old: String? = try registry.value(of: .compatibility, for: subject, inherited: false)
        guard old != compatibility else { return nil }
        let action: Step.Action = .single(.schema) { onlyValidates in
            if !onlyValidates { try registry.set(.compatibility, to: compatibility, for: subject) }
        }
        return Difference(
            action: .change, type: "schema", name: subject ?? "(all subjects)",
            details: ["compatibility: \(old ?? "(default)") -> \(compatibility)"],
            steps: [Step(action, for: source)])
    }

    private static func requireCompatible(
        _ schema: RegisteredSchema, with subject: String, in registry: RegistryClient
    ) throws {
        var reasons: [String] = []
        do throws(RegistryError) {
            reasons = try registry.incompatibilities(
                of: schema, with: subject, version: nil, normalize: false)
        } catch {
            guard error.isMissing else { throw error }
        }
        guard !reasons.isEmpty else { return }
        throw Failure(
            "the schema of \(subject) is not compatible: \(reasons.joined(separator: "; "))")
    }
}

extension DeclaredSchema {
    /// Reads an entry of `schemas`; a file's path begins at `folder`.
    init(_ item: DocumentValue, in folder: String) throws {
        let members: [String: DocumentValue] = try item.members(
            of: "a schema",
            known: ["subject", "file", "schema", "type", "references", "compatibility"])
        self.init(subject: try members["subject"]?.name("subject"), source: item)
        compatibility = try members["compatibility"]?.word("compatibility") {
            (level: CompatibilityLevel) in level.rawValue
        }.rawValue
        file = try members["file"]?.path("file", in: folder)
        guard file == nil || members["schema"] == nil else {
            throw item.failure("a schema cannot have both file and schema")
        }
        let text: SchemaFile? =
            try file.map(SchemaFile.init)
            ?? members["schema"].map { SchemaFile(name: $0.place(), text: try $0.name("schema")) }
        guard let text else {
            guard compatibility == nil else { return }
            throw item.failure("the entry has no file, schema or compatibility")
        }
        guard subject != nil else { throw item.failure("the schema has no subject") }
        let type: SchemaType =
            try members["type"]?.word("type", SchemaType.init(argument:), spelled: \.rawValue)
            ?? text.type()
        let references: [SchemaReference] = try (members["references"]?.items("references") ?? [])
            .map(Self.reference)
        if references.isEmpty { try text.check(as: type) }
        schema = RegisteredSchema(type, text: text.text, references: references)
    }

    private static func reference(_ item: DocumentValue) throws -> SchemaReference {
        let members: [String: DocumentValue] = try item.members(
            of: "a reference", known: ["name", "subject", "version"])
        guard let name = members["name"], let subject = members["subject"],
            let version = members["version"]
        else { throw item.failure("a reference needs a name, a subject and a version") }
        return SchemaReference(
            name: try name.name("name"), subject: try subject.name("subject"),
            version: try version.count("version"))
    }
}
