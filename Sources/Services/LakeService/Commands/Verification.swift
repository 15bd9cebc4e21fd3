import ClusterBroker
import ClusterMetadata
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol
import Parquet
import ServiceMessages
import Telemetry

/// Compares the rows of a table with its pointer, and with the committed records that the log and the tier still have.
///
/// It reads the partition, epoch and offset of every row into ``RowRuns``, and has the leaders list their offsets. If
/// the runs do not fit into memory, it compares one window of offsets at a time, and reads all files again for each.
/// In a history it leaves out tombstones, and the rows that tombstones and updates take away.
final class Verification {
    private let inspection: Inspection
    private var files: [DataFile] = []
    private var fields: [Field] = []
    private var rows: RowRuns
    /// How many stored rows other writers have deleted, have added without a record's place, or have put into files that Strom cannot read.
    private var others: (deleted: Int64, added: Int64, unread: Int64) = (0, 0, 0)

    private static let columns = ["__partition", "__leader_epoch", "__offset"]

    init(_ inspection: Inspection) {
        self.inspection = inspection
        rows = RowRuns(from: .first, maxRuns: inspection.lake.rowBytes / 32)
    }

    private var table: LakeTable { inspection.table }
    private var lake: Lake { inspection.lake }

    func run(_ metadata: TableMetadata, in folder: TableFolder) async throws -> [ProblemCount] {
        try list(metadata, in: folder)
        let source = try TableRows(of: metadata, in: folder)
        while true {
            try await readFiles(from: source)
            let last = rows.window.upperBound
            var partition = rows.window.lowerBound.partition
            while partition <= last.partition, partition < table.pointer.positions.count {
                try await compare(partition)
                partition += 1
            }
            guard last != .last else { return conclude(metadata) }
            rows = RowRuns(from: last, maxRuns: lake.rowBytes / 32)
        }
    }

    // MARK: The table

    private func list(_ metadata: TableMetadata, in folder: TableFolder) throws(LakeError) {
        fields = Self.columns.compactMap { name in metadata.fields.first { $0.name == name } }
        guard fields.map(\.type) == [.int, .int, .long] else {
            throw .permanent("the table lacks the columns \(Self.columns.joined(separator: ", "))")
        }
        do throws(TableError) {
            try folder.forEachFile(of: metadata) { file in
                files.append(file)
                files[files.count - 1].columns = []
            }
        } catch {
            throw LakeError(error)
        }
        inspection.findings.files = Int64(files.count)
        inspection.findings.rows = files.reduce(0) { $0 &+ $1.rowCount }
        if table.history != nil { fields.append(TableHistory.ownFields[0]) }
    }

    private func readFiles(from source: TableRows) async throws {
        others = (0, 0, 0)
        for file in files {
            do throws(LakeError) {
                try read(file, source.open(file))
            } catch  where error.isForeignForm {
                if others.unread == 0 {
                    lake.context.log.info(
                        "rows of a table are counted but not compared",
                        ["table": table.name, "reason": error.reason])
                }
                others.unread &+= file.rowCount
            } catch {
                inspection.note(error.reason)
            }
            inspection.memory.byteCount = rows.byteCount + 256 * files.count
            try await inspection.nextStep()
        }
        inspection.findings.repeatedRows += rows.join()
    }

