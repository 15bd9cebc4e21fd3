import ClusterBroker
import ClusterMetadata
import Iceberg
import KafkaMessages
import KafkaProtocol
import KeyedService
import LakeColumns
import Parquet
import ServiceMessages
import Spooling

/// Checks that an upsert table has the last committed record of each key, and no other row of that key.
///
/// It compares one partition at a time in a ``KeyComparison``: first the keys of its rows, then those of its records. It
/// does not use the table's index, so it also finds that index's mistakes. Another comparison collects the ``SplitKeyState``.
final class KeyVerification {
    private let inspection: Inspection
    private let identities: PrimaryKeyResolver
    /// The files that are still to be read, and the reader of the first one.
    private var files: ArraySlice<UpsertFile> = []
    private var open: LiveRows?
    private var partition: Int32 = 0
    private var keys: KeyComparison<KeyFacts>
    private let allKeys: KeyComparison<SplitKeyState>
    /// Partition and offset of some surplus rows, by which an operator finds their keys.
    private var places: [String] = []

    private static let maxPlaces: Int = 20

    init(_ inspection: Inspection, _ identities: PrimaryKeyResolver) {
        self.identities = identities
        self.inspection = inspection
        keys = Self.comparison(in: inspection.lake)
        allKeys = Self.comparison(in: inspection.lake)
    }

    private var partitionCount: Int { inspection.table.pointer.positions.count }

    func run(_ metadata: TableMetadata, in folder: TableFolder) async throws -> [ProblemCount] {
        do throws(TableError) {
            files = try folder.upsertFiles(of: metadata)[...]
        } catch {
            throw LakeError(error)
        }
        inspection.findings.files = Int64(files.count)
        inspection.findings.rows = files.reduce(0) { $0 &+ $1.liveRowCount }
        let allFiles = Array(files)
        while true {
            try await addRows(in: folder)
            try await compare(logStart: try await addRecords(truncatedAt: metadata[.truncatedEnd]))
            // Only as many keys may lack their rows as were erased.
            inspection.findings.deletedRows = min(
                inspection.findings.deletedRows, metadata.removedRows)
            partition += 1
            guard partition < partitionCount else { break }
            keys = Self.comparison(in: inspection.lake)
        }
        try await inspection.findSplitKeys(among: allKeys, of: allFiles, in: folder)
        let columns = try TableColumns(of: metadata)
        return conclude(
            columns.flatMap { Divergence(of: metadata, $0, partitionCount: partitionCount) })
    }

    private static func comparison<Facts>(in lake: Lake) -> KeyComparison<Facts> {
        let budgeted: Spool? = lake.broker.service(KeyedTopics.self)?.workspace.newSpool(
            for: "verification")
        return KeyComparison(
            maxKeys: lake.rowBytes / KeyComparison<Facts>.keyBytes,
            budgeted ?? lake.context.newSpool())
    }

    private func nextStep() async throws {
        inspection.memory.byteCount = keys.byteCount + allKeys.byteCount + 1024 * files.endIndex
        try await inspection.nextStep()
    }

    // MARK: The table

    private func addRows(in folder: TableFolder) async throws {
        while let file = files.first, file.partition <= partition {
            try await nextStep()
            for (key, facts) in nextKeys(of: file, in: folder) { try keys.note(facts, of: key) }
        }
    }

    /// Returns the keys of one row group; after the last one it checks the file's deletes, and moves to the next file.
    private func nextKeys(of file: UpsertFile, in folder: TableFolder) -> [(KeyHash, KeyFacts)] {
        do throws(LakeError) {
            var live =
                if let open { open } else {
                    try LiveRows(file.data, without: file.deletes, in: folder)
                }
            if !live.isAtEnd {
                let times: [RowID: Int64] = partitionCount > 1 ? try timesMs(in: live) : [:]
                let found = try live.keys(by: identities).map {
                    ($0.key, KeyFacts(row: $0.row, rowCount: 1, timeMs: times[$0.row] ?? -1))
                }
                live.advance()
                open = live
                return found
            }
            if let deletes = file.deletes, try !has(deletes, live.deleted, in: folder) {
                throw .permanent(
                    "\(deletes.entry.name) deletes other rows than \(deletes.vectorName)")
            }
        } catch {
            inspection.note(error.reason)
        }
        open = nil
        files = files.dropFirst()
        return []
    }

    /// Returns the timestamps of a group's rows, whose records the log may have lost; empty if a row has none.
    private func timesMs(in live: LiveRows) throws(LakeError) -> [RowID: Int64] {
        var ids: [RowID] = []
        try live.forEachID { ids.append($1) }
        var rows = RowGroup(fields: TableColumns().fields.filter { $0.name == "__timestamp" })
        try live.copy(live.numbers, into: &rows)
        let times: [Int64] = rows.integers(of: 0).map { $0 / 1000 }
        return times.count == ids.count ? Dictionary(zip(ids, times), uniquingKeysWith: max) : [:]
    }

    /// Whether Iceberg's delete file has the same positions as Delta's deletion vector.
    private func has(_ deletes: DeleteFile, _ positions: DeletionVector, in folder: TableFolder)
        throws(LakeError) -> Bool
    {
        guard !deletes.isPuffin else {
            do throws(TableError) {
                return try folder.read(deletes.entry.name)
                    == deletes.puffin(of: positions.deltaFile)
            } catch {
                throw LakeError(error)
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

    /// Adds the partition's committed records, and returns where its log starts.
    private func addRecords(truncatedAt truncatedEnd: Int64) async throws -> Int64 {
        let end: Int64 = inspection.table.pointer.position(partition).nextOffset.rawValue
        var offset: Int64 = 0
        while true {
            let report = try await inspection.list(.keys, offset..<Int64.max, of: partition)
            try await nextStep()
            guard let report else { return .max }
            for var record in KeyedRecord.all(in: report) {
                if record.id.offset < truncatedEnd { record.isTombstone = true }
                try keys.add(record, end: end)
            }
            guard !report.isAtEnd, report.nextOffset < report.endOffset else {
                return report.startOffset
            }
            offset = report.nextOffset
        }
    }

    private func compare(logStart: Int64) async throws {
        repeat {
            try await nextStep()
            let done = try keys.nextKeys()
            for (key, facts) in done where partitionCount > 1 && !facts.hasSuccessor {
                try allKeys.note(SplitKeyState(facts, in: partition), of: key)
            }
            let surplus = done.count(into: &inspection.findings, logStart: logStart)
            for row in surplus.prefix(Self.maxPlaces - places.count) {
                places.append("\(partition):\(row)")
            }
        } while !keys.isDone
    }

    /// Producers may use a key in several partitions on purpose, so split keys are a problem only with a divergence.
    private func conclude(_ divergence: Divergence?) -> [ProblemCount] {
        let found = inspection.findings
        if found.surplusRows > places.count { places.append("...") }
        let named: String = "(partition:offset \(places.joined(separator: ", ")))"
        return [
            (found.repeatedRows, "rows repeat the keys of others"),
            (
                found.missingRows - found.deletedRows,
                "keys are not as their last committed records have left them"
            ),
            (
                found.surplusRows,
                "rows have no committed record, as after an unclean election or a missed tombstone \(named)"
            ),
            (
                divergence?.maySplitKeys == true ? found.splitKeyCount : 0,
                "keys have an old row in a partition that they have left; send a tombstone there"
            ),
            (
                divergence?.missedOffsets ?? 0,
                "offsets were removed before the table had them, so their keys may keep old rows"
            ),
        ]
    }
}
