import Avro
import Encoding
import KafkaProtocol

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
    /// Whether no two payloads have one identity, unless one of them has a padded varint.
    package let isExact: Bool
    /// Whether the schema changes nothing about a printed key: its fields are flat, have their first names, and imply null.
    private let printsPlainly: Bool
    private var writer: JSONWriter = JSONWriter()

    package init(_ schema: any Schema, message: [Int], lineage: Lineage?) throws(SchemaError) {
        let versions = lineage.map { Array($0.versions[...$0.own]) } ?? [schema]
        let mapped = MappedSchema(schema, version: .first)
        route = Route(schema, frame: .init(.id(0), message: message), bytes: [])
        isExact = (schema as? AvroSchema).map { Self.isExact($0.root, in: $0.types) } ?? false
        guard mapped.format != .json else {
            printsPlainly = true
            typeName = try versions[0].recordName(message: []) ?? ""
            shape = nil
            return
        }
        let type = try mapped.root(message: message)
        let root = try mapped.field(type, .reading)
        let earlier = try Relatives(
            of: type, in: mapped, Lineage(versions: versions, own: versions.count - 1))
        typeName = root.kind == .record ? (earlier.oldest?.field ?? root).label : ""
        let shape: Shape = try Self.shape(of: root, in: mapped, earlier)
        self.shape = shape
        printsPlainly =
            mapped.format == .avro
            && root.parts.allSatisfy { part in
                let own: Shape? = shape.fields[part.name]
                return part.parts.isEmpty && own?.firstName == part.name && own?.implied == "null"
            }
    }

    private static func isExact(_ index: Int, in types: [AvroType], isInner: Bool = false) -> Bool {
        let type: AvroType = types[index]
        guard type.logical == nil else { return false }
        switch type.kind {
        case .null, .boolean, .int, .long, .string, .enum: return true
        case .union:
            return type.parts.count { types[$0].kind != .null } <= 1
                && type.parts.allSatisfy { isExact($0, in: types, isInner: true) }
        case .record:
            return !isInner && type.fields.allSatisfy { isExact($0.type, in: types, isInner: true) }
        default: return false
        }
    }

    /// Whether a payload may have a varint with more bytes than its number needs; such a one ends with a zero.
    package static func mayBePadded(_ payload: RawSpan) -> Bool {
        for index in stride(from: 1, to: payload.byteCount, by: 1)
        where payload[at: index] == 0 && payload[at: index - 1] >= 0x80 {
            return true
        }
        return false
    }

    /// Whether equal keys of this schema have equal bytes, which only Avro without lists and maps ensures.
    package var hasOneEncoding: Bool {
        func isFlat(_ shape: Shape) -> Bool {
            shape.items.isEmpty && shape.fields.values.allSatisfy(isFlat)
        }
        return route.schema is AvroSchema && shape.map(isFlat) == true
    }

    /// Appends the identity of a key's payload; an ordinary one allocates nothing.
    package func append(_ payload: RawSpan, to identity: inout [UInt8]) throws(DataError) {
        guard shape != nil else { return try append(text: payload, to: &identity) }
        writer.removeAll()
        writer.room = SchemaLimits.decodedSize
        try route.print(payload, into: &writer)
        try append(printedBy: writer, to: &identity)
    }

    private func append(printedBy writer: borrowing JSONWriter, to identity: inout [UInt8])
        throws(DataError)
    {
        try append(text: writer.bytes, to: &identity)
    }

    private func append(text: RawSpan, to identity: inout [UInt8]) throws(DataError) {
        if printsPlainly, Self.append(plain: text, to: &identity) { return }
        guard let json = Self.json(text) else { throw DataError("the key is not JSON") }
        identity += Self.canonical(json, shape).text.utf8
    }

    /// Returns the identity of a key without a frame; nil unless it is a JSON object.
    ///
    /// Connect's JSON stands for its payload, and for its characters if that is a string.
    package static func bytes(ofJSON key: RawSpan) -> [UInt8]? {
        var identity: [UInt8] = []
        return append(json: key, to: &identity) ? identity : nil
    }

    /// Appends what ``bytes(ofJSON:)`` gives, and returns whether there is any.
    static func append(json key: RawSpan, to identity: inout [UInt8]) -> Bool {
        var scanner = JSONScanner(key)
        guard scanner.peek() == "{" else { return false }
        let payload = ConnectSchema.split(key, expecting: nil)?.payload ?? 0..<key.byteCount
        let text: RawSpan = key.extracting(payload)
        if !text.has("\"", at: 0), append(plain: text, to: &identity) { return true }
        guard let json = json(text) else { return false }
        identity += (json.string ?? canonical(json, nil).text).utf8
        return true
    }

    /// Does what `canonical` does without a tree, for a plain value or an object with a few of them; false for other texts.
    private static func append(plain text: RawSpan, to identity: inout [UInt8]) -> Bool {
        if text.endOfPlainValue(at: 0) == text.byteCount {
            identity.append(copying: text)
            return true
        }
        var members: InlineArray<8, (name: Range<Int>, value: Range<Int>)> = InlineArray(
            repeating: (0..<0, 0..<0))
        var count: Int = 0
        var scanner: JSONScanner = JSONScanner(text)
        guard text.has("{", at: 0), scanner.enter("{") else { return false }
        repeat {
            let (name, value): (Range<Int>, Range<Int>) = (scanner.name(), scanner.value())
            guard scanner.failure == nil, count < members.count,
                text.endOfPlainValue(at: name.lowerBound - 1) == name.upperBound + 1,
                text.endOfPlainValue(at: value.lowerBound) == value.upperBound
            else { return false }
            var index: Int = count
            while index > 0, !text.sorts(members[index - 1].name, before: name) {
                guard text.sorts(name, before: members[index - 1].name) else { return false }
                members[index] = members[index - 1]
                index -= 1
            }
            members[index] = (name, value)
            count += 1
        } while scanner.hasMore(before: "}")
        guard scanner.finish() else { return false }
        identity.append(UInt8(ascii: "{"))
        for index in 0..<count {
            let (name, value): (Range<Int>, Range<Int>) = members[index]
            if index > 0 { identity.append(UInt8(ascii: ",")) }
            identity.append(copying: text.extracting(name.lowerBound - 1..<name.upperBound + 1))
            identity.append(UInt8(ascii: ":"))
            identity.append(copying: text.extracting(value))
        }
        identity.append(UInt8(ascii: "}"))
        return true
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

extension RawSpan {
    /// Finds the end of a value that JSON spells in one way: a natural number, or a string of printable ASCII without an escape.
    func endOfPlainValue(at start: Int) -> Int? {
        guard has("\"", at: start) else {
            let end: Int = endOfDigits(from: start)
            return end == start + 1 || end > start && !has("0", at: start) ? end : nil
        }
        var end: Int = start + 1
        while 0x20..<0x7f ~= self[at: end], !has("\"", at: end), !has("\\", at: end) { end += 1 }
        return has("\"", at: end) ? end + 1 : nil
    }

    fileprivate func sorts(_ first: Range<Int>, before second: Range<Int>) -> Bool {
        unsafe withUnsafeBytes { unsafe $0[first].lexicographicallyPrecedes($0[second]) }
    }
}
