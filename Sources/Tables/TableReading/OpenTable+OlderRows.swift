import ClusterMetadata
import Configuration
import Fields
import KafkaProtocol
import LakeColumns
import Parquet
import RecordText
import RowPages
import SchemaClient
import SchemaFormats
import ServiceMessages

/// The rows that retention has deleted from the log, and that the topic's lake table still has.
///
/// An append table has a row for each record, so a reader gets its rows up to the log's start. An upsert table has only
/// the last row of each key, as a compacted log would. So below the log's start, its rows stand for all records.
extension OpenTable {
    /// Whether retention can leave a row only in the topic's upsert table.
    var mayRetireRows: Bool {
        isKeyed && lakeTable != nil
            && configuration.cleanupPolicy.contains(.delete)
    }

    /// Returns the offsets from the lake table's first row to its position; nil if it has no row before the log.
    func olderRows(of partition: Int32, before logStart: Offset) throws -> Range<Int64>? {
        guard logStart > .zero, let snapshot = try snapshot() else { return nil }
        // A rescaling copies keys into a new partition. Until the table has read those copies, it has their rows under the old one.
        if lakeTable?.pointer.position(partition).nextOffset ?? .zero
            < topic.copiedEnd(of: partition)
        {
            throw rescaling
        }
        let stored: Range<Int64>? =
            isKeyed
            ? try snapshot.upsertPosition(of: partition, withRowsBelow: logStart.rawValue).map {
                0..<$0
            }
            : try snapshot.offsets(of: partition, since: .min)
        return stored.flatMap { $0.lowerBound < logStart.rawValue ? $0 : nil }
    }

    /// The first offset that a reader of a partition with this log gets.
    func start(of partition: Int32, log: Range<Offset>) throws -> Offset {
        try olderRows(of: partition, before: log.lowerBound).map { Offset(rawValue: $0.lowerBound) }
            ?? log.lowerBound
    }

    /// Throws if the values in the lake table must not be shown, or may be out of date.
    ///
    /// An upsert table that `isBehind` the log's start has missed records, and will count them in its next commit.
    func requireServable(_ snapshot: any LakeSnapshot, isBehind: Bool = false) throws {
        // Files may have been written under other settings, with other names for masked fields.
        guard masks.isEmpty else {
            throw TableReadError(
                .masked,
                "strom.api.masked.fields applies to topic \(topic.name), so the rows that only its lake table has cannot be read",
                advice:
                    "Begin at a later time, or at the logStartOffset of the table's description.")
        }
        guard isKeyed, isBehind || snapshot.hasUnsettledLosses else { return }
        throw TableReadError(
            .conflict,
            "records of topic \(topic.name) were deleted before its lake table had them, so the rows that only that table has may be out of date",
            advice:
                "Accept these rows with `strom lake flush \(topic.name)` and `strom lake settle \(topic.name)`, or give them up with `strom lake drop \(topic.name)`."
        )
    }

    /// The error for an offset that neither the log nor the table has.
    func gone(_ partition: Int32, lacks offset: Offset, logStart: Offset) -> TableReadError {
        gone(partition, "no longer has offset \(offset); its log begins at \(logStart)")
    }

    func gone(_ partition: Int32, _ what: String) -> TableReadError {
        TableReadError(
            .offsetsLost, "partition \(partition) of \(topic.name) \(what)",
            advice:
                "The table's description has the offsets at which a reader can begin. With lostOffsets=skip, a reader of records goes on at the nearest one."
        )
    }

    /// Returns the version of the upsert table that has all rows of a partition below `logStart`, as they were before `end`.
    func upsertTable(of partition: Int32, below logStart: Offset, before end: Offset) throws
        -> (any LakeSnapshot)?
    {
        guard let stored = try olderRows(of: partition, before: logStart),
            let snapshot = try snapshot()
        else {
            return nil
        }
        try requireServable(snapshot, isBehind: stored.upperBound < logStart.rawValue)
        guard let position = snapshot.rewind(before: end.rawValue, in: partition),
            position >= logStart.rawValue
        else {
            throw TableReadError(
                .offsetsLost,
                "neither the log of \(topic.name) nor its lake table has the rows of partition \(partition) as they were at offset \(end)",
                advice: "Read the topic again, up to its present end.")
        }
        return snapshot
    }

    /// Shows the keys of the first rows in a range of an upsert table, and returns where the next ones begin.
    ///
    /// It skips keys that a rescaling has moved away, because the table moves their rows only in a later version.
    func readKeys(
        of snapshot: any LakeSnapshot, _ range: Range<Int64>, in partition: Int32,
        by keys: TopicKeys,
        _ take: (LakeOnlyKey, _ rowKey: [UInt8]?) throws -> Void
    ) throws -> Int64 {
        var notes: KeyStatistics = newNotes(partition)
        defer { source.note(notes) }
        try memory.need(RowGroup.fullByteCount, for: .fetched)
        let keyFilter: PartitionKeyFilter? = topic.keyFilter(of: partition)
        var byteCount: Int = 0
        defer { call.charge(read: byteCount) }
        return try snapshot.readKeys(range, of: partition, maxBytes: RowPage.usualBytes) {
            // Its offset and its time count too.
            byteCount += 16 + ($0.key?.count ?? 0)
            guard let key = $0.key else { return try take($0, nil) }
            guard keyFilter?.has(key) != false else { return }
            try take($0, keys.rowKey(of: key, header: $0.header))
            unsafe notes.add(key.span.bytes, keys.form, at: $0.offset)
        }
    }

    /// Adds rows that `read` takes from the table; the columns must have been loaded like those of the snapshot.
    func addStored(
        to page: RowPage, from snapshot: any LakeSnapshot,
        found: [(lookup: Int, positions: [RowPage.Position])]? = nil,
        read: (inout RowGroup) throws -> Void
    ) throws {
        try page.add(stored: storedRows(of: snapshot, read: read), found: found)
    }

    /// Returns the rows that `read` takes from the table, with the values that their records would give today's columns.
    func storedRows(of snapshot: any LakeSnapshot, read: (inout RowGroup) throws -> Void) throws
        -> RowGroup
    {
        try requireServable(snapshot)
        try memory.need(RowGroup.fullByteCount, for: .fetched)
        let stored: TableColumns = columns.withFormer
        var rows: RowGroup = RowGroup(fields: stored.fields)
        try read(&rows)
        call.charge(read: rows.byteCount)
        try snapshot.fillDefaults(of: &rows, as: stored, supplier)
        for part in RecordPart.allCases where try isPlainJSON(part) {
            guard let newest = try newestSchema(of: part), let id = newest.registered.id else {
                continue
            }
            snapshot.fillColumns(of: &rows, as: stored, part: part, by: newest.schema, id: id)
        }
        guard stored != columns else { return rows }
        var joined: RowGroup = RowGroup(fields: columns.fields)
        do throws(JoinError) { try joined.append(rows, joining: columns.formerLeaves) } catch {
            throw TableReadError(
                .badData,
                "a row that only the lake table of \(topic.name) has does not fit the new type of \(error.column)",
                advice:
                    "Begin at a later time, or at the logStartOffset of the table's description.")
        }
        return joined
    }
}
