package import SchemaCore

/// A value as a tree, for Avro files that Strom itself reads and writes.
///
/// A union is the value of its branch, and an enum is its position.
package enum AvroValue: Sendable {
    case null
    case boolean(Bool)
    /// An int or a long.
    case long(Int64)
    /// A float or a double.
    case double(Double)
    /// A string in UTF-8, bytes or a fixed.
    case bytes([UInt8])
    case array([AvroValue])
    /// A record or a map.
    case record([(String, AvroValue)])

    /// A string.
    package static func string(_ text: String) -> AvroValue { .bytes(Array(text.utf8)) }

    /// The field of a record; null if there is none.
    package subscript(name: String) -> AvroValue {
        guard case .record(let members) = self else { return .null }
        for index in members.indices where members[index].0 == name { return members[index].1 }
        return .null
    }

    /// The number of an int or a long.
    package var long: Int64? { if case .long(let number) = self { number } else { nil } }

    /// The bytes of a string, of bytes or of a fixed.
    package var bytes: [UInt8]? { if case .bytes(let bytes) = self { bytes } else { nil } }

    /// The text of a string.
    package var string: String? { bytes.map { String(decoding: $0, as: UTF8.self) } }

    /// The items of an array; none for other values.
    package var items: [AvroValue] { if case .array(let items) = self { items } else { [] } }

    /// The fields of a record, or the entries of a map; none for other values.
    package var members: [(String, AvroValue)] {
        if case .record(let members) = self { members } else { [] }
    }
}

extension AvroSchema {
    /// Appends the binary form of a value, which must fit the schema.
    ///
    /// A field that a record lacks is null. A union takes the first branch that is null or not null, as the value is.
    package func append(_ value: AvroValue, to payload: inout [UInt8]) {
        append(value, as: root, to: &payload)
    }

    /// Reads the value that begins at `position`, and advances `position` past it.
    package func value(in payload: [UInt8], at position: inout Int) throws(DataError) -> AvroValue {
        let bytes = unsafe payload.span.bytes
        var reader = PayloadReader(bytes)
        reader.position = position
        // Items may take no bytes, so their count needs a limit of its own.
        var budget = 4 * payload.count + 1024
        let value = try read(root, from: &reader, depth: 0, &budget)
        position = reader.position
        return value
    }

    /// Types are passed by their index, because a copy of one costs more than most values do.
    private func append(_ value: AvroValue, as type: Int, to payload: inout [UInt8]) {
        switch (types[type].kind, value) {
        case (.null, .null): break
        case (.boolean, .boolean(let truth)): payload.append(truth ? 1 : 0)
        case (.int, .long(let number)), (.long, .long(let number)), (.enum, .long(let number)):
            payload.append(long: number)
        case (.float, .double(let number)):
            payload.append(littleEndian: UInt64(Float(number).bitPattern), count: 4)
        case (.double, .double(let number)):
            payload.append(littleEndian: number.bitPattern, count: 8)
        case (.bytes, .bytes(let bytes)), (.string, .bytes(let bytes)):
            payload.append(counted: bytes)
        case (.fixed, .bytes(let bytes)) where bytes.count == types[type].size: payload += bytes
        case (.record, .record):
            let fields: [AvroType.Field] = types[type].fields
            for index in fields.indices {
                append(value[fields[index].name], as: fields[index].type, to: &payload)
            }
        case (.array, .array(let items)):
            if !items.isEmpty { payload.append(long: items.count) }
            for item in items { append(item, as: types[type].parts[0], to: &payload) }
            payload.append(0)
        case (.map, .record(let entries)):
            if !entries.isEmpty { payload.append(long: entries.count) }
            for (key, item) in entries {
                payload.append(counted: Array(key.utf8))
                append(item, as: types[type].parts[0], to: &payload)
            }
            payload.append(0)
        case (.union, _):
            let isNull = if case .null = value { true } else { false }
            let branch = types[type].parts.firstIndex { (types[$0].kind == .null) == isNull } ?? 0
            payload.append(long: branch)
            append(value, as: types[type].parts[branch], to: &payload)
        default: preconditionFailure("a value does not fit its Avro schema")
        }
    }

    private func read(
        _ type: Int, from reader: inout PayloadReader, depth: Int, _ budget: inout Int
    ) throws(DataError) -> AvroValue {
        budget -= 1
        guard depth < 32, budget >= 0 else { throw DataError("a value has too many parts") }
        switch types[type].kind {
        case .null: return .null
        case .boolean: return .boolean(try reader.fixed(UInt8.self) != 0)
        case .int, .enum: return .long(try reader.int())
        case .long: return .long(try reader.long())
        case .float: return .double(Double(Float(bitPattern: try reader.fixed(UInt32.self))))
        case .double: return .double(Double(bitPattern: try reader.fixed(UInt64.self)))
        case .bytes, .string: return .bytes(Self.copy(try reader.counted()))
        case .fixed: return .bytes(Self.copy(try reader.take(types[type].size)))
        case .union:
            let branch = Int(try reader.int())
            guard types[type].parts.indices.contains(branch) else {
                throw DataError("a union has no branch \(branch)")
            }
            return try read(types[type].parts[branch], from: &reader, depth: depth + 1, &budget)
        case .record:
            var fields: [(String, AvroValue)] = []
            let own: [AvroType.Field] = types[type].fields
            fields.reserveCapacity(own.count)
            for index in own.indices {
                let value = try read(own[index].type, from: &reader, depth: depth + 1, &budget)
                fields.append((own[index].name, value))
            }
            return .record(fields)
        case .array, .map:
            var keys: [String] = []
            var items: [AvroValue] = []
            while case let count = try reader.block(), count > 0 {
                for _ in 0..<count {
                    if types[type].kind == .map {
                        let key = Self.copy(try reader.counted())
                        keys.append(String(decoding: key, as: UTF8.self))
                    }
                    items.append(
                        try read(types[type].parts[0], from: &reader, depth: depth + 1, &budget))
                }
            }
            return types[type].kind == .map ? .record(Array(zip(keys, items))) : .array(items)
        }
    }

    static func copy(_ bytes: RawSpan) -> [UInt8] {
        unsafe bytes.withUnsafeBytes { unsafe Array($0) }
    }
}
