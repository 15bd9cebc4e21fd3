internal import Bytes
internal import KafkaProtocol

/// Rows in one buffer, which costs nothing for each column, unlike a ``RowGroup``.
///
/// Each entry has its two levels, and then its value. An entry with the repetition level 0 begins the next leaf.
package struct PackedRows: ~Copyable {
    private var buffer: ByteBuffer = ByteBuffer()
    private var rowCount: Int = 0

    /// No rows.
    package init() {}

    /// Reads what ``takePage(_:)`` has made.
    package init(page: [UInt8]) throws(ParquetError) {
        var reader = ByteReader(unsafe page.span.bytes)
        var body = ByteBuffer()
        rowCount = try Page.read(from: &reader, limit: Int(Int32.max), body: &body).count
        buffer = body
    }

    /// The size of the rows, which is the same in a ``RowGroup``.
    package var byteCount: Int { buffer.count }

    /// Moves the only row of a group here.
    package mutating func take(from row: inout RowGroup) {
        precondition(row.rowCount == 1, "not one row")
        for leaf in row.leaves.indices { append(row[leaf]) }
        rowCount += 1
        row.removeAll()
    }

    private mutating func append(_ column: borrowing ColumnBuffer) {
        var mark: Mark = (0, 0)
        while mark.levels < column.levels.count {
            let end = column.end(ofRowAt: mark, orEntryOf: .max)
            buffer.append(column.levels.bytes.integer(at: mark.levels, as: UInt16.self))
            buffer.append(column.values.bytes.extracting(mark.values..<end.values))
            mark = end
        }
    }

    /// Gives the rows to `sink`, compressed and with a checksum, and frees their memory; there must be some.
    package mutating func takePage(_ sink: (RawSpan) -> Void) {
        var scratch = ByteBuffer()
        var thrift = ThriftWriter()
        let page = Page(kind: .data, encoding: .plain, count: rowCount)
        _ = page.write(buffer.bytes, through: &scratch, to: &thrift)
        sink(thrift.output.buffer.bytes)
        self = PackedRows()
    }

    /// Appends the rows to a group with the same fields.
    package func unpack(into rows: inout RowGroup) {
        let bytes = buffer.bytes
        let leafCount = rows.leaves.count
        var leaf: Int = -1
        var start: Int = 0
        while start < bytes.byteCount {
            let levels = Int(bytes.integer(at: start, as: UInt16.self))
            start += 2
            if levels >> 8 == 0 { leaf = leaf + 1 == leafCount ? 0 : leaf + 1 }
            rows[leaf].appendLevels(repetition: levels >> 8, definition: levels & 0xff)
            guard levels & 0xff == rows[leaf].definition else { continue }
            let end = PlainValues(bytes, width: rows[leaf].width).end(ofValueAt: start)
            rows[leaf].values.append(bytes.extracting(start..<end))
            start = end
        }
        rows.endRows(rowCount)
    }
}
