import ClusterMetadata
import Iceberg
import KafkaMessages
import KafkaProtocol
import Parquet

/// Checks that an upsert table has the last committed record of each key, and no other row of that key.
///
/// It does not use the index. Each step reads one file, or takes one answer of a leader. They follow each other, so only
/// one thread uses it at a time.
final class KeyVerification: @unchecked Sendable {
    private let inspection: Inspection
    private let mostKeys: Int
    private var files: [UpsertFile] = []
    private var partition: Int32 = 0
    private var keys: KeyComparison
    /// Partition and offset of some surplus rows, by which an operator finds their keys.
    private var places: [String] = []

    private static let mostPlaces: Int = 20

    init(_ inspection: Inspection) {
        (self.inspection, mostKeys) = (
            inspection, 2 * inspection.lake.rowBytes / KeyComparison.keyBytes
        )
        keys = KeyComparison(mostKeys: mostKeys)
    }

    /// Any thread may call it.
    func begin() {
        inspection.begin { [self] metadata, folder throws(LakeFault) in
            do throws(TableError) {
                files = try folder.upsertFiles(of: metadata)
            } catch {
                throw LakeFault(error)
            }
            inspection.findings.files = Int64(files.count)
            inspection.findings.rows = files.reduce(0) { $0 &+ $1.liveRowCount }
            read(from: 0, in: folder)
        }
    }

    private func read(from start: Int, in folder: TableFolder) {
        guard let index = files[start...].firstIndex(where: { $0.partition == partition }) else {
            return compare(from: 0, in: folder)
        }
        let file = files[index]
        do throws(LakeFault) {
            var live = try LiveRows(file.data, without: file.deletes, in: folder)
            while !live.isAtEnd {
                for (key, row) in try live.keys() { keys.add(row: row, of: key) }
                live.advance()
            }
            if let deletes = file.deletes, keys.window.lowerBound == .min,
                try !has(deletes, live.deleted, in: folder)
            {
                throw .lasting(
                    "\(deletes.entry.name) deletes other rows than \(deletes.vectorName)")
            }
        } catch {
            inspection.note(error.reason)
        }
        inspection.memory.byteCount = keys.byteCount + 1024 * files.count
        inspection.run { [self] in read(from: index + 1, in: folder) }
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

    private func compare(from offset: Int64, in folder: TableFolder) {
        inspection.list(.keys, offset..<Int64.max, of: partition) { [self] report in
            let pointer = inspection.table.pointer
            let end = pointer.position(partition).nextOffset.rawValue
            for record in KeyedRecord.all(in: report?.runs ?? []) { keys.add(record, end: end) }
            if let report, !report.isAtEnd, report.nextOffset < report.endOffset {
                return compare(from: report.nextOffset, in: folder)
            }
            let surplus = keys.count(
                into: &inspection.findings, logStart: report?.startOffset ?? .max)
            for row in surplus.prefix(Self.mostPlaces - places.count) {
                places.append("\(partition):\(row)")
            }
            if keys.window.upperBound == .max { partition += 1 }
            keys = KeyComparison(from: keys.window.upperBound &+ 1, mostKeys: mostKeys)
            guard partition >= pointer.positions.count else { return read(from: 0, in: folder) }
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
}
