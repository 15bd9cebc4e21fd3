/// What is known of one leaf of a file without reading it.
package struct ColumnStatistics: Hashable, Sendable {
    package let leaf: Leaf
    /// How many entries it has.
    ///
    /// Nulls and empty lists count.
    package var valueCount: Int = 0
    /// How many of them have no value.
    package var nullCount: Int = 0
    package var nanCount: Int = 0
    /// Its size in the file.
    package var byteCount: Int = 0
    /// The minimum and the maximum, ignoring NaN.
    ///
    /// Long byte strings are truncated to `keptByteCount`.
    var extremes: ClosedRange<Bound>?

    /// The bytes that are kept of a minimum or a maximum: 64 for the bound, and one to detect truncation.
    static let keptByteCount: Int = 65

    init(leaf: Leaf) {
        self.leaf = leaf
    }

    /// Returns a lower bound of the values.
    ///
    /// It is nil if there are only nulls and NaN, and for a Variant.
    ///
    /// Bytes are truncated to `limit`, at most 64, and text stays valid UTF-8. A floating-point zero becomes -0.0.
    package func lowerBound(limit: Int = 64) -> Bound? {
        switch extremes?.lowerBound {
        case .bytes(let bytes)? where bytes.count > limit: .bytes(prefix(of: bytes, limit: limit))
        case .floating(0)?: .floating(-0.0)
        case let bound: bound
        }
    }

    /// Returns an upper bound of the values.
    ///
    /// It is nil if there is no lower bound, or if no byte string within `limit` is great enough.
    ///
    /// After truncation the last byte, or the last scalar of a text, is incremented. A floating-point zero becomes
    /// +0.0.
    package func upperBound(limit: Int = 64) -> Bound? {
        switch extremes?.upperBound {
        case .bytes(let bytes)? where bytes.count > limit:
            let prefix = prefix(of: bytes, limit: limit)
            let raised =
                leaf.type == .string ? Self.raise(text: prefix) : Self.raise(bytes: prefix)
            return raised.map(Bound.bytes)
        case .floating(0)?: return .floating(0.0)
        case let bound: return bound
        }
    }

    mutating func add(_ other: ColumnStatistics) {
        valueCount += other.valueCount
        nullCount += other.nullCount
        nanCount += other.nanCount
        byteCount += other.byteCount
        guard let theirs = other.extremes else { return }
        let ours = extremes ?? theirs
        extremes = min(ours.lowerBound, theirs.lowerBound)...max(ours.upperBound, theirs.upperBound)
    }

    private func prefix(of bytes: [UInt8], limit: Int) -> [UInt8] {
        var end = min(limit, Self.keptByteCount - 1)
        while leaf.type == .string, end > 0, UTF8.isContinuation(bytes[end]) { end -= 1 }
        return Array(bytes[..<end])
    }

    private static func raise(bytes: [UInt8]) -> [UInt8]? {
        bytes.lastIndex { $0 < .max }.map { Array(bytes[..<$0]) + [bytes[$0] + 1] }
    }

    /// Raises the last scalar whose successor takes no more bytes.
    private static func raise(text: [UInt8]) -> [UInt8]? {
        guard var scalars = String(validating: text, as: UTF8.self)?.unicodeScalars else {
            return nil
        }
        if let last = text.last, last < 0x7f { return raise(bytes: text) }
        while let last = scalars.popLast() {
            guard let next = Unicode.Scalar(last.value + 1), UTF8.width(next) == UTF8.width(last)
            else { continue }
            scalars.append(next)
            return Array(String(scalars).utf8)
        }
        return nil
    }
}

/// A single value of a leaf, such as its minimum or maximum.
package enum Bound: Hashable, Comparable, Sendable {
    /// A boolean as 0 or 1, an integer, a date, a timestamp, or the digits of a decimal.
    case integer(Int128)
    /// A `float` or a `double`, never NaN.
    case floating(Double)
    /// Text or `binary`, ordered as unsigned bytes.
    case bytes([UInt8])

    package static func < (left: Bound, right: Bound) -> Bool {
        switch (left, right) {
        case (.integer(let left), .integer(let right)): left < right
        case (.floating(let left), .floating(let right)): left < right
        case (.bytes(let left), .bytes(let right)): left.lexicographicallyPrecedes(right)
        default: preconditionFailure("bounds of two types")
        }
    }

    /// The value as a leaf of this type stores it, without a length.
    ///
    /// Iceberg's bounds have the same form, except for decimals.
    package func bytes(as type: ColumnType) -> [UInt8] {
        let bits: Int128
        switch self {
        case .bytes(let bytes): return bytes
        case .integer(let value): bits = value
        case .floating(let value):
            bits = type == .float ? Int128(Float(value).bitPattern) : Int128(value.bitPattern)
        }
        let bytes = (0..<type.width).map { UInt8(truncatingIfNeeded: bits >> (8 * $0)) }
        return type.physical == .fixedByteArray ? bytes.reversed() : bytes
    }
}

/// A file that was written.
package struct FileSummary: Hashable, Sendable {
    package var byteCount: Int
    package var rowCount: Int
    /// Where each row group begins: Iceberg's `split_offsets`.
    package var rowGroupOffsets: [Int]
    /// One for each leaf.
    package var columns: [ColumnStatistics]
}
