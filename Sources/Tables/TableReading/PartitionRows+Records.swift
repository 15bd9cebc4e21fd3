import ClusterMetadata
import Configuration
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import RowPages
import SchemaFormats
import ServiceMessages

/// A row for each record, from the log or, below the log's start, from the lake table.
extension PartitionRows {
    /// Tries the log first, and the lake only if that fails, because retention can move the log's start at any time.
    func records() throws -> EncodedRows {
        let first: Offset = try from ?? table.start(of: partition, log: logRange())
        var range: Range<Offset> = first..<max(first, end)
        if origin == nil, request.snapshot == nil, table.hasOrigins {
            origin = try newOrigin(at: first)
        }
        // Deleted rows are no loss to a reader, even if their records are gone.
        if table.deleted != nil,
            leaders.versions[Int(partition)].lossCount
                == table.topic.partition(partition)?.lossCount
        {
            let live: Int64 = table.deletedOffsets(of: partition).firstGap(from: first.rawValue)
            range = min(Offset(rawValue: live), range.upperBound)..<range.upperBound
        }
        // The changes of a keyed topic include those that its upsert table no longer has.
        if !table.isKeyed { range = try firstUnpruned(in: range) }
        let start: Offset = range.lowerBound
        if range.isEmpty, start > first {
            next = start
            try table.loadColumns()
            return try answer { _ in }
        }
        do {
            let count: Int = Int(
                min(
                    range.upperBound.rawValue - start.rawValue,
                    Int64(pageBytes / Self.recordBytes)))
            let spare: SpareFrame =
                table.source.plans.take(of: table.topic.id) { _ in true } ?? SpareFrame()
            let fetched: FetchedRecords = try fetch(
                from: start, maxBytes: max(1, count * Self.recordBytes), reusing: spare)
            let page: EncodedRows = try rows(of: fetched, in: range)
            spare.keep(fetched)
            table.source.plans.keep(spare, of: table.topic.id, byteCount: spare.byteCount)
            return page
        } catch ClientError.refused(.offsetOutOfRange, _, _) {
            let log: Range<Offset> = try logRange()
            guard start < log.lowerBound else { throw gone("ends before offset \(start)") }
            return try storedRows(
                in: start.rawValue..<min(range.upperBound, log.lowerBound).rawValue,
                before: log.lowerBound)
        }
    }

    /// Only a reader who has seen nothing yet can take the lake table's rows for all that came before the log.
    private func newOrigin(at first: Offset) throws -> ReadOrigin {
        let log: Range<Offset> = try logRange()
        let last: Offset = min(end, log.upperBound)
        let isAtStart: Bool =
            try first == .zero
            || !table.isKeyed && first < log.lowerBound
                && first == table.start(of: partition, log: log)
        let compactedEnd: Int64 =
            table.isKeyed ? try table.source.describe(partition).compactedOffset : 0
        return ReadOrigin(
            compactedEnd: Offset(rawValue: compactedEnd),
            log: (isAtStart ? min(log.lowerBound, last) : .zero)..<last)
    }

    /// The records that are missing below this offset were deleted before the reader began, so they are none of its rows.
    private var settledEnd: Int64 { origin?.log.lowerBound.rawValue ?? 0 }

    private func rows(of fetched: borrowing FetchedRecords, in range: Range<Offset>) throws
        -> EncodedRows
    {
        try table.loadColumns()
        if !fetched.isEmpty { try checkDeletes(before: fetched, from: range.lowerBound) }
        return try answer { next = try table.add(fetched, in: range, of: partition, to: $0) }
    }

    /// Reads what only the lake table still has.
    private func storedRows(in range: Range<Int64>, before logStart: Offset) throws -> EncodedRows {
        let lost: TableReadError = table.gone(
            partition, lacks: Offset(rawValue: range.lowerBound), logStart: logStart)
        guard !table.isKeyed else {
            // A reader who has had records of the log would miss the deletes that the table has applied since.
            guard let log = origin?.log, range.lowerBound < log.lowerBound.rawValue,
                let stored = try table.upsertTable(
                    of: partition, below: log.lowerBound, before: log.upperBound)
            else { throw lost }
            let older: Range<Int64> = range.clamped(to: 0..<log.lowerBound.rawValue)
            guard table.topic.keyFilter(of: partition) != nil else {
                return try rows(of: stored, in: older)
            }
            // Only their keys tell which rows a rescaling has moved away.
            try table.loadColumns()
            var own: Set<Int64> = []
            let end: Int64 = try table.readKeys(
                of: stored, older, in: partition, by: TopicKeys(table.supplier(of: .key))
            ) { row, _ in own.insert(row.offset) }
            return try rows(of: stored, in: older.lowerBound..<end, only: own.contains)
        }
        guard let stored = try table.snapshot(),
            let offsets = try stored.offsets(of: partition, since: .min),
            offsets.lowerBound <= range.lowerBound
        else { throw lost }
        let part: Range<Int64> =
            range.lowerBound < settledEnd ? range.clamped(to: 0..<settledEnd) : range
        guard offsets ~= range.lowerBound else {
            guard range.lowerBound < settledEnd else { throw lost }
            next = Offset(rawValue: part.upperBound)
            try table.loadColumns()
            return try answer { _ in }
        }
        return try rows(of: stored, in: part.clamped(to: offsets))
    }

    /// Answers with the first rows of a range of the lake table.
    func rows(
        of stored: any LakeSnapshot, in range: Range<Int64>,
        only isWanted: (Int64) -> Bool = { _ in true }
    )
        throws -> EncodedRows
    {
        try table.loadColumns(likeSnapshot: true)
        return try answer { page in
            try table.addStored(to: page, from: stored) { rows in
                let found = try stored.read(
                    range, of: partition, maxBytes: RowPage.usualBytes, only: isWanted, into: &rows)
                if !table.isKeyed, stored.hasLostOffsets, found.next > settledEnd,
                    Set(found.offsets).count < found.next - range.lowerBound
                        - table.deletedCount(in: range.lowerBound..<found.next, of: partition)
                {
                    throw gone(
                        "may lack records before offset \(found.next), because some were deleted before its table had them"
                    )
                }
                next = Offset(rawValue: found.next)
            }
        }
    }
}
