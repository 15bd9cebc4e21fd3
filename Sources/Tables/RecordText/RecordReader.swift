package import Configuration
package import Encoding
package import SchemaClient
import SchemaCore
import SchemaFormats
import UserInput

/// Reads records in the JSON of the HTTP API.
///
/// It accepts the output of ``RecordWriter`` and of `strom consume --json`, also with fields left out. If a record
/// carries its original bytes and its JSON was not edited, those bytes are produced unchanged.
package final class RecordReader {
    private let formats: TopicFormats
    /// The format of keys that name neither an encoding nor a schema.
    private let keyFormat: KeyFormat?
    private let findCatalog: () throws -> SchemaCatalog
    private var foundCatalog: SchemaCatalog?
    /// The cached encoders, keyed by the part's name and the JSON text of its schema field.
    private var encoders: [String: PartEncoder] = [:]

    /// The fields that say more about a key or a value.
    private static let notes: [String] = ["Encoding", "Schema", "Original", "Size", "Error"]
        .flatMap { ["key" + $0, "value" + $0] }

    /// Creates a reader; `catalog` is evaluated only when a record has a schema.
    package init(
        of formats: TopicFormats, keyFormat: KeyFormat?,
        _ catalog: @escaping @autoclosure () throws -> SchemaCatalog
    ) {
        self.formats = formats
        self.keyFormat = keyFormat
        findCatalog = catalog
    }

    /// Whether the JSON has a field that only the API's records have.
    package static func isOfApi(_ json: JSON) -> Bool {
        json["valueEncoding"] != nil
            || json["keyEncoding"]?.string.flatMap(PartEncoding.init).map { $0 != .text } == true
    }

    /// Whether the API has marked the record as one of an aborted or open transaction.
    package static func isUncommitted(_ json: JSON) -> Bool {
        ["aborted", "pending"].contains(json["transaction"]?.string ?? "")
    }

    private func catalog() throws -> SchemaCatalog {
        let catalog: SchemaCatalog = try foundCatalog ?? findCatalog()
        foundCatalog = catalog
        return catalog
    }

    /// The bytes of a record.
    ///
    /// - Throws: `InputError` or `Failure`, which name the field, or `RegistryError`.
    package func record(_ json: JSON) throws -> ProducedRecord {
        guard let members = json.members else { throw InputError("it is no JSON object") }
        for flag in ["masked", "truncated"] where json[flag] != nil {
            throw InputError("the field \(flag) says that this is not the whole record")
        }
        let rest = members.filter { !Self.notes.contains($0.0) }
            .map { RecordPart(rawValue: $0.0) == nil ? $0 : ($0.0, JSON.null) }
        var record = try ProducedRecord(edited: .object(rest))
        if let name = record.unknownField { throw InputError("a record has no field \(name)") }
        try json.refuseRepeatedFields()
        for header in json["headers"]?.items ?? [] {
            try header.refuseFields(but: ["name", "value", "value64"])
        }
        guard record.timestamp ?? 0 >= -1 else {
            throw InputError("the field timestamp is negative")
        }
        for part in RecordPart.allCases {
            guard let bytes = try bytes(of: part, in: json, &record.headers) else { continue }
            guard record[part] == nil else {
                throw InputError("the fields \(part.rawValue) and \(part.rawValue)64 are both set")
            }
            record[part] = bytes
        }
        return record
    }

    private func bytes(
        of part: RecordPart, in json: JSON, _ headers: inout [(name: String, value: [UInt8]?)]
    ) throws -> [UInt8]? {
        let name = part.rawValue
        if part == .key {
            let usual = json[part.schemaField]?.members == nil ? keyFormat : nil
            let format = json["keyEncoding"]?.string.map(KeyFormat.init) ?? usual
            if let format { return try json.key(in: format) }
        }
        let plain =
            part == .key ? KeyFormat.allCases.map(\.rawValue).joined(separator: ", ") : "text"
        let named = try json.field(name + "Encoding", "\(plain), json, base64 or schema") {
            $0.string.flatMap(PartEncoding.init)
        }
        let schema = try json.field(part.schemaField, "an object", \.members).map(JSON.object)
        let original = try json.field(name + "Original", "base64", \.base64)
        guard let content = json[name] else { return nil }
        if case .null = content, named != .schema { return nil }
        switch named ?? (schema != nil ? .schema : content.string != nil ? .text : .json) {
        case .text: return try json.field(name, "text", \.string).map { Array($0.utf8) }
        case .base64: return try json.field(name, "base64", \.base64)
        case .json:
            if let original, Self.means(original, content) { return original }
            return Array(content.text(escaping: .minimal).utf8)
        case .schema:
            let printed = schema.flatMap { SchemaFrame($0) }
            let header = headers.last { $0.name == part.header }?.value
            if let original, let printed,
                decodes(original, header, of: part, to: content, by: printed)
            {
                return original
            }
            return try encoder(of: part, schema ?? .object([]), isPrinted: printed != nil)
                .encode(content, printed: printed, headers: &headers)
        }
    }

    private static func means(_ text: [UInt8], _ content: JSON) -> Bool {
        (try? JSON.read(text, numbers: .exact))?.text.utf8.elementsEqual(content.text.utf8) ?? false
    }

    private func decodes(
        _ original: [UInt8], _ header: [UInt8]?, of part: RecordPart, to content: JSON,
        by frame: SchemaFrame
    ) -> Bool {
        guard (try? SchemaFrame.identifier(of: original, header: header)) == frame.identifier,
            let schema = try? catalog().schema(
                frame.identifier, near: part.subject(of: formats.topic)),
            let read = try? SchemaFrame.read(header ?? original, frame.identifier, schema.type),
            read.frame == frame
        else { return false }
        let payload = Array(original.dropFirst(header == nil ? read.count : 0))
        guard schema.type != .json else { return Self.means(payload, content) }
        var writer = JSONWriter()
        writer.room = 2 * content.text.utf8.count + 256
        do {
            try schema.decode(unsafe payload.span.bytes, message: frame.message, into: &writer)
        } catch { return false }
        return Self.means(Array(writer.text.utf8), content)
    }

    private func encoder(of part: RecordPart, _ schema: JSON, isPrinted: Bool) throws -> PartEncoder
    {
        let key = part.rawValue + schema.text
        if let known = encoders[key] { return known }
        var choice = SchemaChoice()
        do throws(InputError) {
            if !isPrinted {
                try schema.refuseFields(but: ["id", "subject", "version", "message"])
                choice.subject = try schema.field("subject", "text", \.string)
                choice.version = try schema.field("version", "a number", \.int32).map {
                    .number(Int($0))
                }
                choice.id = try schema.field("id", "a number", \.int32)
                choice.message = try schema.field("message", "a name", \.string)
            }
        } catch {
            throw InputError("in \(part.schemaField), \(error)")
        }
        let encoder = PartEncoder(part, of: formats, choice, usesHeader: false, try catalog())
        encoders[key] = encoder
        return encoder
    }
}
