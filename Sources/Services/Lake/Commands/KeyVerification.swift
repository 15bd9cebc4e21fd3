import ClusterMetadata
import Iceberg
import KafkaMessages
import KafkaProtocol
import Parquet

/// Checks that an upsert table has the last committed record of each key, and no other row of that key.
///
/// It does not use the index. Each step reads one row group, or takes one answer of a leader. They follow each other, so only
/// one thread uses it at a time.
final class KeyVerification: @unchecked Sendable {
    private let inspection: Inspection
    /// Those that are still to be read, and the first of them.
    private var files: ArraySlice<UpsertFile> = []
    private var open: LiveRows?
    private var partition: Int32 = 0
    private var keys: KeyComparison
    /// Partition and offset of some surplus rows, by which an operator finds their keys.
    private var places: [String] = []

    private static let mostPlaces: Int = 20

    init(_ inspection: Inspection) {
        self.inspection = inspection
        keys = Self.comparison(in: inspection.lake)
    }

    /// Any thread may call it.
    func begin() {
        inspection.begin { [self] metadata, folder throws(LakeFault) in
            do throws(TableError) {
                files = try folder.upsertFiles(of: metadata)[...]
            } catch {
                throw LakeFault(error)
            }
            inspection.findings.files = Int64(files.count)
            inspection.findings.rows = files.reduce(0) { $0 &+ $1.liveRowCount }
            read(in: folder)
        }
    }

    private static func comparison(in lake: Lake) -> KeyComparison {
        KeyComparison(
            mostKeys: 2 * lake.rowBytes / KeyComparison.keyBytes, on: lake.work.disk,
            lake.work.newSpool())
    }

    /// Goes on with another step.
    private func run(_ step: @escaping @Sendable () throws(LakeFault) -> Void) {
        inspection.memory.byteCount = keys.byteCount + 1024 * files.endIndex
        inspection.run(step)
    }

    // MARK: The table

    private func read(in folder: TableFolder) {
        guard let file = files.first, file.partition <= partition else {
            return list(from: 0, in: folder)
        }
        run { [self] () throws(LakeFault) in
            for (key, row) in nextKeys(of: file, in: folder) { try keys.add(row: row, of: key) }
            read(in: folder)
        }
    }

    /// Those of one row group; behind the last one it checks the deletes, and leaves the file.
    private func nextKeys(of file: UpsertFile, in folder: TableFolder) -> [(
        key: KeyHash, row: RowID
    )] {
        do throws(LakeFault) {
            var live =
                if let open { open } else {
                    try LiveRows(file.data, without: file.deletes, in: folder)
                }
            if !live.isAtEnd {
                let found = try live.keys()
                live.advance()
                open = live
                return found
            }
            if let deletes = file.deletes, try !has(deletes, live.deleted, in: folder) {
                throw .lasting(
                    "\(deletes.entry.name) deletes other rows than \(deletes.vectorName)")
            }
        } catch {
            inspection.note(error.reason)
        }
        (open, files) = (nil, files.dropFirst())
        return []
    }

    /// Whether Iceberg's object has these positions.
    private func has(_ deletes: DeleteFile, _ positions: DeletionVector, in folder: TableFolder)
        throws(LakeFault) -> Bool
    {
        guard !deletes.isPuffin else {
            do throws(TableError) {
                return try folder.read(deletes.entry.name)
                    == deletes.puffin(of: positions.deltaFile)
            } catch {
                throw LakeFault(error)
            }
        }
        let stored = try StoredFile(deletes.entry, in: folder)
        var next = 0
        for index in stored.rowGroups.indices {
            var rows = RowGroup(fields: DeleteFile.fields)
            try stored.read(rowGroup: index, into: &rows)
            for position in rows.integers(of: 1) {
                guard positions.first(from: next) == Int(position) else { return false }
                next = Int(position) + 1
            }
        }
        return positions.first(from: next) == nil
    }

    // MARK: The log

    private func list(from offset: Int64, in folder: TableFolder) {
        let end: Int64 = inspection.table.pointer.position(partition).nextOffset.rawValue
        inspection.list(.keys, offset..<Int64.max, of: partition) { [self] report in
            run { [self] () throws(LakeFault) in
                for record in KeyedRecord.all(in: report?.runs ?? []) {
                    try keys.add(record, end: end)
                }
                if let report, !report.isAtEnd, report.nextOffset < report.endOffset {
                    return list(from: report.nextOffset, in: folder)
                }
                compare(logStart: report?.startOffset ?? .max, in: folder)
            }
        }
    }

    private func compare(logStart: Int64, in folder: TableFolder) {
        run { [self] () throws(LakeFault) in
            let surplus = try keys.count(into: &inspection.findings, logStart: logStart)
            for row in surplus.prefix(Self.mostPlaces - places.count) {
                places.append("\(partition):\(row)")
            }
            guard keys.isDone else { return compare(logStart: logStart, in: folder) }
            partition += 1
            guard partition < inspection.table.pointer.positions.count else { return conclude() }
            keys = Self.comparison(in: inspection.lake)
            read(in: folder)
        }
    }

    private func conclude() {
        let found = inspection.findings
        if found.surplusRows > places.count { places.append("...") }
        let named: String = "(partition:offset \(places.joined(separator: ", ")))"
        inspection.conclude([
            (found.repeatedRows, "rows repeat the keys of others"),
            (found.missingRows, "keys are not as their last committed records have left them"),
            (
                found.surplusRows,
                "rows have no committed record, as after an unclean election or a missed tombstone \(named)"
            ),
        ])
    }
}
