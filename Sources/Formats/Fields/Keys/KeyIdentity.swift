import Avro
import KafkaProtocol
import Encoding

package import SchemaCore
import SchemaFormats

/// Turns the keys of one schema into bytes that are equal for the same key under every version of its subject.
///
/// An *identity* is compact JSON with sorted members. A field has its first name, and is left out if it has the value
/// that keys from before that field have. Only earlier versions decide this, so a new version changes no identity.
/// Indexes store identities, and clients send them, so their form must stay as it is.
package final class KeyIdentity {
    /// What the schema says about a value of the printed key.
    private struct Shape {
        var firstName: String?
        /// The identity of the value with which a member is left out.
        var implied: String?
        var fields: [String: Shape] = [:]
        /// The shape of all items or values, if it is a list or a map.
        var items: [Shape] = []
        /// Protobuf prints a number of 64 bits in quotes, and a narrower one without.
        var isNumber: Bool = false
    }

    /// The first name of the key's record or message, or its first title; it tells the types of a topic's keys apart.
    package let typeName: String
    private let route: Route
    /// Nil if the payloads are JSON.
    private let shape: Shape?
    private var writer: JSONWriter = JSONWriter()

    package init(_ schema: any Schema, message: [Int], lineage: Lineage?) throws(SchemaError) {
        let versions = lineage.map { Array($0.versions[...$0.own]) } ?? [schema]
        let mapped = MappedSchema(schema, version: .first)
        route = Route(schema, frame: .init(.id(0), message: message), bytes: [])
        guard mapped.format != .json else {
            typeName = try versions[0].recordName(message: []) ?? ""
            shape = nil
            return
        }
        let type = try mapped.root(message: message)
        let root = try mapped.field(type, .reading)
        let earlier = try Relatives(
            of: type, in: mapped, Lineage(versions: versions, own: versions.count - 1))
        typeName = root.kind == .record ? (earlier.oldest?.field ?? root).label : ""
        shape = try Self.shape(of: root, in: mapped, earlier)
    }

    /// Whether equal keys of this schema have equal bytes, which only Avro without lists and maps ensures.
    package var hasOneSpelling: Bool {
        func isFlat(_ shape: Shape) -> Bool {
            shape.items.isEmpty && shape.fields.values.allSatisfy(isFlat)
        }
        return route.schema is AvroSchema && shape.map(isFlat) == true
    }

    /// Returns the identity of a key's payload.
    package func bytes(of payload: RawSpan) throws(DataError) -> [UInt8] {
        if shape != nil {
            writer.removeAll()
            writer.room = SchemaLimits.decodedSize
            try route.print(payload, into: &writer)
        }
        guard let json = shape == nil ? Self.json(payload) : Self.json(printedBy: writer) else {
            throw DataError("the key is not JSON")
        }
        return Array(Self.canonical(json, shape).text.utf8)
    }

    /// Returns the identity of a key without a frame; nil unless it is a JSON object.
    ///
    /// Connect's JSON stands for its payload, and for its characters if that is a string.
    package static func bytes(ofJSON key: RawSpan) -> [UInt8]? {
        var scanner = JSONScanner(key)
        guard scanner.peek() == "{" else { return nil }
        let payload = ConnectSchema.split(key, expecting: nil)?.payload ?? 0..<key.byteCount
        return json(key.extracting(payload)).map {
            Array(($0.string ?? canonical($0, nil).text).utf8)
        }
    }

    private static func json(_ text: RawSpan) -> JSON? {
        text.isUTF8 ? try? JSON.read(text.array, numbers: .exact) : nil
    }

    private static func json(printedBy writer: borrowing JSONWriter) -> JSON? { json(writer.bytes) }

    /// Without a shape, a member that is null counts as absent.
    private static func canonical(_ json: JSON, _ shape: Shape?) -> JSON {
        let item = shape.map { $0.items.first ?? Shape() }
        switch json {
        case .string(let digits) where shape?.isNumber == true: return .decimal(digits)
        case .array(let items): return .array(items.map { canonical($0, item) })
        case .object(let members):
            let kept: [(String, JSON)] = members.compactMap { name, value in
                let field = shape?.fields[name] ?? item
                let value = canonical(value, field)
                if case .null = value, shape == nil { return nil }
                if let implied = field?.implied, implied.utf8.elementsEqual(value.text.utf8) {
                    return nil
                }
                return (field?.firstName ?? name, value)
            }
            return .object(kept.sorted { $0.0.utf8.lexicographicallyPrecedes($1.0.utf8) })
        default: return json
        }
    }

    private static func shape(of field: SourceField, in schema: MappedSchema, _ earlier: Relatives)
        throws(SchemaError) -> Shape
    {
        var own = Shape()
        own.isNumber = schema.format == .protobuf && (field.kind == .long || field.kind == .decimal)
        guard field.kind.isNested, field.kind != .union else { return own }
        var entered = field
        for (part, earlier) in zip(field.parts, try earlier.enter(&entered)) {
            var inner = try shape(of: part, in: schema, earlier)
            guard field.kind == .record else {
                own.items = [inner]
                continue
            }
            let first = earlier.oldest ?? (part, schema, field.step.type)
            inner.firstName = first.field.name
            if let avro = first.schema.schema as? AvroSchema, let record = first.record {
                inner.implied =
                    canonical(initial(first.field.name, of: record, in: avro), inner).text
            }
            own.fields[part.name] = inner
        }
        return own
    }

    /// The default of an Avro field, as it is printed.
    private static func initial(_ name: String, of record: Int, in schema: AvroSchema) -> JSON {
        guard let (type, payload) = schema.encodedDefault(name, of: record) else { return .null }
        var writer = JSONWriter()
        _ = try? unsafe AvroFragments(schema).decode(
            type, atFrontOf: payload.span.bytes, limit: SchemaLimits.decodedSize, into: &writer)
        return json(printedBy: writer) ?? .null
    }
}
