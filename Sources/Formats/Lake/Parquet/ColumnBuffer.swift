public import Bytes

/// The entries of one leaf in a row group.
@usableFromInline struct ColumnBuffer: ~Copyable {
    /// Two bytes for each entry: its repetition level and its definition level.
    @usableFromInline var levels: ByteBuffer = ByteBuffer()
    /// The values that are not null, in the encoding PLAIN, except that a boolean takes a byte.
    @usableFromInline var values: ByteBuffer = ByteBuffer()
    /// How many rows have begun.
    @usableFromInline var rowCount: Int = 0
    /// Where the last of them begins.
    @usableFromInline var rowStart: (levels: Int, values: Int) = (0, 0)
    /// See ``ColumnType/width``.
    @usableFromInline let width: Int
    /// The definition level of a value.
    @usableFromInline let definition: Int

    init(width: Int, definition: Int) {
        self.width = width
        self.definition = definition
    }

    /// Adds an entry.
    ///
    /// Its value, if it has one, must follow.
    @inlinable @inline(__always) mutating func appendLevels(repetition: Int, definition: Int) {
        if repetition == 0 {
            rowCount &+= 1
            rowStart = (levels.count, values.count)
        }
        levels.append(UInt16(truncatingIfNeeded: repetition &<< 8 | definition))
    }

    @inlinable @inline(__always) mutating func append<Bits: FixedWidthInteger & BitwiseCopyable>(
        bits: Bits, repetition: Int
    ) {
        precondition(width == MemoryLayout<Bits>.size, "a value of another type")
        appendLevels(repetition: repetition, definition: definition)
        values.append(bits.byteSwapped)
    }

    @inlinable @inline(__always) mutating func append(bytes: RawSpan, repetition: Int) {
        precondition(width == 0, "a value of another type")
        appendLevels(repetition: repetition, definition: definition)
        values.append(UInt32(bytes.byteCount).byteSwapped)
        values.append(bytes)
    }

    mutating func append(decimal: Int128, repetition: Int) {
        switch width {
        case 4: append(bits: Int32(decimal), repetition: repetition)
        case 8: append(bits: Int64(decimal), repetition: repetition)
        default:
            precondition(width > 8, "a value of another type")
            appendLevels(repetition: repetition, definition: definition)
            for index in (0..<width).reversed() {
                values.append(UInt8(truncatingIfNeeded: decimal &>> Int128(8 * index)))
            }
        }
    }

    /// Appends all entries of a leaf of `float`, or of a narrower decimal.
    mutating func append(widening source: borrowing ColumnBuffer, isFloat: Bool) {
        let plain = PlainValues(source.values.bytes, width: source.width)
        var entries = ByteReader(source.levels.bytes)
        var start: Int = 0
        while entries.remaining > 0 {
            let repetition = Int(entries.read(UInt8.self))
            let level = Int(entries.read(UInt8.self))
            guard level == definition else {
                appendLevels(repetition: repetition, definition: level)
                continue
            }
            if isFloat {
                append(bits: plain.floating(at: start).bitPattern, repetition: repetition)
            } else {
                append(decimal: plain.integer(at: start), repetition: repetition)
            }
            start += source.width
        }
    }

    /// Takes back the last row that has begun.
    mutating func removeLastRow() {
        levels.truncate(to: rowStart.levels)
        values.truncate(to: rowStart.values)
        rowCount -= 1
    }

    mutating func removeAll() {
        levels.removeAll()
        values.removeAll()
        rowCount = 0
    }
}
