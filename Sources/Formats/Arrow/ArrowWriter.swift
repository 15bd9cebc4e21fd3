import Bytes
import KafkaProtocol
package import Parquet

/// Writes rows in Arrow's streaming format: a schema, one record batch, and the end mark (decision 24).
///
/// Parquet has levels for each leaf, where Arrow has a bitmap for each field and offsets for each list. A field has a
/// *slot* for each entry of the list around it, or else for each row. One pass over the levels of its first leaf finds them.
package struct ArrowWriter: ~Copyable {
    private var takesAllRows: Bool = false
    private var body: [UInt8] = []
    /// The slots and the nulls of each field, and the position and the size of each buffer, depth first.
    private var nodes: [(Int, Int)] = []
    private var buffers: [(Int, Int)] = []
    /// For the present field, a byte for each slot's validity, its offsets, and its values.
    private var validity: ByteBuffer = ByteBuffer()
    private var offsets: ByteBuffer = ByteBuffer()
    private var values: ByteBuffer = ByteBuffer()

    /// Returns the stream with some columns of the chosen rows, which take less than 2 GiB.
    package static func stream(
        of columns: [PlacedField], in rows: borrowing RowGroup, where isChosen: [Bool]
    ) -> [UInt8] {
        var writer: ArrowWriter = ArrowWriter()
        writer.takesAllRows = !isChosen.contains(false)
        // Memory that is not written costs nothing, but each copy of a large block costs its page faults.
        writer.body.reserveCapacity(rows.byteCount * 3 / 2)
        for column in columns { writer.add(column, of: rows, isChosen) }
        var head: ByteBuffer = ByteBuffer()
        append(message: 1, [nil, .tables(columns.map(\.description))], bodyBytes: 0, to: &head)
        let batch: [FlatValue?] = [
            .number(isChosen.count { $0 }), .pairs(writer.nodes), .pairs(writer.buffers),
        ]
        append(message: 3, batch, bodyBytes: writer.body.count, to: &head)
        writer.body += [255, 255, 255, 255, 0, 0, 0, 0]
        writer.body.insert(contentsOf: head.bytes.array, at: 0)
        return writer.body
    }

    /// Appends a message of version 5, behind the continuation mark and its size.
    private static func append(
        message kind: Int, _ header: [FlatValue?], bodyBytes: Int, to bytes: inout ByteBuffer
    ) {
        bytes.append(Int64(-1))
        let start: Int = bytes.count
        FlatValue.table([.number(4), .number(kind), .table(header), .number(bodyBytes)]).append(
            asRootTo: &bytes)
        bytes.overwrite(at: start - 4, with: Int32(bytes.count - start).byteSwapped)
    }

    private mutating func add(
        _ column: PlacedField, of rows: borrowing RowGroup, _ isChosen: [Bool]
    ) {
        let children: [PlacedField] = column.children
        if children.isEmpty, takesAllRows, addUnchanged(column, of: rows) { return }
        var nullCount: Int = 0
        validity.removeAll()
        offsets.removeAll()
        values.removeAll()
        rows.withEntries(of: column.leaf) { levels, plain in
            nullCount =
                children.isEmpty
                ? collect(leaf: column, levels, plain, isChosen)
                : collect(nested: column, levels, isChosen)
        }
        nodes.append((validity.count, nullCount))
        if nullCount == 0 { validity.removeAll() }
        buffers.append(body.add(bitsOf: validity))
        switch column.field.type {
        case .struct, .variant: break
        case .list, .map: buffers.append(body.add(offsets))
        case .string, .binary: buffers += [body.add(offsets), body.add(values)]
        case .boolean: buffers.append(body.add(bitsOf: values))
        default: buffers.append(body.add(values))
        }
        for child in children { add(child, of: rows, isChosen) }
    }

    /// Numbers without nulls have the same bytes in both formats; it returns false for any other leaf.
    private mutating func addUnchanged(_ column: PlacedField, of rows: borrowing RowGroup) -> Bool {
        if case .decimal = column.field.type { return false }
        var isAdded: Bool = false
        rows.withEntries(of: column.leaf) { levels, plain in
            let count: Int = levels.byteCount / 2
            guard plain.width >= 4, plain.bytes.byteCount == count * plain.width else { return }
            nodes.append((count, 0))
            buffers.append((body.count, 0))
            buffers.append(body.add(plain.bytes))
            isAdded = true
        }
        return isAdded
    }

    /// Collects the slots of a struct, a list or a map, and returns how many are null.
    private mutating func collect(nested column: PlacedField, _ levels: RawSpan, _ isChosen: [Bool])
        -> Int
    {
        var row: Int = -1
        var nullCount: Int = 0
        var entryCount: Int32 = 0
        for index in 0..<levels.byteCount / 2 {
            let (repetition, definition) = levels.levels(ofEntry: index)
            if repetition == 0 { row += 1 }
            guard isChosen[row], definition >= column.entry.definition else { continue }
            if repetition <= column.entry.repetition {
                if definition < column.definition { nullCount += 1 }
                validity.append(definition < column.definition ? 0 : 1 as UInt8)
                offsets.append(entryCount.byteSwapped)
            }
            if repetition <= column.entry.repetition + 1, definition > column.definition {
                entryCount += 1
            }
        }
        offsets.append(entryCount.byteSwapped)
        return nullCount
    }

    /// Does the same for a leaf, with its values; a null takes the room of a value in Arrow, and none in Parquet.
    private mutating func collect(
        leaf column: PlacedField, _ levels: RawSpan, _ plain: PlainValues, _ isChosen: [Bool]
    ) -> Int {
        let isDecimal: Bool = if case .decimal = column.field.type { true } else { false }
        let bytes: RawSpan = plain.bytes
        let width: Int = plain.width
        var row: Int = -1
        var nullCount: Int = 0
        var end: Int = 0
        offsets.append(Int32(0))
        for index in 0..<levels.byteCount / 2 {
            let (repetition, definition) = levels.levels(ofEntry: index)
            let isNull: Bool = definition < column.definition
            let start: Int = end
            if !isNull { end = width > 0 ? start + width : plain.end(ofValueAt: start) }
            if repetition == 0 { row += 1 }
            guard isChosen[row], definition >= column.entry.definition else { continue }
            if isNull { nullCount += 1 }
            validity.append(isNull ? 0 : 1 as UInt8)
            switch width {
            case _ where isDecimal:
                let digits: Int128 = isNull ? 0 : plain.integer(at: start)
                values.append(Int64(truncatingIfNeeded: digits).byteSwapped)
                values.append(Int64(truncatingIfNeeded: digits >> 64).byteSwapped)
            case 8: values.append(isNull ? 0 : bytes.integer(at: start, as: Int64.self))
            case 4: values.append(isNull ? 0 : bytes.integer(at: start, as: Int32.self))
            case 1: values.append(isNull ? 0 : bytes.integer(at: start, as: UInt8.self))
            default:
                if !isNull { values.append(bytes.extracting(start + 4..<end)) }
                offsets.append(Int32(values.count).byteSwapped)
            }
        }
        return nullCount
    }
}

