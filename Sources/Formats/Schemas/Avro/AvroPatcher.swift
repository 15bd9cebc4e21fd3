package import Encoding
package import SchemaCore

/// Writes some fields of an Avro record from JSON, and copies the bytes of the others from an older payload.
///
/// Without an older payload, a field that the JSON lacks is null, or has its default if it cannot be null.
package struct AvroPatcher {
    /// Whether a member may name a field that the schema lacks, provided that it is null.
    package var ignoresUnknownNulls: Bool = true
    /// Whether a field that the JSON lacks has its default also if it can be null.
    package var prefersDefaults: Bool = false
    private let schema: AvroSchema
    private let unions: [UnionChoice?]

    package init(_ schema: AvroSchema) {
        self.schema = schema
        unions = schema.types.map { $0.kind == .union ? UnionChoice($0, in: schema.types) : nil }
    }

    /// Appends a value of a type; `old` is the payload of the same type whose other fields it keeps.
    package func write(
        _ value: JSON, as index: Int, over old: ArraySlice<UInt8>?, into payload: inout [UInt8]
    ) throws(DataError) {
        var type: AvroType { schema.types[index] }
        var branches: [Int] {
            type.parts.indices.filter { schema.types[type.parts[$0]].kind != .null }
        }
        switch (schema.types[index].kind, value) {
        case (.union, .object) where branches.count == 1,
            (.union, .array) where branches.count == 1:
            var number: [UInt8] = []
            number.append(long: branches[0])
            payload += number
            let inner: ArraySlice<UInt8>? =
                old?.starts(with: number) == true ? old?.dropFirst(number.count) : nil
            try write(value, as: type.parts[branches[0]], over: inner, into: &payload)
        case (.record, .object(let members)):
            try write(members, as: index, over: old, into: &payload)
        case (.array, .array(let items)):
            try write(items.map { (nil, $0) }, as: type.parts[0], into: &payload)
        case (.map, .object(let members)):
            try write(members.map { ($0, $1) }, as: type.parts[0], into: &payload)
        default:
            var encoder: AvroEncoder = AvroEncoder(
                types: schema.types, unions: unions, isStandard: false)
            swap(&encoder.payload, &payload)
            defer { swap(&encoder.payload, &payload) }
            try encoder.write(value, as: index, depth: 0)
        }
    }

    /// Returns the payloads of a record's fields.
    package func fields(of payload: ArraySlice<UInt8>, as record: Int) throws(DataError)
        -> [ArraySlice<UInt8>]
    {
        var reader: PayloadReader = PayloadReader(unsafe payload.span.bytes)
        var values: [ArraySlice<UInt8>] = []
        for field in schema.types[record].fields {
            let start: Int = payload.startIndex + reader.position
            try schema.skip(field.type, in: &reader)
            values.append(payload[start..<payload.startIndex + reader.position])
        }
        guard reader.remaining == 0 else { throw DataError("it has bytes behind its last field") }
        return values
    }

    /// Appends null if the type has it, and otherwise its zero: false, 0, the first symbol, or an empty text, array or map.
    package func writeNeutral(_ index: Int, into payload: inout [UInt8], depth: Int = 0)
        throws(DataError)
    {
        guard depth < SchemaLimits.depth else { throw .tooDeep }
        if let null = schema.null(of: index) { return payload += null }
        let type: AvroType = schema.types[index]
        let zeroCounts: [AvroType.Kind: Int] = [
            .record: 0, .float: 4, .double: 8, .fixed: type.size,
        ]
        let count: Int = zeroCounts[type.kind] ?? 1
        guard payload.count + count <= SchemaLimits.decodedSize else {
            throw DataError("it is too large")
        }
        payload += repeatElement(0, count: count)
        for part in type.kind == .union ? Array(type.parts.prefix(1)) : type.fields.map(\.type) {
            try writeNeutral(part, into: &payload, depth: depth + 1)
        }
    }

    private func write(
        _ entries: [(key: String?, value: JSON)], as index: Int, into payload: inout [UInt8]
    )
        throws(DataError)
    {
        if !entries.isEmpty { payload.append(long: entries.count) }
        for (position, (key, value)) in entries.enumerated() {
            if let key { payload.append(counted: Array(key.utf8)) }
            do { try write(value, as: index, over: nil, into: &payload) } catch {
                throw error.inside(item: position)
            }
        }
        payload.append(0)
    }

    private func write(
        _ members: [(String, JSON)], as record: Int, over old: ArraySlice<UInt8>?,
        into payload: inout [UInt8]
    ) throws(DataError) {
        let type: AvroType = schema.types[record]
        let kept: [ArraySlice<UInt8>]? = try old.map { old throws(DataError) in
            try fields(of: old, as: record)
        }
        var given: [JSON?] = type.fields.map { _ in nil }
        for (place, (name, value)) in members.enumerated() {
            if place < given.count, type.fields[place].name == name {
                given[place] = value
            } else if let position = type.positions[name]
                ?? type.fields.firstIndex(where: { $0.aliases.contains(name) })
            {
                given[position] = value
            } else if case .null = value, ignoresUnknownNulls {
                continue
            } else {
                throw DataError("the schema has no such field").inside(field: name)
            }
        }
        for (position, field) in type.fields.enumerated() {
            do throws(DataError) {
                if let value = given[position] {
                    try write(value, as: field.type, over: kept?[position], into: &payload)
                } else if let bytes = kept?[position]
                    ?? ((prefersDefaults ? nil : schema.null(of: field.type))
                    ?? schema.absent(field, of: record))?[...]
                {
                    payload += bytes
                } else {
                    throw DataError("it cannot be null")
                }
            } catch {
                throw error.inside(field: field.name)
            }
        }
    }
}
