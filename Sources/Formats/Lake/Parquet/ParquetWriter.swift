internal import Bytes

/// Writes one file, a row group at a time, and keeps only the footer in memory.
///
/// The sink is given the file's bytes in order, a column chunk at a time. If it throws, the file is lost.
package struct ParquetWriter: ~Copyable {
    private let fields: [Field]
    private var summary: FileSummary
    /// The footer's entries for the row groups so far.
    private var rowGroups: ThriftWriter = ThriftWriter()

    /// `PAR1`, with which a file begins and ends.
    static let magic: UInt32 = 0x5041_5231

    /// Begins a file with these fields.
    package init(fields: [Field]) {
        self.fields = fields
        summary = FileSummary(
            byteCount: 0, rowCount: 0, rowGroupOffsets: [],
            columns: Leaf.all(of: fields).map(ColumnStatistics.init))
    }

    /// How many bytes the sink was given.
    package var byteCount: Int { summary.byteCount }

    /// Writes the rows, which have the file's fields, as a row group, and removes them.
    ///
    /// An empty group writes nothing. A row that has not ended is dropped.
    package mutating func write<Failure: Error>(
        _ rows: inout RowGroup, to sink: (RawSpan) throws(Failure) -> Void
    ) throws(Failure) {
        precondition(rows.leaves == summary.columns.map(\.leaf), "rows of other fields")
        rows.discardRow()
        guard rows.rowCount > 0 else { return }
        try begin(to: sink)
        var writer = ChunkWriter()
        var chunks: [WrittenChunk] = []
        for (index, leaf) in rows.leaves.enumerated() {
            let chunk = writer.write(rows[index], of: leaf, at: summary.byteCount)
            try sink(writer.pages.output.buffer.bytes)
            summary.byteCount += chunk.statistics.byteCount
            summary.columns[index].add(chunk.statistics)
            chunks.append(chunk)
        }
        note(chunks, rowCount: rows.rowCount)
        rows.removeAll()
    }

    /// Writes the footer.
    ///
    /// The writer is of no more use.
    package mutating func finish<Failure: Error>(
        to sink: (RawSpan) throws(Failure) -> Void
    ) throws(Failure) -> FileSummary {
        try begin(to: sink)
        let end = fileEnd()
        try sink(end.bytes)
        summary.byteCount += end.count
        return summary
    }

    private mutating func begin<Failure: Error>(to sink: (RawSpan) throws(Failure) -> Void)
        throws(Failure)
    {
        guard summary.byteCount == 0 else { return }
        var magic = ByteBuffer()
        magic.append(Self.magic)
        try sink(magic.bytes)
        summary.byteCount = magic.count
    }

    private mutating func note(_ chunks: [WrittenChunk], rowCount: Int) {
        let start = chunks[0].offset
        let end = summary.byteCount
        summary.rowCount += rowCount
        summary.rowGroupOffsets.append(start)
        rowGroups.writeStruct { group in
            group.write(1, listOf: .struct, count: chunks.count)
            for chunk in chunks { chunk.write(to: &group) }
            group.write(2, int64: chunks.reduce(0) { $0 + $1.expandedByteCount })
            group.write(3, int64: rowCount)
            group.write(5, int64: start)
            group.write(6, int64: end - start)
        }
    }

    /// The footer's checksum, the footer, its size and the magic.
    ///
    /// Parquet has no checksum for the footer, and other readers never look at the bytes before it. Without one,
    /// a merge would turn a column whose id is damaged into nulls.
    private func fileEnd() -> ByteBuffer {
        let schema = SchemaElement.all(of: fields)
        var thrift = ThriftWriter()
        thrift.output.write(0 as Int32)
        thrift.writeStruct { file in
            file.write(1, int32: 1)
            file.write(2, listOf: .struct, count: schema.count)
            for element in schema { file.writeStruct(element.write) }
            file.write(3, int64: summary.rowCount)
            file.write(4, listOf: .struct, count: summary.rowGroupOffsets.count)
            file.output.write(rowGroups.output.buffer.bytes)
            file.write(6, Array("strom version 1".utf8))
            // Readers ignore the bounds unless each column says that it has its type's order.
            file.write(7, listOf: .struct, count: summary.columns.count)
            for _ in summary.columns { file.writeStruct { $0.write(1) } }
        }
        var end = ByteBuffer()
        swap(&end, &thrift.output.buffer)
        end.overwrite(at: 0, with: Page.checksum(of: end.bytes.extracting(droppingFirst: 4)))
        end.append(UInt32(end.count - 4).byteSwapped)
        end.append(Self.magic)
        return end
    }
}
