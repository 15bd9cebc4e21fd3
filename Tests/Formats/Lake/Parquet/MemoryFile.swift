import Bytes
import Parquet

/// A Parquet file in memory.
struct MemoryFile {
    var bytes: [UInt8] = []
    let summary: FileSummary

    /// Writes one row group.
    init(_ fields: [Field], fill: (inout RowGroup) throws -> Void) rethrows {
        var rows = RowGroup(fields: fields)
        try fill(&rows)
        var writer = ParquetWriter(fields: fields)
        var bytes: [UInt8] = []
        func sink(_ piece: RawSpan) { unsafe piece.withUnsafeBytes { unsafe bytes += $0 } }
        writer.write(&rows, to: sink)
        summary = writer.finish(to: sink)
        self.bytes = bytes
    }

    func source(_ range: Range<Int>, _ buffer: inout ByteBuffer) {
        let piece = Array(bytes[range])
        unsafe buffer.append(piece.span.bytes)
    }

    /// Its rows in a new file with these fields.
    func copy(as fields: [Field]) throws -> MemoryFile {
        try MemoryFile(fields) { rows in
            let reader = try ParquetReader(byteCount: bytes.count, source: source)
            for index in reader.rowGroups.indices {
                try reader.read(rowGroup: index, into: &rows, source: source)
            }
        }
    }
}

extension RowGroup {
    mutating func append(bytes: some Sequence<UInt8>, to leaf: Int, repetition: Int = 0) {
        let bytes = Array(bytes)
        unsafe append(bytes.span.bytes, to: leaf, repetition: repetition)
    }
}