    private func read(_ file: DataFile, _ live: LiveRows) throws(LakeError) {
        let stored: StoredFile = live.stored
        others.deleted += Int64(live.deleted.count)
        var group = RowGroup(fields: fields)
        var count: Int64 = 0
        // The leaders do not list these records, whose rows go with the next commit.
        let deleted: OffsetRuns = inspection.topic?.deletedRows.runs ?? OffsetRuns()
        for index in stored.rowGroups.indices {
            group.removeAll()
            try stored.read(rowGroup: index, into: &group)
            var counts = [Bool](repeating: true, count: group.rowCount)
            if table.history != nil {
                group.forEachValue(of: 3) { row, change in
                    counts[row] = !["-U", "-D", "delete"].contains(
                        String(decoding: change.array, as: UTF8.self))
                }
            }
            let partitions = group.integers(of: 0)
            let epochs = group.integers(of: 1)
            for (isCounted, (offset, (partition, epoch))) in zip(
                counts, zip(group.integers(of: 2), zip(partitions, epochs)))
            {
                count += 1
                guard isCounted, !live.deleted.contains(Int(count) - 1) else { continue }
                guard
                    !deleted.contains(
                        offset, of: Int32(clamping: partition), epoch: Int32(clamping: epoch))
                else { continue }
                if offset < 0 || partition < 0 { others.added += 1 }
                rows.add(row: offset, of: Int32(clamping: partition), in: Int32(clamping: epoch))
            }
        }
        guard count != file.rowCount else { return }
        throw .permanent("\(file.name) has \(count) rows, and its manifest names \(file.rowCount)")
    }

    // MARK: The log

    /// Compares a partition's part of the window.
    private func compare(_ partition: Int32) async throws {
        let position = table.pointer.position(partition)
        let offsets = rows.offsets(of: partition)
        let end = position.nextOffset.rawValue
        inspection.findings.earlyRows += rows.count(
            in: partition, at: end..<Int64.max, since: position.lastEpoch.rawValue)
        // The table has read these rows from a log that an unclean election has replaced, so they are not early.
        for left in position.ends
        where left.epoch >= position.lastEpoch && left.offset.rawValue > end {
            inspection.findings.earlyRows -= rows.count(
                of: RowRun(
                    partition: partition, epoch: left.epoch.rawValue, start: end,
                    end: left.offset.rawValue))
        }
        var left = offsets.clamped(to: 0..<max(end, 0))
        let operation: LakeOperation = table.history == nil ? .offsets : .values
        while let report = try await inspection.list(operation, left, of: partition) {
            take(report, among: left)
            let rest = report.isAtEnd ? left.upperBound : report.nextOffset
            left = (rest..<Int64.max).clamped(to: left)
        }
    }

    private func take(_ report: PartitionReport, among offsets: Range<Int64>) {
        let end = report.isAtEnd ? offsets.upperBound : report.nextOffset
        let listed = (min(report.gapEnd, end)..<end).clamped(to: offsets)
        var found: Int64 = 0
        for index in stride(from: 2, to: report.runs.count, by: 3) {
            let epoch = report.runs[index - 2]
            let start = report.runs[index - 1]
            let end = report.runs[index]
            let run = RowRun(
                partition: report.index, epoch: Int32(clamping: epoch), start: start,
                end: max(start, end))
            guard let run = run.clamped(to: listed) else { continue }
            let count = rows.count(of: run)
            found += count
            inspection.findings.missingRows += run.count - count
        }
        inspection.findings.comparedRows += found
        inspection.findings.surplusRows += rows.count(in: report.index, at: listed) - found
    }

    /// Completes the findings, and returns the problems.
    ///
    /// Rows that were removed on purpose explain as many records without a row. Compaction of the topic explains rows
    /// that only the table has.
    private func conclude(_ metadata: TableMetadata) -> [ProblemCount] {
        inspection.findings.rows &-= others.deleted
        let present: Int64 = inspection.findings.rows &- others.added
        let removed: Int64 =
            metadata.writtenRows.map { $0 &- present } ?? metadata.removedRows &+ others.deleted
        let missing: Int64 = inspection.findings.missingRows &- others.unread
        inspection.findings.deletedRows = max(0, min(missing, removed))
        let configuration = inspection.topic.map { lake.broker.configuration(of: $0) }
        let isCompacted = configuration?.isCompacted ?? false
        return [
            (inspection.findings.repeatedRows, "rows repeat others"),
            (
                inspection.followsPointer ? inspection.findings.earlyRows : 0,
                "rows lie behind the table's pointer"
            ),
            (missing &- inspection.findings.deletedRows, "committed records have no row"),
            (
                isCompacted ? 0 : inspection.findings.surplusRows,
                "rows have no committed record, as after an unclean election"
            ),
        ]
    }
}
