import Encoding

/// Avro's binary forms, for both encoders.
extension [UInt8] {
    /// Appends a number in zigzag form, seven bits to a byte.
    package mutating func append(long number: some BinaryInteger) {
        let number = Int64(number)
        var rest = UInt64(bitPattern: (number &<< 1) ^ (number >> 63))
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(rest))
    }

    /// Appends the length, and then the bytes.
    package mutating func append(counted bytes: [UInt8]) {
        append(long: bytes.count)
        self += bytes
    }

    /// Appends the lowest `count` bytes, the lowest first.
    package mutating func append(littleEndian bits: UInt64, count: Int) {
        for index in 0..<count { append(UInt8(truncatingIfNeeded: bits >> (8 * index))) }
    }

    /// Appends the bytes of a `bytes` or a `fixed`; false if they have the wrong size.
    mutating func append(_ bytes: [UInt8], as type: AvroType) -> Bool {
        guard type.kind == .bytes || bytes.count == type.size else { return false }
        if type.kind == .bytes { append(counted: bytes) } else { self += bytes }
        return true
    }

    /// Appends a value of a type that looks the same in a default and in a record; false if it does not fit.
    mutating func append(plain value: JSON, as type: AvroType) -> Bool {
        switch (type.kind, value) {
        case (.null, .null): break
        case (.boolean, .bool(let truth)): append(truth ? 1 : 0)
        case (.int, .int(let number)) where Int32(exactly: number) != nil,
            (.long, .int(let number)):
            append(long: number)
        case (.string, .string(let text)): append(counted: Array(text.utf8))
        case (.enum, .string(let symbol)):
            guard let position = type.positions[symbol] else { return false }
            append(long: position)
        case (.float, _), (.double, _): return append(real: value, isFloat: type.kind == .float)
        default: return false
        }
        return true
    }

    private mutating func append(real value: JSON, isFloat: Bool) -> Bool {
        let text: String
        switch value {
        case .int, .double, .decimal: text = value.text
        case .string(let word) where ["NaN", "Infinity", "-Infinity"].contains(word): text = word
        default: return false
        }
        // A float is rounded once, from the digits. A number that is too large does not become infinite.
        if isFloat, let number = Float(text), number.isFinite || value.string != nil {
            append(littleEndian: UInt64(number.bitPattern), count: 4)
        } else if !isFloat, let number = Double(text), number.isFinite || value.string != nil {
            append(littleEndian: number.bitPattern, count: 8)
        } else {
            return false
        }
        return true
    }
}
