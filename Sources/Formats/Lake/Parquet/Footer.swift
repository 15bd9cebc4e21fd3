internal import Bytes
internal import KafkaProtocol

/// What a reader needs of `FileMetaData` in parquet.thrift.
struct Footer {
    /// How a leaf is stored.
    struct Column: Equatable {
        let physical: PhysicalType
        let width: Int
        let definition: Int
        let repetition: Int
    }

    /// Where a column chunk lies, and what it holds.
    struct Chunk {
        let range: Range<Int>
        /// How many entries it has, with nulls.
        let count: Int
        /// The size of its values in a ``ColumnBuffer``; only an estimate if another writer has made it.
        let valueByteCount: Int
        let codec: Codec
        let isForeign: Bool

        var bufferByteCount: Int { 2 * count + valueByteCount }
    }

    private(set) var columns: [Column] = []
    /// The first leaf in each field, by the field's id.
    private(set) var firstLeaves: [Int: Int] = [:]
    private(set) var rowGroups: [(rowCount: Int, chunks: [Chunk])] = []

    /// The levels of the groups that the next element of the schema lies in, and how many children each still has.
    private var openGroups: [(definition: Int, repetition: Int, childCount: Int)] = []
    /// Where the column chunks of the file end.
    private let dataEnd: Int
    let isForeign: Bool

    /// The maximum count or size in a row group; a larger one is treated as damage.
    static let maxCount: Int = 1 << 30
    /// The most that one read takes of another writer's row group, which may have any size.
    static let maxForeignBytes: Int = 128 << 20
    private static let codecs: [Int: Codec] = [
        0: .none, 1: .snappy, 2: .gzip, WrittenChunk.codec: .zstd,
    ]

    init(_ bytes: RawSpan, at offset: Int, isForeign: Bool) throws(ParquetError) {
        self.isForeign = isForeign
        dataEnd = offset
        var reader = ByteReader(bytes, budget: 64 * bytes.byteCount)
        _ = reader.readThrift { reader, field in
            switch field {
            case 2: readElement(from: &reader)
            case 4: readRowGroup(from: &reader)
            default: return false
            }
            return true
        }
        guard !reader.failed, !columns.isEmpty,
            rowGroups.allSatisfy({ $0.chunks.count == columns.count })
        else { throw .damaged("its footer cannot be read") }
    }

    private mutating func readElement(from reader: inout ByteReader) {
        let element = reader.readThrift()
        let repetition = SchemaElement.Repetition(rawValue: element[3] ?? 0)
        var levels = (definition: 0, repetition: 0)
        if let parent = openGroups.popLast() {
            levels.definition = parent.definition + (repetition == .required ? 0 : 1)
            levels.repetition = parent.repetition + (repetition == .repeated ? 1 : 0)
            if parent.childCount > 1 {
                openGroups.append((parent.definition, parent.repetition, parent.childCount - 1))
            }
        }
        guard reader.charge(128), levels.definition <= UInt8.max else { return reader.fail() }
        if let id = element[9] { firstLeaves[id] = columns.count }
        if let childCount = element[5] {
            return openGroups.append((levels.definition, levels.repetition, childCount))
        }
        guard let physical = element[1].flatMap(PhysicalType.init),
            let width = physical.width ?? element[2],
            physical != .fixedByteArray || (9...16).contains(width)
        else { return reader.fail() }
        columns.append(
            Column(
                physical: physical, width: width, definition: levels.definition,
                repetition: levels.repetition))
    }

    private mutating func readRowGroup(from reader: inout ByteReader) {
        var chunks: [Chunk] = []
        let group = reader.readThrift { reader, field in
            guard field == 1 else { return false }
            _ = reader.readThrift { reader, field in
                guard field == 3, chunks.count < columns.count else { return false }
                guard let chunk = readChunk(of: columns[chunks.count], from: &reader) else {
                    reader.fail()
                    return true
                }
                chunks.append(chunk)
                return true
            }
            return true
        }
        // A row has an entry in each chunk.
        guard let rowCount = group[3], rowCount > 0, chunks.allSatisfy({ $0.count >= rowCount }),
            isForeign || chunks.reduce(0, { $0 + $1.bufferByteCount }) <= Self.maxCount
        else { return reader.fail() }
        rowGroups.append((rowCount, chunks))
    }

    private func readChunk(of column: Column, from reader: inout ByteReader) -> Chunk? {
        var nullCount = 0
        var statedByteCount: Int?
        let chunk = reader.readThrift { reader, field in
            switch field {
            case 12: nullCount = reader.readThrift()[3] ?? 0
            case 16: statedByteCount = reader.readThrift()[1]
            default: return false
            }
            return true
        }
        let textByteCount: Int =
            statedByteCount ?? (isForeign && column.width == 0 ? chunk[6] ?? 0 : 0)
        guard let codec = Self.codecs[chunk[4] ?? -1], let count = chunk[5], let size = chunk[7],
            let start = chunk[11] ?? chunk[9], (0...dataEnd).contains(start),
            (0...min(dataEnd - start, Self.maxCount)).contains(size),
            (0...Self.maxCount).contains(count), (0...count).contains(nullCount),
            (0...Self.maxCount).contains(textByteCount)
        else { return nil }
        let fixed = (count - nullCount) * (column.width == 0 ? 4 : column.width)
        return Chunk(
            range: start..<start + size, count: count, valueByteCount: fixed + textByteCount,
            codec: codec, isForeign: isForeign)
    }
}
