internal import Bytes

/// What the footer says of a column chunk: `ColumnChunk` in parquet.thrift.
struct WrittenChunk {
    var statistics: ColumnStatistics
    let offset: Int
    /// The size of its first page, if that is a dictionary.
    var dictionaryByteCount: Int = 0
    var pageCount: Int = 0
    /// Its size before compression.
    var expandedByteCount: Int = 0
    /// The total length of the values; nil for a type of fixed width.
    var textByteCount: Int?

    /// The number of the codec zstd.
    static let codec: Int = 6

    /// The encoding of its data pages.
    var encoding: Page.Encoding { dictionaryByteCount > 0 ? .dictionary : .plain }

    func write(to thrift: inout ThriftWriter) {
        thrift.writeStruct { chunk in
            chunk.write(2, int64: 0)
            chunk.write(3, struct: writeMetadata)
        }
    }

    private func writeMetadata(to thrift: inout ThriftWriter) {
        let leaf = statistics.leaf
        let hasDictionary = encoding == .dictionary
        let encodings: [Page.Encoding] = [.plain, .runLengths] + (hasDictionary ? [encoding] : [])
        thrift.write(1, int32: leaf.type.physical.rawValue)
        thrift.write(2, listOf: .int32, count: encodings.count)
        for encoding in encodings { thrift.output.writeVarint(Int32(encoding.rawValue)) }
        thrift.write(3, listOf: .bytes, count: leaf.path.count)
        for name in leaf.path { thrift.writeElement(Array(name.utf8)) }
        thrift.write(4, int32: Self.codec)
        thrift.write(5, int64: statistics.valueCount)
        thrift.write(6, int64: expandedByteCount)
        thrift.write(7, int64: statistics.byteCount)
        thrift.write(9, int64: offset + dictionaryByteCount)
        if hasDictionary { thrift.write(11, int64: offset) }
        thrift.write(12, struct: writeStatistics)
        // These counts let a reader skip a chunk whose dictionary lacks the value that it looks for.
        let pages = [
            Page(kind: .dictionary, encoding: .plain, count: 1),
            Page(kind: .data, encoding: encoding, count: pageCount),
        ].dropFirst(hasDictionary ? 0 : 1)
        thrift.write(13, listOf: .struct, count: pages.count)
        for page in pages {
            thrift.writeStruct { counts in
                counts.write(1, int32: page.kind.rawValue)
                counts.write(2, int32: page.encoding.rawValue)
                counts.write(3, int32: page.count)
            }
        }
        if let textByteCount { thrift.write(16) { $0.write(1, int64: textByteCount) } }
    }

    private func writeStatistics(to thrift: inout ThriftWriter) {
        thrift.write(3, int64: statistics.nullCount)
        // A chunk with NaN gets no bounds, because engines that sort NaN as the greatest value would wrongly skip it.
        guard statistics.nanCount == 0, let lower = statistics.lowerBound(),
            let upper = statistics.upperBound()
        else { return }
        thrift.write(5, upper.bytes(as: statistics.leaf.type))
        thrift.write(6, lower.bytes(as: statistics.leaf.type))
        thrift.write(7, upper == statistics.extremes?.upperBound)
        thrift.write(8, lower == statistics.extremes?.lowerBound)
    }
}
