package import Encoding
package import SchemaClient
import SchemaCore
package import SchemaFormats
import Syscalls

/// Encodes the keys or the values of a topic.
package final class PartEncoder {
    package let part: RecordPart
    /// Nil if only the lines that name a schema are encoded.
    package let choice: SchemaChoice?
    private let subject: String
    private let usesHeader: Bool
    /// Whether the topic's readers expect no schema id before the payload.
    private let isPlain: Bool
    private let catalog: SchemaCatalog
    /// The schema that the options select; it is fetched once, so it stays the same when versions are added.
    private var chosen: CompiledSchema?

    package init(
        _ part: RecordPart, of formats: TopicFormats, _ choice: SchemaChoice?, usesHeader: Bool,
        _ catalog: SchemaCatalog
    ) {
        self.part = part
        self.choice = choice
        subject = choice?.subject ?? part.subject(of: formats.topic)
        isPlain = formats.plainParts.contains(part)
        self.usesHeader = usesHeader
        self.catalog = catalog
    }

    /// Fetches the selected schema, so that a wrong option is reported before any input is read.
    package func prepare() throws {
        guard choice != nil else { return }
        _ = try frame(of: chosenSchema(), printed: nil, inHeader: usesHeader)
    }

    /// Encodes a JSON value by its schema, and returns the bytes.
    ///
    /// `printed` is the schema that the input line names; it is used unless the options name one. An existing schema
    /// header is replaced or removed, because consumers would decode by it.
    package func encode(
        _ value: JSON, isStandard: Bool = false, printed: SchemaFrame?,
        headers: inout [(name: String, value: [UInt8]?)]
    ) throws -> [UInt8] {
        let own = choice?.namesSchema == true ? nil : printed?.identifier
        let schema = try own.map { try catalog.schema($0, near: subject) } ?? chosenSchema()
        var inHeader = usesHeader
        if case .guid? = own { inHeader = true }
        let frame = try frame(of: schema, printed: printed, inHeader: inHeader)
        var bytes = inHeader || isPlain ? [] : frame.bytes
        do throws(DataError) {
            try schema.encode(value, isStandard: isStandard, message: frame.message, into: &bytes)
        } catch {
            throw Failure(
                "the \(part.rawValue) does not fit the schema with \(frame.identifier): \(error)")
        }
        let place = headers.firstIndex { $0.name == part.header } ?? headers.count
        headers.removeAll { $0.name == part.header }
        if inHeader { headers.insert((part.header, frame.bytes), at: place) }
        return bytes
    }

    /// The schema of the options.
    package func chosenSchema() throws(RegistryError) -> CompiledSchema {
        if let chosen { return chosen }
        let schema =
            if let id = choice?.id {
                try catalog.schema(.id(id), near: subject)
            } else {
                try catalog.schema(of: subject, version: choice?.version?.number)
            }
        chosen = schema
        return schema
    }

    private func frame(
        of schema: CompiledSchema, printed: SchemaFrame?, inHeader: Bool
    ) throws(Failure) -> SchemaFrame {
        let id = schema.registered.id.map(SchemaIdentifier.id)
        guard let identifier = inHeader ? schema.registered.guid : id else {
            throw Failure("the registry does not tell the schema's \(inHeader ? "GUID" : "id")")
        }
        if let rule = schema.registered.encryptingRule {
            throw Failure(
                "the schema with \(identifier) has the rule \(rule), which encrypts data; Strom would write it unencrypted",
                advice:
                    "Write such records with a serializer that runs the rule, or copy them without decoding."
            )
        }
        if let name = choice?.message {
            guard let position = schema.position(ofMessage: name) else {
                throw Failure(
                    "the schema with \(identifier) has no Protobuf message \(name)",
                    advice: "`strom schema get` shows it.")
            }
            return SchemaFrame(identifier, message: position)
        }
        guard schema.type == .protobuf else { return SchemaFrame(identifier) }
        let position = printed?.message ?? []
        return SchemaFrame(identifier, message: position.isEmpty ? [0] : position)
    }
}
