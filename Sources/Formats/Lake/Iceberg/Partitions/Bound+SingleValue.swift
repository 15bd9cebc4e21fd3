import Encoding
package import Parquet

/// Iceberg's binary form of a single value (Appendix D of its specification).
extension Bound {
    /// Reads the value of a column of this type; nil if the bytes have an invalid length, or are NaN.
    package init?(singleValue bytes: [UInt8], as type: ColumnType) {
        if type == .string || type == .binary {
            self = .bytes(bytes)
            return
        }
        guard 1...16 ~= bytes.count else { return nil }
        let ordered: [UInt8] = type.isDecimal ? bytes : bytes.reversed()
        let number = ordered.reduce(ordered[0] < 0x80 ? 0 : -1 as Int128) { $0 << 8 | Int128($1) }
        guard type == .float || type == .double else {
            self = .integer(number)
            return
        }
        let value: Double =
            bytes.count == 4
            ? Double(Float(bitPattern: UInt32(truncatingIfNeeded: number)))
            : Double(bitPattern: UInt64(truncatingIfNeeded: number))
        guard !value.isNaN else { return nil }
        self = .floating(value)
    }

    func singleValue(as type: ColumnType) -> [UInt8] {
        guard type.isDecimal, case .integer(let number) = self else { return bytes(as: type) }
        return number.bigEndianBytes()
    }
}

extension ColumnType {
    var isDecimal: Bool { if case .decimal = self { true } else { false } }
}
