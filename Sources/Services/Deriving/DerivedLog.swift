import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import MergeEngines
import ServiceToolkit
import Spooling
import Syscalls

/// What the leader of a derived partition remembers between two steps.
///
/// It holds for one leader epoch, and only while nothing else appends. A new one needs nothing but a log whose records
/// are all committed.
final class DerivedLog {
    let replica: Replica
    let epoch: LeaderEpoch
    private(set) var end: Offset
    /// The latest rows of a merged table.
    ///
    /// It has all that may not be committed, because the index may lack those. It also keeps committed ones, so that
    /// a key that changes often needs no lookup. They stay true, because the table is only compacted.
    private var recentRows: [KeyHash: MergedRow] = [:]
    /// The size of those rows.
    private(set) var recentBytes: Int = 0
    /// The high watermark when this round began.
    private(set) var committedEnd: Offset
    /// The end of the last append that came without its rows.
    private var unknownEnd: Offset = .zero
    /// The purges of the parent under which a child has copied so far.
    var purge: PurgeMark = .none
    /// Nil unless it is the first child of its parent in a topic's first rescaling.
    var check: PlacementCheck?
    /// The time of this leader's last append.
    private(set) var appendedAt: Timestamp?
    /// Nil unless its table expires rows.
    var expiry: ExpiryScan?
    /// Whether its last page had the tombstone of an expired row, for which even the engine `last` needs old rows.
    var expectsExpiry: Bool = false
    /// How far the tier had a child's parent when this leader began.
    var tieredEnd: Offset?
    /// How many changes were merged lately, and the size of their rows.
    private var lately: (changeCount: Int, byteCount: Int) = (0, 0)
    private var lastByteCount: Int = 0
    /// The appends that may not be committed yet, oldest first.
    private var appends: [(end: Offset, byteCount: Int)] = []

    /// Nil while the log has records that are not committed.
    init?(_ replica: Replica, _ ends: LeaderEnds) {
        guard ends.highWatermark == ends.end else { return nil }
        self.replica = replica
        epoch = ends.epoch
        end = ends.end
        committedEnd = ends.end
    }

    /// The size of what is not known to be committed.
    var byteCount: Int { appends.reduce(0) { $0 + $1.byteCount } }

    /// What a change has lately added to the log on average, which its producer's quota must cover.
    var rowBytes: Int { lately.byteCount / max(lately.changeCount, 1) }

    /// Counts the last append for ``rowBytes``; earlier ones count half with each page.
    func note(changeCount: Int) {
        lately = (lately.changeCount / 2 + changeCount, lately.byteCount / 2 + lastByteCount)
    }

    /// Notes what is committed, and returns false if the log has changed otherwise than by ``append(_:_:now:)``.
    func follow(_ replica: Replica, _ ends: LeaderEnds) -> Bool {
        guard replica === self.replica, ends.epoch == epoch, ends.end == end else { return false }
        appends.removeAll { $0.end <= ends.highWatermark }
        committedEnd = ends.highWatermark
        return true
    }

    /// Whether its replica still leads in its epoch, ends where it does, and has committed no more.
    var isCurrent: Bool {
        replica.leaderEnds.map {
            $0.epoch == epoch && $0.end == end && $0.highWatermark == committedEnd
        } ?? false
    }

    /// Whether each key's latest row is a recent one or committed.
    var knowsOldRows: Bool { unknownEnd <= committedEnd }

    /// Returns nil if the index must be asked; only it knows whether compaction has removed a committed tombstone.
    func recentRow(of key: KeyHash) -> MergedRow? {
        recentRows[key].flatMap { $0.value != nil || $0.offset >= committedEnd ? $0 : nil }
    }

    /// Leaves the committed rows to the index.
    func forgetCommittedRows() {
        recentRows = appends.isEmpty ? [:] : recentRows.filter { $1.offset >= committedEnd }
        recentBytes = recentRows.values.reduce(0) { $0 + $1.byteCount }
    }

    /// Reads a committed row; it is empty if compaction or retention has removed its record.
    func row(at offset: Offset) throws(ReadError) -> MergedRow {
        var row: MergedRow = MergedRow()
        guard offset >= replica.leaderEnds?.start ?? .zero else { return row }
        let page: CommittedPage = try CommittedPage(
            replica.readCommitted(at: offset, in: epoch, maxBytes: 1))
        _ = try page.forEachRecord(from: offset) { record, _, own in
            if own == offset { row = MergedRow(record) }
            return false
        }
        return row
    }

    /// Appends batches that have ended, with the rows that they contain; without those, any recent row may be outdated.
    func append(
        _ batches: consuming DerivedBatches, _ rows: [KeyHash: MergedRow]? = [:], now: Timestamp
    )
        throws(ReplicaError) -> Bool
    {
        var batches: DerivedBatches = batches
        precondition(batches.start == end, "the batches do not continue the log")
        assert(rows?.values.contains { $0.offset < end } != true, "a row is older than its batches")
        guard batches.next > end, try batches.append(to: replica, in: epoch, now: now) else {
            return false
        }
        end = batches.next
        appendedAt = now
        lastByteCount = batches.byteCount
        if rows == nil { (recentRows, recentBytes, unknownEnd) = ([:], 0, end) }
        let rows: [KeyHash: MergedRow] = rows ?? [:]
        appends.append(
            (end, rows.values.reduce(batches.byteCount) { $0 + $1.byteCount }))
        for (key, row) in rows {
            recentBytes +=
                row.byteCount - (recentRows.updateValue(row, forKey: key)?.byteCount ?? 0)
        }
        return true
    }
}

/// The committed records that a source has from a derived log's end on.
struct SourcePage {
    let log: DerivedLog
    let answer: ReadSourceResponse.Partitions

    var partition: Int32 { log.replica.partition.partition.rawValue }

    /// Passes the records to `take` until it refuses one, and returns where to go on.
    func read(_ take: (borrowing Record, RecordBatchHeader, Offset) -> Bool) throws(ReadError)
        -> Offset
    {
        let page: CommittedPage = CommittedPage(batches: answer.batches, isValidated: true)
        let (next, isWhole) = try page.forEachRecord(from: log.end, take)
        return isWhole ? Offset(rawValue: answer.nextOffset) : next
    }

    /// Returns the batches with the records whose keys belong in a child.
    func copies(placedBy keyFilter: PartitionKeyFilter) throws(ReadError) -> DerivedBatches {
        var batches: DerivedBatches = DerivedBatches(from: log.end)
        let next: Offset = try read { record, header, offset in
            guard let key = record.key, keyFilter.has(key) else { return true }
            batches.codec = header.attributes.compression ?? .none
            batches.add(
                like: record, at: offset,
                timestamp: header.timestamp(ofDelta: record.timestampDelta),
                value: record.value)
            return true
        }
        batches.end(at: next)
        return batches
    }
}
