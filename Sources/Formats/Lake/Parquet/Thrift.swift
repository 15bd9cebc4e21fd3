internal import Bytes

/// The types of Thrift's compact protocol that Parquet uses.
enum ThriftType: UInt8 {
    case yes = 1
    case no = 2
    case int8 = 3
    case int16 = 4
    case int32 = 5
    case int64 = 6
    case bytes = 8
    case list = 9
    case `struct` = 12
}

/// Writes Thrift's compact protocol.
///
/// The fields of a struct must come in the order of their numbers.
struct ThriftWriter: ~Copyable {
    var output: ByteWriter = ByteWriter()
    private var lastField: Int = 0

    mutating func write(_ field: Int, _ value: Bool) {
        begin(field, value ? .yes : .no)
    }

    mutating func write(_ field: Int, int8 value: Int8) {
        begin(field, .int8)
        output.write(value)
    }

    mutating func write(_ field: Int, int32 value: Int) {
        begin(field, .int32)
        output.writeVarint(Int32(value))
    }

    mutating func write(_ field: Int, int64 value: Int) {
        begin(field, .int64)
        output.writeVarlong(Int64(value))
    }

    mutating func write(_ field: Int, _ bytes: [UInt8]) {
        begin(field, .bytes)
        writeElement(bytes)
    }

    mutating func write(_ field: Int, struct fields: (inout ThriftWriter) -> Void = { _ in }) {
        begin(field, .struct)
        writeStruct(fields)
    }

    /// Begins a list, whose elements must follow.
    mutating func write(_ field: Int, listOf type: ThriftType, count: Int) {
        begin(field, .list)
        output.write(UInt8(min(count, 15)) << 4 | type.rawValue)
        if count >= 15 { output.writeUnsignedVarint(UInt32(count)) }
    }

    mutating func writeElement(_ bytes: [UInt8]) {
        output.writeUnsignedVarint(UInt32(bytes.count))
        output.write(bytes)
    }

    /// Writes a struct that stands alone or in a list.
    mutating func writeStruct(_ fields: (inout ThriftWriter) -> Void) {
        let outer = lastField
        lastField = 0
        fields(&self)
        output.write(0 as UInt8)
        lastField = outer
    }

    private mutating func begin(_ field: Int, _ type: ThriftType) {
        let step = field - lastField
        output.write(UInt8(step <= 15 ? step : 0) << 4 | type.rawValue)
        if step > 15 { output.writeVarint(Int32(field)) }
        lastField = field
    }
}

/// The integers and booleans among the first 15 fields of a Thrift struct.
struct ThriftIntegers {
    fileprivate var values: InlineArray<16, Int?> = InlineArray(repeating: nil)

    subscript(field: Int) -> Int? { values[field] }
}

extension ByteReader {
    /// Reads a Thrift struct.
    ///
    /// `inner` is called with the field's number for each struct in a field or in a field's list. It reads the
    /// struct, or returns false to have it skipped.
    mutating func readThrift(
        depth: Int = 0, inner: (inout ByteReader, Int) -> Bool = { _, _ in false }
    ) -> ThriftIntegers {
        var integers = ThriftIntegers()
        var field = 0
        if depth > 8 { fail() }
        while case let header = read(UInt8.self), header != 0 {
            field = header < 16 ? Int(readVarint()) : field + Int(header >> 4)
            var type = ThriftType(rawValue: header & 15)
            var count = 1
            if type == .list {
                let list = read(UInt8.self)
                type = ThriftType(rawValue: list & 15)
                count = list < 0xF0 ? Int(list >> 4) : Int(readUnsignedVarint())
                if count > remaining { fail() }
            }
            while count > 0, !failed {
                count -= 1
                switch type {
                case .yes, .no:
                    if header & 15 == ThriftType.list.rawValue { skip(1) }
                    if integers.values.indices.contains(field) {
                        integers.values[field] = type == .yes ? 1 : 0
                    }
                case .int8: skip(1)
                case .int16, .int32, .int64:
                    let value = Int(readVarlong())
                    if integers.values.indices.contains(field) { integers.values[field] = value }
                case .bytes: skip(Int(readUnsignedVarint()))
                case .struct: if !inner(&self, field) { _ = readThrift(depth: depth + 1) }
                case .list, nil: fail()
                }
            }
        }
        return integers
    }
}
