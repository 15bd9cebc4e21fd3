package import Bytes
internal import KafkaProtocol

/// Why a file cannot be read.
package enum ParquetError: Error {
    /// It is damaged, or has a form that Strom does not read, or its columns have other types than were asked for.
    case damaged(String)
    /// The source of its bytes threw this.
    case unavailable(any Error)
}

/// Reads a file that Strom wrote, or another writer's whose values are plain or have a dictionary.
///
/// It holds the footer, and one column chunk while it reads. To merge files, read each row group of each into one
/// ``RowGroup``. Write that before a row group whose size would take it beyond ``RowGroup/fullByteCount``,
/// and at the end.
package struct ParquetReader {
    /// Appends a range of the file's bytes to the buffer.
    package typealias Source = (Range<Int>, inout ByteBuffer) throws -> Void

    /// For each row group, how many rows it has and how many bytes they take in a ``RowGroup`` of the file's fields.
    package let rowGroups: [(rowCount: Int, byteCount: Int)]
    private let footer: Footer

    /// The maximum size of a footer, so that a damaged length cannot exhaust memory.
    private static let maxFooterBytes: Int = 64 << 20

    /// Reads the footer of a file of this size.
    ///
    /// Another writer's file need not have Strom's checksums and exact sizes.
    package init(byteCount: Int, isForeign: Bool = false, source: Source) throws(ParquetError) {
        guard byteCount >= 16 else { throw .damaged("it is too short") }
        var bytes = ByteBuffer()
        try Self.load(byteCount - 8..<byteCount, into: &bytes, from: source)
        let size = Int(bytes.bytes.integer(at: 0, as: UInt32.self).byteSwapped)
        guard bytes.bytes.integer(at: 4) == ParquetWriter.magic,
            size <= min(byteCount - 16, Self.maxFooterBytes)
        else { throw .damaged("it does not end with a footer") }
        let start = byteCount - 12 - size
        try Self.load(start..<byteCount - 8, into: &bytes, from: source)
        let thrift = bytes.bytes.extracting(droppingFirst: 4)
        guard bytes.bytes.integer(at: 0) == Page.checksum(of: thrift) || isForeign else {
            throw .damaged("its footer has a wrong checksum")
        }
        footer = try Footer(thrift, at: isForeign ? start + 4 : start, isForeign: isForeign)
        rowGroups = footer.rowGroups.map { group in
            (group.rowCount, group.chunks.reduce(0) { $0 + $1.bufferByteCount })
        }
    }

    /// Appends the rows of a row group to `rows`, matching fields by id.
    ///
    /// Columns that `rows` lacks are not read. Fields that the file lacks, at any depth, are null.
    /// A `float` is read as a `double`, and a decimal with more digits, if `rows` has such a type.
    /// With `chosen`, it takes only the rows with these ascending numbers. After an error `rows` is empty.
    package func read(
        rowGroup: Int, only chosen: [Int]? = nil, into rows: inout RowGroup, source: Source
    ) throws(ParquetError) {
        let count: Int = chosen?.count ?? rowGroups[rowGroup].rowCount
        rows.discardRow()
        var gained: Int = -rows.byteCount
        do throws(ParquetError) {
            for (index, leaf) in rows.leaves.enumerated() {
                if leaf.definition > 0, lacksColumn(of: leaf) {
                    for _ in 0..<count { rows[index].appendLevels(repetition: 0, definition: 0) }
                } else if let chosen, count < rowGroups[rowGroup].rowCount {
                    var all = ColumnBuffer(width: leaf.type.width, definition: leaf.definition)
                    try fill(&all, of: leaf, from: rowGroup, source: source)
                    rows[index].append(rows: chosen, of: all)
                } else {
                    try fill(&rows[index], of: leaf, from: rowGroup, source: source)
                }
                gained += rows[index].levels.count + rows[index].values.count
                try checkSize(gained)
            }
        } catch {
            rows.removeAll()
            throw error
        }
        rows.endRows(count)
    }

    /// Whether the file has neither the leaf nor a field around it.
    private func lacksColumn(of leaf: Leaf) -> Bool {
        footer.firstLeaves[leaf.id] == nil
            && leaf.enclosures.allSatisfy { footer.firstLeaves[$0.id] == nil }
    }

    private func fill(
        _ buffer: inout ColumnBuffer, of leaf: Leaf, from rowGroup: Int, source: Source
    ) throws(ParquetError) {
        guard let first = footer.firstLeaves[leaf.id] else {
            return try fillWithNulls(&buffer, of: leaf, from: rowGroup, source: source)
        }
        let index: Int = first + leaf.part
        guard let column = footer.columns.dropFirst(index).first else { throw Self.differs(leaf) }
        // Some writers make all columns optional.
        if footer.isForeign, leaf.definition == 0, column.definition == 1, column.repetition == 0,
            column.physical == leaf.type.physical, column.width == buffer.width
        {
            var optional = ColumnBuffer(width: column.width, definition: 1)
            try read(column: index, of: rowGroup, into: &optional, source: source)
            for row in 0..<optional.rowCount {
                guard optional.levels.bytes.integer(at: 2 * row, as: UInt16.self) == 1 else {
                    throw Self.differs(leaf)
                }
            }
            return buffer.append(rows: Array(0..<optional.rowCount), of: optional)
        }
        guard column.definition == leaf.definition, column.repetition == leaf.repetition
        else { throw Self.differs(leaf) }
        if column.physical == leaf.type.physical, column.width == buffer.width {
            return try read(column: index, of: rowGroup, into: &buffer, source: source)
        }
        switch (column.physical, leaf.type) {
        case (.float, .double), (.int32, .decimal), (.int64, .decimal), (.fixedByteArray, .decimal):
            guard 1..<buffer.width ~= column.width else { throw Self.differs(leaf) }
            var narrow = ColumnBuffer(width: column.width, definition: column.definition)
            try read(column: index, of: rowGroup, into: &narrow, source: source)
            buffer.append(widening: narrow, isFloat: column.physical == .float)
        default: throw Self.differs(leaf)
        }
    }

    /// Fills a leaf that the file lacks with a null wherever its enclosing struct is present.
    ///
    /// The levels of any other leaf of that struct show where this is.
    private func fillWithNulls(
        _ buffer: inout ColumnBuffer, of leaf: Leaf, from rowGroup: Int, source: Source
    ) throws(ParquetError) {
        guard let known = leaf.enclosures.last(where: { footer.firstLeaves[$0.id] != nil }),
            known.isStruct, leaf.definition > known.definition,
            let index = footer.firstLeaves[known.id], index < footer.columns.count
        else { throw Self.differs(leaf) }
        let column = footer.columns[index]
        var sibling = ColumnBuffer(width: column.width, definition: column.definition)
        try read(column: index, of: rowGroup, into: &sibling, source: source)
        var levels = ByteReader(sibling.levels.bytes)
        while levels.remaining > 0 {
            let repetition = Int(levels.read(UInt8.self))
            let definition = min(Int(levels.read(UInt8.self)), known.definition)
            guard repetition <= known.repetition else { continue }
            buffer.appendLevels(repetition: repetition, definition: definition)
        }
    }

    private func read(
        column: Int, of rowGroup: Int, into buffer: inout ColumnBuffer, source: Source
    ) throws(ParquetError) {
        let (rowCount, chunks) = footer.rowGroups[rowGroup]
        try checkSize(max(chunks[column].range.count, chunks[column].bufferByteCount))
        var bytes = ByteBuffer()
        try Self.load(chunks[column].range, into: &bytes, from: source)
        try ChunkReader.read(
            bytes.bytes, chunk: chunks[column], of: footer.columns[column], rowCount: rowCount,
            into: &buffer)
    }

    private func checkSize(_ byteCount: Int) throws(ParquetError) {
        guard footer.isForeign, byteCount > Footer.maxForeignBytes else { return }
        throw .damaged("a row group takes more than \(Footer.maxForeignBytes >> 20) MiB")
    }

    private static func load(_ range: Range<Int>, into bytes: inout ByteBuffer, from source: Source)
        throws(ParquetError)
    {
        bytes.removeAll()
        do { try source(range, &bytes) } catch { throw .unavailable(error) }
        guard bytes.count == range.count else { throw .damaged("it has another size") }
    }

    private static func differs(_ leaf: Leaf) -> ParquetError {
        .damaged("its column \(leaf.path.joined(separator: ".")) is missing or has another type")
    }
}
