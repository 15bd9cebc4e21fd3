import ClusterMetadata
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import ServiceToolkit
import Telemetry

/// Takes the rows that statements have deleted out of an append table.
///
/// Leaders write no row for a deleted record. The last round of a sync also rewrites the files that have such rows, so a
/// replacement's new rows come in the commit that removes the old ones. The table notes the revision that it has followed.
extension TableSync {
    private static let placeFields: [Field] = TableColumns().fields.filter {
        $0.id == RecordColumn.partition.id
    }

    /// Whether a table has yet to follow ``deleted``.
    func lacksDeletions(_ draft: TableDraft) -> Bool {
        !draft.led.shape.isUpsert && draft.metadata[.deletionsRevision] < deleted.shownRevision
    }

    /// Ends the goals before the new rows of a replacement that this sync cannot bring in whole.
    ///
    /// The table then lacks stable records, so a flush must try again.
    func holdBackReplacement(from draft: TableDraft) {
        var held: [OffsetRuns.Layer] = deleted.pending?.firstRecords.layers ?? []
        if lacksDeletions(draft),
            !hasNewRows(
                of: draft, below: { index in bounds.first { $0.index == index }?.endOffset ?? 0 })
        {
            held += deleted.lastNewRows.layers
        }
        for layer in held {
            let first: Int64 = layer.offsets.ranges[0].lowerBound
            guard let index = goals.firstIndex(where: { $0.index == layer.partition }),
                first < goals[index].endOffset
            else { continue }
            goals[index].endOffset = first
            if isUrgent { note(.transient("a replacement of rows has not ended")) }
        }
    }

    /// Whether the rows of the last replacement begin below these ends, unless they are lost.
    private func hasNewRows(of draft: TableDraft, below end: (Int32) -> Int64) -> Bool {
        deleted.lastNewRows.layers.allSatisfy {
            $0.offsets.ranges[0].lowerBound < end($0.partition)
                || draft.led.topic.partition($0.partition)?.lossCount != $0.lossCount
        }
    }

    /// Adds to the last round what removes the deleted rows from the table's files.
    func removeDeletedRows(from draft: inout TableDraft, in round: inout RoundResult) async throws {
        let positions: [LakeTable.Position] = round.positions
        guard goals.isEmpty, splittingUses.isEmpty, lacksDeletions(draft),
            hasNewRows(of: draft, below: { positions[Int($0)].nextOffset.rawValue })
        else { return }
        do {
            let (whole, partial) = try await filesWithDeletedRows(in: draft)
            let runs: OffsetRuns = deleted.runs
            func choose(_ rows: LiveRows, _: Int?) throws(LakeError) -> MergeJob.Choice {
                (try Self.numbers(of: rows, in: runs), [:])
            }
            let job: MergeJob = MergeJob(of: draft, in: lake, omitting: (.deletedRows, choose)) {
                false
            }
            draft = try await job.rewrite(partial)
            draft.metadata[.deletedRows] &+= whole.reduce(0) { $0 &+ $1.rowCount }
            draft.metadata[.deletionsRevision] = deleted.shownRevision
            round.replace(whole + job.change.removed, by: job.change.added)
        } catch let error as LakeError {
            draft.discard(round.change.added)
            throw error
        }
    }

    /// Returns the files that have only deleted rows, and those that have some.
    private func filesWithDeletedRows(in draft: TableDraft) async throws -> (
        whole: [DataFile], partial: [MergeJob.Piece]
    ) {
        let layers: [OffsetRuns.Layer] = deleted.runs.layers
        let pieces: [MergeJob.Piece]
        do throws(TableError) {
            pieces = try draft.rewrites { file, _ in
                let partitions: ClosedRange<Int64>? = file.integers(in: RecordColumn.partition.id)
                let offsets: ClosedRange<Int64> =
                    file.integers(in: RecordColumn.offset.id) ?? 0...Int64.max
                return layers.contains { layer in
                    partitions?.contains(Int64(layer.partition)) != false
                        && layer.offsets.ranges.contains { $0.overlaps(offsets) }
                }
            }
        } catch {
            throw LakeError(error)
        }
        let table: TableRows = try TableRows(of: draft.metadata, in: draft.folder)
        var found: (whole: [DataFile], partial: [MergeJob.Piece]) = ([], [])
        for piece in pieces {
            var counts: (deleted: Int, all: Int) = (0, 0)
            do throws(any Error) {
                var rows: LiveRows = try draft.open(piece.merge.files[0], of: piece, in: table)
                while !rows.isAtEnd, counts.deleted == 0 || counts.deleted == counts.all {
                    counts.deleted += try Self.numbers(of: rows, in: deleted.runs).count
                    counts.all += rows.numbers.count
                    rows.advance()
                }
            } catch let error as LakeError where error.isForeignForm {
                lake.context.log.warning(
                    "a file of another writer may keep deleted rows",
                    ["topic": draft.led.topic.name, "reason": error.reason])
                continue
            }
            if counts.deleted > 0, counts.deleted == counts.all {
                found.whole.append(piece.merge.files[0])
            } else if counts.deleted > 0 {
                found.partial.append(piece)
            }
            try await lake.runner.yield()
        }
        return found
    }

    /// Returns the numbers of the deleted rows in the present row group.
    private static func numbers(of rows: LiveRows, in runs: OffsetRuns) throws(LakeError) -> Set<
        Int
    > {
        var places: RowGroup = RowGroup(fields: placeFields)
        try rows.readAll(into: &places)
        let partitions: [Int64] = places.integers(of: 0)
        var numbers: Set<Int> = []
        try rows.forEachID { row, id in
            if runs.contains(
                id.offset, of: Int32(clamping: partitions[row]), epoch: Int32(clamping: id.epoch))
            {
                numbers.insert(row)
            }
        }
        return numbers
    }
}
