import Bytes
import Encoding
import Fields
import SchemaCore
import SchemaFormats

/// A schema that keys of an upsert table have had; see ``PrimaryKeyResolver``.
struct KeySchema: Equatable, Sendable {
    /// Producers choose the schemas, and the table's metadata stores them, so their number and their names are bounded.
    static let maxCount: Int = 256
    private static let maxNameBytes: Int = 1_000

    /// The first name of its record or message; empty if it has none.
    let name: String
    /// The schema's identification, in which a digest replaces the text of an inline schema.
    let use: SchemaUse

    /// Nil for the schema of a value.
    init?(_ use: SchemaUse, _ schema: any Schema, _ lineage: Lineage?) {
        guard use.part == .key,
            let name = try? KeyIdentity(schema, message: use.message, lineage: lineage).typeName,
            name.utf8.count <= Self.maxNameBytes
        else { return nil }
        self.name = name
        self.use = SchemaUse(
            .key, use.identifier, message: use.message, inline: use.inline.map(Self.digest))
    }

    /// Reads what `json` gives.
    init?(_ json: JSON) {
        guard let name = json["name"]?.string, let use = json["use"].flatMap({ SchemaUse($0) })
        else { return nil }
        self.name = name
        self.use = use
    }

    var json: JSON { .object([("name", .string(name)), ("use", use.json)]) }

    static func digest(of text: String) -> String {
        let bytes = Array(text.utf8)
        return String(unsafe CRC32C.checksum(bytes.span.bytes), radix: 16)
    }
}
