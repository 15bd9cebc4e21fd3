internal import Bytes
internal import KafkaProtocol

/// Encodes the buffer of a leaf as a Parquet column chunk.
///
/// The whole chunk is in memory, so the writer chooses its encoding once: a `ValueDictionary` if that
/// saves space, and otherwise PLAIN. It then cuts the entries into pages at row boundaries, and
/// compresses each page.
struct ChunkWriter: ~Copyable {
    /// The pages of the last chunk.
    private(set) var pages: ThriftWriter = ThriftWriter()
    private var body: ByteWriter = ByteWriter()
    private var compressed: ByteBuffer = ByteBuffer()

    /// A page ends with the row that brings its part of the buffers to this size.
    private static let pageByteCount: Int = 1 << 20

    /// The part of a column's buffers that goes into one page.
    private struct Slice {
        var entries: Range<Int> = 0..<0
        /// The indices of the slice's non-null values, and the range of their bytes.
        var values: Range<Int> = 0..<0
        var bytes: Range<Int> = 0..<0
    }

    /// Replaces ``pages`` by those of a column, which will lie at `offset` in the file.
    mutating func write(_ column: borrowing ColumnBuffer, of leaf: Leaf, at offset: Int)
        -> WrittenChunk
    {
        pages.output.buffer.removeAll()
        let values = PlainValues(column.values.bytes, width: column.width)
        let slices = Self.slices(of: column)
        let present = slices.last?.values.upperBound ?? 0
        var chunk = WrittenChunk(statistics: ColumnStatistics(leaf: leaf), offset: offset)
        chunk.statistics.valueCount = column.levels.count / 2
        chunk.statistics.nullCount = chunk.statistics.valueCount - present
        chunk.textByteCount = column.width == 0 ? column.values.count - 4 * present : nil

        let dictionary = leaf.type == .boolean ? nil : ValueDictionary(values, count: present)
        for entry in dictionary?.entries ?? [] { body.write(values.bytes.extracting(entry)) }
        // The distinct values have the same minimum and maximum, but not the same count of NaN.
        if dictionary == nil || leaf.type == .float || leaf.type == .double {
            values.measure(into: &chunk.statistics)
        } else {
            PlainValues(body.buffer.bytes, width: column.width).measure(into: &chunk.statistics)
        }
        if let dictionary {
            let page = Page(kind: .dictionary, encoding: .plain, count: dictionary.entries.count)
            chunk.expandedByteCount += end(page)
            chunk.dictionaryByteCount = pages.output.count
        }
        for slice in slices {
            let levels = column.levels.bytes.extracting(
                2 * slice.entries.lowerBound..<2 * slice.entries.upperBound)
            writeLevels(levels, at: 0, upTo: leaf.repetition)
            writeLevels(levels, at: 1, upTo: leaf.definition)
            writeValues(values, in: slice, dictionary: dictionary)
            chunk.expandedByteCount += end(
                Page(kind: .data, encoding: chunk.encoding, count: slice.entries.count))
        }
        chunk.pageCount = slices.count
        chunk.statistics.byteCount = pages.output.count
        return chunk
    }

    private static func slices(of column: borrowing ColumnBuffer) -> [Slice] {
        let values = PlainValues(column.values.bytes, width: column.width)
        let count = column.levels.count / 2
        let definition = column.definition
        let levels = column.levels.bytes
        let size = column.values.count
        // A column that fits into one page needs no scan if the number of values follows from its size.
        if 2 * count + size <= pageByteCount, column.width > 0 || size == 0 {
            return [
                Slice(entries: 0..<count, values: 0..<size / max(column.width, 1), bytes: 0..<size)
            ]
        }
        var slices: [Slice] = []
        var entry = 0
        var value = 0
        var byte = 0
        while entry < count {
            let firstEntry = entry
            let firstValue = value
            let firstByte = byte
            let limit = 2 * entry + byte + pageByteCount
            while entry < count {
                let level = Int(levels.integer(at: 2 &* entry, as: UInt16.self))
                if level < 256, 2 &* entry &+ byte >= limit { break }
                if level & 255 == definition {
                    value &+= 1
                    byte = values.end(ofValueAt: byte)
                }
                entry &+= 1
            }
            slices.append(
                Slice(
                    entries: firstEntry..<entry, values: firstValue..<value,
                    bytes: firstByte..<byte))
        }
        return slices
    }

    /// Writes the repetition levels (`first` is 0) or the definition levels (1), unless they can only be 0.
    private mutating func writeLevels(_ levels: RawSpan, at first: Int, upTo largest: Int) {
        guard largest > 0 else { return }
        let bits = RunLengths.bitCount(upTo: largest)
        let count = levels.byteCount / 2
        let start = body.count
        body.write(0 as UInt32)
        if count >= 8, PlainValues(levels, width: 2).isConstant {
            let level: UInt8 = levels.integer(at: first)
            RunLengths.write(UInt16(level), times: count, bits: bits, to: &body)
        } else {
            let numbers = Self.widen(levels, from: first, by: 2)
            RunLengths.write(numbers.span, bits: bits, to: &body)
        }
        body.overwrite(at: start, with: UInt32(body.count - start - 4).byteSwapped)
    }

    private mutating func writeValues(
        _ values: PlainValues, in slice: Slice, dictionary: ValueDictionary?
    ) {
        if let dictionary {
            let indices = dictionary.indices
            body.write(UInt8(dictionary.bitCount))
            RunLengths.write(
                indices.span.extracting(slice.values), bits: dictionary.bitCount, to: &body)
        } else if values.width == 1 {
            let numbers = Self.widen(values.bytes.extracting(slice.bytes), from: 0, by: 1)
            RunLengths.pack(numbers.span, bits: 1, to: &body)
        } else {
            body.write(values.bytes.extracting(slice.bytes))
        }
    }

    private static func widen(_ bytes: RawSpan, from first: Int, by step: Int) -> [UInt16] {
        var numbers = [UInt16](repeating: 0, count: bytes.byteCount / step)
        var span = numbers.mutableSpan
        for index in 0..<span.count {
            span[index] = UInt16(bytes.integer(at: first &+ index &* step, as: UInt8.self))
        }
        return numbers
    }

    private mutating func end(_ page: Page) -> Int {
        Self.end(page, body: &body, through: &compressed, to: &pages)
    }

    /// Writes a page and clears its body; it is static because a span of one property would borrow all of `self`.
    private static func end(
        _ page: Page, body: inout ByteWriter, through compressed: inout ByteBuffer,
        to pages: inout ThriftWriter
    ) -> Int {
        let size = page.write(body.buffer.bytes, through: &compressed, to: &pages)
        body.buffer.removeAll()
        return size
    }
}
