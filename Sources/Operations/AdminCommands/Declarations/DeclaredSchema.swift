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
    /// The number by which the file's references name the schema, whichever number a registry gives it.
    var version: Int?
    /// Whether the schema must pass its subject's compatibility level.
    var isChecked: Bool = true
    var compatibility: String?
    /// The file that has the schema's text.
    var file: FilePath?
    var source: DocumentValue?

    var json: JSON {
        let references: [JSON] = (schema?.references ?? []).map {
            .object([
                ("name", .string($0.name)), ("subject", .string($0.subject)),
                ("version", JSON($0.version)),
            ])
        }
        let members: [(String, JSON?)] = [
            ("subject", subject.map(JSON.string)), ("version", version.map { JSON($0) }),
            ("compatibility", compatibility.map(JSON.string)),
            ("type", schema.map { .string($0.type) }), ("schema", schema.map { .string($0.text) }),
            ("checked", isChecked ? nil : .bool(false)),
            ("references", references.isEmpty ? nil : .array(references)),
        ]
        return .object(members.compactMap { name, value in value.map { (name, $0) } })
    }
}

extension DeclaredSchema {
    /// Reads an entry of `schemas`; a file's path begins at `folder`.
    init(_ item: DocumentValue, in folder: String) throws {
        let members: [String: DocumentValue] = try item.members(
            of: "a schema",
            known: [
                "subject", "version", "file", "schema", "type", "references", "checked",
                "compatibility",
            ])
        self.init(subject: try members["subject"]?.name("subject"), source: item)
        compatibility = try members["compatibility"]?.word("compatibility") {
            (level: CompatibilityLevel) in level.rawValue
        }.rawValue
        version = try members["version"]?.count("version")
        if let value = members["checked"] {
            guard let flag = Bool(try value.text("checked")) else {
                throw value.failure("checked must be true or false")
            }
            isChecked = flag
        }
        file = try members["file"]?.path("file", in: folder)
        guard file == nil || members["schema"] == nil else {
            throw item.failure("a schema cannot have both file and schema")
        }
        let text: SchemaFile? =
            try file.map(SchemaFile.init)
            ?? members["schema"].map { SchemaFile(name: $0.place(), text: try $0.name("schema")) }
        guard let text else {
            guard version == nil else { throw item.failure("version needs a file or a schema") }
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
