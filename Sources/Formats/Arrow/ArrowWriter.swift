import Bytes
import Encoding
import KafkaProtocol
package import Parquet

/// Writes rows in Arrow's streaming format: a schema, one record batch, and the end mark (decision 24).
///
/// Parquet has levels for each leaf, where Arrow has a bitmap for each field and offsets for each list. A field has a
/// *slot* for each entry of the list around it, or else for each row. One pass over the levels of its first leaf finds them.
package struct ArrowWriter: ~Copyable {
    /// Makes a text of the two binary parts of the field with an id.
    package typealias PairText = (_ id: Int, [UInt8], [UInt8]) throws -> [UInt8]

    package let columns: [LeveledField]
    private let texts: Set<Int>
    /// The message that describes the columns.
    private let schema: [UInt8]
    private var takesAllRows: Bool = false
    /// The last stream, whose memory the next one takes unless its reader still has it.
    private var body: [UInt8] = []
    /// The slots and the nulls of each field, and the position and the size of each buffer, depth first.
    private var nodes: [(Int, Int)] = []
    private var buffers: [(Int, Int)] = []
    /// For the present field, a byte for each slot's validity, its offsets, and its values.
    private var validity: ByteBuffer = ByteBuffer()
    private var offsets: ByteBuffer = ByteBuffer()
    private var values: ByteBuffer = ByteBuffer()

    /// Prepares the streams of some columns; the Variants with the ids in `texts`, at any depth, become strings.
    package init(_ columns: [LeveledField], texts: Set<Int> = []) {
        var head: ByteBuffer = ByteBuffer()
        Self.append(
            message: 1, [nil, .tables(columns.map { $0.description(texts: texts) })], bodyBytes: 0,
            to: &head)
        self.columns = columns
        self.texts = texts
        schema = head.bytes.array
    }

    /// The memory that it keeps between two streams.
    package var memoryByteCount: Int {
        schema.count + body.capacity + validity.capacity + offsets.capacity + values.capacity
    }

    /// Returns the stream of the chosen rows, which take less than 2 GiB; `text` makes the strings of Variants.
    package mutating func stream(
        of rows: borrowing RowGroup, where isChosen: [Bool], text: PairText? = nil
    ) rethrows -> [UInt8] {
        let rowCount: Int = isChosen.count { $0 }
        takesAllRows = rowCount == isChosen.count
        nodes.removeAll(keepingCapacity: true)
        buffers.removeAll(keepingCapacity: true)
        body.removeAll(keepingCapacity: true)
        // Memory that is not written costs nothing, but each copy of a large block costs its page faults.
        body.reserveCapacity(rows.byteCount * 3 / 2 + 2 * schema.count)
        for column in columns { try add(column, of: rows, isChosen, text) }
        var head: ByteBuffer = ByteBuffer(capacity: 2 * schema.count)
        unsafe head.append(schema.span.bytes)
        let batch: [FlatValue?] = [.number(rowCount), .pairs(nodes), .pairs(buffers)]
        Self.append(message: 3, batch, bodyBytes: body.count, to: &head)
        body += [255, 255, 255, 255, 0, 0, 0, 0]
        body.insert(contentsOf: head.bytes.array, at: 0)
        return body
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
        _ column: LeveledField, of rows: borrowing RowGroup, _ isChosen: [Bool], _ text: PairText?
    ) rethrows {
        let children: [LeveledField] = column.children
        let isText: Bool = children.count == 2 && texts.contains(column.field.id)
        let parts: [[[UInt8]]] = isText ? children.map { slots(of: $0, in: rows, isChosen) } : []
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
        if isText {
            offsets.removeAll()
            offsets.append(Int32(0))
            for slot in 0..<validity.count {
                if validity.bytes.integer(at: slot, as: UInt8.self) != 0 {
                    values.append(
                        contentsOf: try text?(column.field.id, parts[0][slot], parts[1][slot]) ?? []
                    )
                }
                offsets.append(Int32(values.count).byteSwapped)
            }
        }
        nodes.append((validity.count, nullCount))
        if nullCount == 0 { validity.removeAll() }
        buffers.append(body.add(bitsOf: validity))
        switch isText ? .string : column.field.type {
        case .struct, .variant: break
        case .list, .map: buffers.append(body.add(offsets))
        case .string, .binary: buffers += [body.add(offsets), body.add(values)]
        case .boolean: buffers.append(body.add(bitsOf: values))
        default: buffers.append(body.add(values))
        }
        for child in children where !isText { try add(child, of: rows, isChosen, text) }
    }

    /// Returns the bytes in each slot of a binary leaf, of which a null has none.
    private func slots(of column: LeveledField, in rows: borrowing RowGroup, _ isChosen: [Bool])
        -> [[UInt8]]
    {
        var slots: [[UInt8]] = []
        rows.withEntries(of: column.leaf) { levels, plain in
            var (row, end): (Int, Int) = (-1, 0)
            for index in 0..<levels.byteCount / 2 {
                let (repetition, definition) = levels.levels(ofEntry: index)
                let start: Int = end
                if definition >= column.definition { end = plain.end(ofValueAt: start) }
                if repetition == 0 { row += 1 }
                guard isChosen[row], definition >= column.entry.definition else { continue }
                slots.append(end == start ? [] : plain.bytes.extracting(start + 4..<end).array)
            }
        }
        return slots
    }

    /// Numbers without nulls have the same bytes in both formats; it returns false for any other leaf.
    private mutating func addUnchanged(_ column: LeveledField, of rows: borrowing RowGroup) -> Bool
    {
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
    private mutating func collect(
        nested column: LeveledField, _ levels: RawSpan, _ isChosen: [Bool]
    )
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
        leaf column: LeveledField, _ levels: RawSpan, _ plain: PlainValues, _ isChosen: [Bool]
    ) -> Int {
        let isDecimal: Bool = if case .decimal = column.field.type { true } else { false }
        if plain.width == 0, takesAllRows, column.entry.definition == 0 {
            return collect(texts: plain.bytes, levels, definition: column.definition)
        }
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

    /// Does the same for all rows of a text outside lists, which is the commonest leaf that needs any work.
    private mutating func collect(texts: RawSpan, _ levels: RawSpan, definition: Int) -> Int {
        let count: Int = levels.byteCount / 2
        var nullCount: Int = 0
        validity.append(upTo: count) { flags in
            for row in 0..<count {
                let isNull: Bool = levels.levels(ofEntry: row).definition < definition
                flags.storeBytes(of: isNull ? 0 : 1, toByteOffset: row, as: UInt8.self)
                nullCount &+= isNull ? 1 : 0
            }
            return count
        }
        Self.split(texts, validity, into: &offsets, &values)
        return nullCount
    }

    /// Parquet has a length before each text, and Arrow has their offsets apart.
    private static func split(
        _ texts: RawSpan, _ validity: borrowing ByteBuffer, into offsets: inout ByteBuffer,
        _ values: inout ByteBuffer
    ) {
        let flags: RawSpan = validity.bytes
        offsets.append(Int32(0))
        offsets.append(upTo: 4 * flags.byteCount) { ends in
            values.append(upTo: texts.byteCount) { room in
                var start: Int = 0
                var end: Int = 0
                for row in 0..<flags.byteCount {
                    if flags.integer(at: row, as: UInt8.self) != 0 {
                        let size: Int = Int(texts.integer(at: start, as: UInt32.self).byteSwapped)
                        room.copy(size, from: texts, at: start &+ 4, to: end)
                        start &+= 4 &+ size
                        end &+= size
                    }
                    ends.storeBytes(
                        of: Int32(end).littleEndian, toByteOffset: 4 &* row, as: Int32.self)
                }
                return end
            }
            return 4 * flags.byteCount
        }
    }
}

extension MutableRawSpan {
    /// Copies bytes to the same or an earlier position, and may overwrite up to 16 bytes behind them.
    @inline(always) @_lifetime(self: copy self) fileprivate mutating func copy(
        _ count: Int, from source: RawSpan, at start: Int, to position: Int
    ) {
        precondition(position <= start && start &+ count <= Swift.min(source.byteCount, byteCount))
        let isShort: Bool = count <= 16 && start &+ 16 <= Swift.min(source.byteCount, byteCount)
        unsafe withUnsafeMutableBytes { room in
            unsafe source.withUnsafeBytes { source in
                guard let to = room.baseAddress, let from = source.baseAddress else { return }
                // A copy of a constant size needs no call.
                guard isShort else {
                    return unsafe (to + position).copyMemory(from: from + start, byteCount: count)
                }
                unsafe (to + position).copyMemory(from: from + start, byteCount: 16)
            }
        }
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
        append(contentsOf: repeatElement(0, count: -count & 7))
        return (start, part.byteCount)
    }

    fileprivate mutating func add(_ part: borrowing ByteBuffer) -> (Int, Int) { add(part.bytes) }

    /// Appends a buffer with a bit for each byte, which is 0 or 1, and returns its position and its size.
    fileprivate mutating func add(bitsOf flags: borrowing ByteBuffer) -> (Int, Int) {
        let bytes: RawSpan = flags.bytes
        let start: Int = count
        for first in stride(from: 0, to: flags.count, by: 8) {
            // The product gathers the lowest bit of each byte in the highest byte.
            let bits: UInt64 = (bytes.word(at: first) &* 0x0102_0408_1020_4080) >> 56
            append(UInt8(truncatingIfNeeded: bits))
        }
        append(contentsOf: repeatElement(0, count: -count & 7))
        return (start, count - start)
    }
}
