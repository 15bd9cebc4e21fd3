import Encoding
import SchemaClient
import SchemaFormats

/// A schema definition, stored as the bytes of the response to a lookup by id.
///
/// That response thus needs no formatting. Other uses parse the bytes again; see `definition`.
final class StoredSchema: Sendable {
    let guid: UInt128
    /// A JSON object of the GUID and the definition's members.
    let body: [UInt8]
    let references: [SchemaReference]
    /// The `properties` of the schema's metadata.
    let properties: JSON?
    /// Whether another registry may have written the record, so that its text may not be canonical.
    ///
    /// Strom writes `md5` into each record, except for an import whose text may be in another spelling.
    /// Confluent writes it only into those with metadata.
    let isForeign: Bool
    /// Whether the same schema may have another canonical text than this one's text.
    let isIrregular: Bool
    private let hasDigest: Bool

    /// `digest` is the `md5` of its record, which is its GUID.
    init(_ definition: Definition, digest: UInt128?) {
        guid = digest ?? definition.guid
        hasDigest = digest != nil
        isForeign = digest == nil || definition.metadata != nil
        isIrregular = isForeign || definition.mayHaveOtherTexts
        let name: JSON = .string(SchemaIdentifier.guid(guid).text)
        body = Array(JSON.object([("guid", name)] + definition.members).text.utf8)
        references = definition.references
        properties = definition.metadata?["properties"]
    }

    /// Reads the value of a record.
    convenience init(record value: JSON) throws(RegistryResponse) {
        let digest = value["md5"]?.string.flatMap { Base64.bytes($0) } ?? []
        self.init(
            try Definition(value),
            digest: digest.count == 16 ? digest.reduce(UInt128(0)) { $0 << 8 | UInt128($1) } : nil)
    }

    /// The definition, which is parsed from `body` on each access.
    var definition: Definition {
        guard let json = JSON(reading: body), let definition = try? Definition(json) else {
            preconditionFailure("the body was made of a definition")
        }
        return definition
    }

    /// Its members in the value of a record.
    var recordMembers: [(String, JSON)] {
        let digest = (0..<16).map { UInt8(truncatingIfNeeded: guid >> (120 - 8 * $0)) }
        let members = definition.members.filter {
            $0.0 != "schemaType" || $0.1.string != SchemaType.avro.rawValue
        }
        return hasDigest ? [("md5", .string(Base64.text(digest)))] + members : members
    }

    /// The bytes that it holds, roughly.
    var memory: Int {
        128 + body.count + 256 * references.count + 128 * (properties?.members?.count ?? 0)
    }

    /// The body with further members before and after its own.
    func body(after head: [(String, JSON)], before tail: [(String, JSON)] = []) -> [UInt8] {
        var bytes = body
        if !tail.isEmpty {
            bytes[bytes.count - 1] = UInt8(ascii: ",")
            bytes += JSON.object(tail).text.utf8.dropFirst()
        }
        guard !head.isEmpty else { return bytes }
        bytes[0] = UInt8(ascii: ",")
        return Array(JSON.object(head).text.utf8.dropLast()) + bytes
    }
}
