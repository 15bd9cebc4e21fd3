import ClusterMetadata
package import Configuration
import Iceberg
import KafkaProtocol
package import LakeColumns
package import Parquet
package import SchemaCore
package import SchemaFormats
package import ServiceMessages
import Syscalls

/// One version of a table, from which readers of rows get its columns, and the records that its log no longer has.
///
/// The files of different days, or of other partition values, interleave. So a page collects the lowest offsets of a
/// partition from all files that may have some, and then reads only those rows.
package final class TableSnapshot {
    /// Nil before the first commit.
    package let columns: TableColumns?
    /// Is told before each file and each row group how much memory the list of files and the places of rows take.
    ///
    /// What it throws ends the reading.
    package var reserve: (Int) throws -> Void = { _ in }
    /// The records whose rows it does not give, although its files may still have them.
    package var deletedRows: OffsetRuns = OffsetRuns()
    private let pointer: LakeTable.Pointer
    private let isExternal: Bool
    private let folder: TableFolder
    private(set) var metadata: TableMetadata
    private let known: FileOffsets
    private var listed: (files: [DataFile], rows: TableRows)?
    /// Of an upsert table, the delete file of each data file by its URL.
    private var deletes: [String: DeleteFile] = [:]

    /// Where a row is stored, and about what it takes in memory.
    private struct StoredRow {
        let offset: Int64
        let file: Int
        let group: Int
        let number: Int
        let byteCount: Int
    }

    /// About what a listed file takes in memory, and the place of a row while its group is searched.
    private static let fileBytes: Int = 1024
    private static let placeBytes: Int = 96
    /// Another writer's file may have any number in the place of an offset.
    private static let validOffsets: Range<Int64> = 0..<1 << 62
    /// A query opens at most so many files to learn their offsets; for the others it takes the manifest's bounds.
    private static let maxOpenedFiles: Int = 128
    /// Opening a file in a bucket takes about as long as reading so many records, so it must stand to skip that many.
    private static let rowsPerOpening: Int64 = 50_000
    private static let placeFields: [Field] = TableColumns().fields.filter {
        [RecordColumn.partition.id, RecordColumn.offset.id].contains($0.id)
    }

    init(of table: LakeTable, in lake: Lake, isImpatient: Bool = false) throws(LakeError) {
        let loaded = try (isImpatient ? lake.impatientStore : lake.store).load(table)
        columns = try TableColumns(of: loaded.metadata)
        folder = loaded.folder
        metadata = loaded.metadata
        pointer = table.pointer
        isExternal = table.outsideName != nil
        known = lake.fileOffsets
    }

    /// The revision of the topic's deleted rows up to which no file has any.
    package var deletionsRevision: Int64 { metadata[.deletionsRevision] }

    /// Whether the log has deleted records before the table had them, so that a gap in its offsets may be a loss.
    package var hasLostOffsets: Bool { metadata[.lostOffsets] > metadata[.compactedOffsets] }

    /// Whether the table has lost offsets that no operator has accepted since.
    package var hasUnsettledLosses: Bool {
        guard hasLostOffsets, let columns else { return false }
        return Divergence(of: metadata, columns, partitionCount: pointer.positions.count) != nil
    }

    /// Whether retention, an erasure or another writer may have removed or changed rows whose records the log still has.
    package var mayLackRows: Bool { metadata.removedRows != 0 || isExternal }

    /// The offsets of a partition from the table's first row to its position; nil if it has no row, or is an upsert table.
    ///
    /// With `since`, in milliseconds, files whose rows are all older do not count.
    package func offsets(of partition: Int32, since: Int64 = .min) throws -> Range<Int64>? {
        guard !pointer.shape.isUpsert else { return nil }
        let end: Int64 = pointer.position(partition).nextOffset.rawValue
        var start: Int64 = end
        for file in try listing().files
        where (file.integers(in: RecordColumn.timestamp.id)?.upperBound ?? .max) / 1000 >= since {
            start = try offsets(of: partition, in: file, ifAmong: 0..<start)?.lowerBound ?? start
        }
        return start < end ? start..<end : nil
    }

    /// Returns, by partition, ranges that cover all offsets in the files that `matter` chooses; nil if it chooses all.
    package func offsets(inFilesThat matter: (any FileStatistics) -> Bool) throws -> [Int32:
        RangeSet<Int64>]?
    {
        var chosen: Set<String> = []
        listed = nil
        var specs: [Int: [PartitionSpec.Part]] = [:]
        let files: [DataFile] = try listing { file in
            let parts: [PartitionSpec.Part] =
                specs[file.specId] ?? (try? metadata.spec(id: file.specId).parts) ?? []
            specs[file.specId] = parts
            if !file.isOwn || matter(ListedFile(file: file, parts: parts)) {
                chosen.insert(file.name)
            }
        }.files
        guard chosen.count < files.count else { return nil }
        let otherRows: Int64 = files.reduce(0) {
            $0 &+ (chosen.contains($1.name) ? 0 : $1.rowCount)
        }
        let openedCount: Int = min(Self.maxOpenedFiles, Int(otherRows / Self.rowsPerOpening))
        var found: [Int32: RangeSet<Int64>] = [:]
        for (index, file) in files.filter({ chosen.contains($0.name) }).enumerated() {
            guard index >= openedCount else {
                for (partition, own) in try offsets(in: file) {
                    found[Int32(clamping: partition), default: RangeSet()].formUnion(own.ranges)
                }
                continue
            }
            let bounds: ClosedRange<Int64> =
                file.integers(in: RecordColumn.offset.id) ?? 0...Int64.max
            let covered: Range<Int64> = Range(bounds.clamped(to: ClosedRange(Self.validOffsets)))
            for partition in 0..<Int32(pointer.positions.count)
            where Self.mayHave(covered, of: partition, file) {
                found[partition, default: RangeSet()].insert(contentsOf: covered)
            }
        }
        return found
    }

    /// If it is an upsert table that may have rows of a partition below `offset`, its position there.
    package func upsertPosition(of partition: Int32, withRowsBelow offset: Int64) throws -> Int64? {
        guard pointer.shape.isUpsert,
            try listing().files.contains(where: { Self.mayHave(0..<offset, of: partition, $0) })
        else { return nil }
        return pointer.position(partition).nextOffset.rawValue
    }

    /// Goes back to the newest version that has no record of a partition from `end` on, and returns its position there.
    ///
    /// It returns nil if that version has expired.
    package func rewind(before end: Int64, in partition: Int32) -> Int64? {
        let position: Int64 = pointer.position(partition).nextOffset.rawValue
        guard position > end else { return position }
        guard let earlier = metadata.before(end, in: partition) else { return nil }
        if earlier.table.currentSnapshot != metadata.currentSnapshot { listed = nil }
        metadata = earlier.table
        return earlier.position
    }

    /// Shows the keys of the first rows of a range, in no order, and returns where the next ones begin.
    package func readKeys(
        _ range: Range<Int64>, of partition: Int32, maxBytes: Int,
        _ take: (LakeOnlyKey) throws -> Void
    ) throws -> Int64 {
        let ids: [Int] = [RecordColumn.offset, .timestamp, .key, .headers].map(\.id)
        var rows: RowGroup = RowGroup(fields: TableColumns().fields.filter { ids.contains($0.id) })
        let next: Int64 = try read(range, of: partition, maxBytes: maxBytes, into: &rows).next
        let headers: [Int: [UInt8]] = rows.keyHeaders(ids: RecordColumn.headerIDs)
        var keys: [[UInt8]?] = [[UInt8]?](repeating: nil, count: rows.rowCount)
        rows.forEachValue(of: 2) { keys[$0] = $1.array }
        var timesMs: [Int64] = [Int64](repeating: -1, count: rows.rowCount)
        var micros: ArraySlice<Int64> = rows.integers(of: 1)[...]
        rows.forEachValue(of: 1) { row, _ in timesMs[row] = micros.removeFirst() / 1000 }
        for (row, offset) in rows.integers(of: 0).enumerated() {
            try take(
                LakeOnlyKey(
                    offset: offset, timeMs: timesMs[row], key: keys[row], header: headers[row]))
        }
        return next
    }

    /// Appends the first rows of a range, in no order, and returns their sorted offsets and where the next page begins.
    package func read(
        _ range: Range<Int64>, of partition: Int32, maxBytes: Int,
        only isWanted: (Int64) -> Bool = { _ in true },
        into rows: inout RowGroup
    ) throws
        -> (offsets: [Int64], next: Int64)
    {
        let files: [DataFile] = try listing().files
        var wanted: Range<Int64> = range
        var chosen: [StoredRow] = []
        for (index, file) in files.enumerated()
        where try offsets(of: partition, in: file, ifAmong: wanted) != nil {
            try forEachGroup(of: file) { live, partitions, offsets in
                let size: Int = live.byteCount / max(1, offsets.count) + 2 * rows.leaves.count
                var live: LiveRows = live
                if !deletedRows.isEmpty {
                    var gone: [Int] = []
                    try live.forEachID { row, id in
                        if deletedRows.contains(
                            id.offset, of: partition, epoch: Int32(clamping: id.epoch))
                        {
                            gone.append(row)
                        }
                    }
                    for row in gone { live.delete(row) }
                }
                for row in live.numbers
                where partitions[row] == partition && wanted ~= offsets[row]
                    && isWanted(offsets[row])
                {
                    chosen.append(
                        StoredRow(
                            offset: offsets[row], file: index, group: live.rowGroup, number: row,
                            byteCount: size))
                }
                if let end = Self.cut(&chosen, to: maxBytes) { wanted = range.lowerBound..<end }
            }
        }
        for (index, ofFile) in Dictionary(grouping: chosen, by: \.file) {
            let stored: StoredFile = try open(files[index]).stored
            for (group, ofGroup) in Dictionary(grouping: ofFile, by: \.group) {
                try reserve(files.count * Self.fileBytes)
                try stored.read(rowGroup: group, only: ofGroup.map(\.number).sorted(), into: &rows)
            }
        }
        return (chosen.map(\.offset), wanted.upperBound)
    }

    /// Gives stored rows the defaults that their records would get in `evolved`, which are these columns and newer ones.
    package func fillDefaults(
        of rows: inout RowGroup, as evolved: TableColumns,
        _ supplier: (RecordPart) -> any TableSupplier
    ) throws {
        var evolved: TableColumns = evolved
        let gains: [DefaultGain] = try (columns?.usedSchemas ?? []).flatMap {
            try evolved.takeDefaults(since: $0, by: supplier)
        }
        try MissingDefaults.add(gains, at: Timestamp(rawValue: 0), to: &metadata)
        try DefaultFiller(
            of: metadata, fields: evolved.fields, keys: KeyVersions(of: evolved, supplier(.key))
        ).fill(&rows)
    }

    /// Gives stored rows the values that their plain JSON has for the columns of a schema, which `evolved` has.
    package func fillColumns(
        of rows: inout RowGroup, as evolved: TableColumns, part: RecordPart, by schema: any Schema,
        id: Int32
    ) {
        ColumnFiller(of: metadata, evolved, part: part, by: schema, id: id)?.fill(
            &rows, of: evolved.fields)
    }

    /// Sorts rows and keeps the first that fit; returns the offset of the first that does not.
    private static func cut(_ rows: inout [StoredRow], to maxBytes: Int) -> Int64? {
        rows.sort { $0.offset < $1.offset }
        var total: Int = 0
        for index in rows.indices.dropFirst() {
            total += rows[index - 1].byteCount
            // An unclean election repeats offsets, and no page ends between those rows.
            guard total > maxBytes, rows[index].offset > rows[index - 1].offset else { continue }
            defer { rows.removeLast(rows.count - index) }
            return rows[index].offset
        }
        return nil
    }

    /// The data files by their lowest offset, with only the statistics of place and time.
    ///
    /// `look` sees each file with all statistics, unless they are listed already.
    private func listing(look: (DataFile) -> Void = { _ in }) throws -> (
        files: [DataFile], rows: TableRows
    ) {
        if let listed {
            try reserve(listed.files.count * Self.fileBytes)
            return listed
        }
        var files: [(first: Int64, file: DataFile)] = []
        var refusal: (any Error)?
        do throws(TableError) {
            if pointer.shape.isUpsert { deletes = try folder.deleteFiles(of: metadata) }
            try folder.forEachFile(of: metadata) { file throws(TableError) in
                do { try reserve((files.count + 1) * Self.fileBytes) } catch {
                    refusal = error
                    throw .unreadable("its reader has stopped")
                }
                look(file)
                var small: DataFile = file
                small.columns = file.columns.filter { $0.id <= RecordColumn.timestamp.id }
                files.append((small.integers(in: RecordColumn.offset.id)?.lowerBound ?? 0, small))
            }
        } catch {
            throw refusal ?? LakeError(error)
        }
        let found = (
            files.sorted { $0.first < $1.first }.map(\.file),
            try TableRows(of: metadata, in: folder)
        )
        listed = found
        return found
    }

    private func open(_ file: DataFile) throws -> LiveRows {
        guard pointer.shape.isUpsert else { return try listing().rows.open(file) }
        return try LiveRows(file, without: deletes[metadata.url(of: file.name)], in: folder)
    }

    /// Whether the bounds of a file admit rows of a partition in a range.
    private static func mayHave(_ range: Range<Int64>, of partition: Int32, _ file: DataFile)
        -> Bool
    {
        file.integers(in: RecordColumn.partition.id)?.contains(Int64(partition)) != false
            && file.integers(in: RecordColumn.offset.id)?.overlaps(range) != false
    }

    /// The offsets of a partition in a file, with those of deleted rows; nil unless they overlap a range.
    private func offsets(of partition: Int32, in file: DataFile, ifAmong range: Range<Int64>) throws
        -> ClosedRange<Int64>?
    {
        guard Self.mayHave(range, of: partition, file) else { return nil }
        return try offsets(in: file)[Int64(partition)].flatMap {
            $0.extent.overlaps(range) ? $0.extent : nil
        }
    }

    private func offsets(in file: DataFile) throws -> FileOffsets.Ranges {
        try known.ranges(of: folder.prefix + file.name) {
            var ranges: FileOffsets.Ranges = [:]
            try forEachGroup(of: file) { _, partitions, offsets in
                for (partition, offset) in zip(partitions, offsets)
                where Self.validOffsets ~= offset {
                    ranges[partition, default: .init(beginningWith: offset)].insert(offset)
                }
            }
            return ranges
        }
    }

    private func forEachGroup(
        of file: DataFile,
        _ body: (LiveRows, _ partitions: [Int64], _ offsets: [Int64]) throws -> Void
    ) throws {
        let files: [DataFile] = try listing().files
        var live: LiveRows = try open(file)
        while !live.isAtEnd {
            let rowCount: Int = live.stored.rowGroups[live.rowGroup].rowCount
            try reserve(files.count * Self.fileBytes + rowCount * Self.placeBytes)
            var places: RowGroup = RowGroup(fields: Self.placeFields)
            try live.readAll(into: &places)
            try body(live, places.integers(of: 0), places.integers(of: 1))
            live.advance()
        }
    }
}