extension RawSpan {
    /// Reads the levels that `RowGroup.withEntries` shows.
    @inline(__always) package func levels(ofEntry index: Int) -> (repetition: Int, definition: Int)
    {
        let both: Int = Int(integer(at: 2 * index, as: UInt16.self))
        return (both >> 8, both & 0xff)
    }
}

extension [UInt8] {
    /// Appends a buffer of a batch, and returns its position and its size.
    fileprivate mutating func add(_ part: RawSpan) -> (Int, Int) {
        let start: Int = count
        unsafe part.withUnsafeBytes { unsafe append(contentsOf: $0) }
        while count % 8 != 0 { append(0) }
        return (start, part.byteCount)
    }

    fileprivate mutating func add(_ part: borrowing ByteBuffer) -> (Int, Int) { add(part.bytes) }

    /// The same with a bit for each byte, which is 0 or 1.
    fileprivate mutating func add(bitsOf flags: borrowing ByteBuffer) -> (Int, Int) {
        var bits: ByteBuffer = ByteBuffer()
        for first in stride(from: 0, to: flags.count, by: 64) {
            var word: UInt64 = 0
            for bit in 0..<Swift.min(64, flags.count - first) {
                word |= UInt64(flags.bytes.integer(at: first + bit, as: UInt8.self)) &<< UInt64(bit)
            }
            bits.append(word.byteSwapped)
        }
        return add(bits)
    }
}
