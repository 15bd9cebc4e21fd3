import ClusterMetadata
package import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import RowPages
import Syscalls

/// The rows that a statement deletes.
package struct FoundRows {
    package let runs: OffsetRuns
    /// Nil without a filter, for which no row is read.
    package let count: Int64?
    /// By partition, the offset below which neither the log nor the lake table has a deleted row.
    package let cleanEnds: [Int64]
}

/// Finds the records of the rows that meet a filter, as a bounded read would get them.
///
/// A run also takes the offsets behind a match that have no row, such as markers, so that runs are few. It does that only
/// below the first open transaction, whose records may become rows. A long search goes on in the next call.
struct RowSearch {
    /// What is known of the records below the first open transaction of each partition.
    private final class Progress: CachedScan {
        let query: RowQuery
        let columns: TableColumns
        var partitions: [Int32: Matches] = [:]
        let isComplete: Bool = false
        let usesDisk: Bool = false

        init(of table: OpenTable) { (query, columns) = (table.query, table.columns) }

        var byteCount: Int { partitions.values.reduce(4096) { $0 + 64 + 16 * $1.runs.count } }
        /// It grows while the search gets on.
        var position: Int64 { partitions.values.reduce(0) { $0 &+ $1.next.rawValue } }
    }

    /// The matches in the offsets of one partition below `next`.
    private struct Matches {
        var next: Offset
        var runs: [Range<Int64>] = []
        var count: Int64 = 0
        /// Whether the last run may grow up to the next row.
        var isOpen: Bool = false

        mutating func extend(to end: Int64) {
            guard isOpen, let last = runs.last, last.upperBound < end else { return }
            runs[runs.count - 1] = last.lowerBound..<end
        }

        mutating func add(_ offset: Int64, isMatch: Bool) {
            let follows: Bool = isOpen || runs.last?.upperBound == offset
            extend(to: offset)
            isOpen = isMatch
            guard isMatch else { return }
            count += 1
            if follows { extend(to: offset + 1) } else { runs.append(offset..<offset + 1) }
        }
    }

    /// Gives the table for one page, so that the memory of the last page is free.
    let open: () throws -> OpenTable
    private let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.sliceMs)

    /// A call searches for so long, and then asks its client to come again.
    private static let sliceMs: Int64 = 5000
    /// The metadata has no room for more, so the search ends there.
    private static let maxRuns: Int = 100_000

    init(_ open: @escaping () throws -> OpenTable) { self.open = open }

    /// Returns the rows that meet the filter; nil if they have too many runs.
    func rows() throws -> FoundRows? {
        let table: OpenTable = try open()
        let leaders: any TableLeaders = try table.source.leaders()
        try table.require(id: leaders.id)
        let logs: [Range<Offset>] = try leaders.stableRanges(of: nil)
        let readsAll: Bool = !table.query.filter.isEmpty
        let stable: [Matches] = try continuing(table, leaders, as: -1) { progress in
            var runCount: Int = progress.partitions.values.reduce(0) { $0 + $1.runs.count }
            return try zip(leaders.partitions, logs).map { partition, log in
                guard readsAll else {
                    return Matches(next: log.upperBound, runs: [0..<log.upperBound.rawValue])
                }
                var own: Matches =
                    try progress.partitions[partition]
                    ?? Matches(next: table.start(of: partition, log: log))
                defer { progress.partitions[partition] = own }
                let others: Int = runCount - own.runs.count
                while own.next < log.upperBound, others + own.runs.count <= Self.maxRuns {
                    try checkTime(table)
                    try readPage(of: partition, before: log.upperBound, passing: nil, into: &own)
                }
                runCount = others + own.runs.count
                return own
            }
        }
        guard stable.reduce(0, { $0 + $1.runs.count }) <= Self.maxRuns else { return nil }
        var layers: [OffsetRuns.Layer] = []
        var count: Int64 = 0
        for (partition, var own) in zip(leaders.partitions, stable) {
            let writes: DescribeTableResponse.Partitions = try table.source.describe(
                partition, withWrites: true)
            let end: Offset = Offset(rawValue: writes.writtenEnd)
            while own.next < end {
                guard own.runs.count <= Self.maxRuns else { return nil }
                try readPage(
                    of: partition, before: end, passing: PassedTransactions(writes), into: &own)
            }
            let version: LogVersion = leaders.versions[Int(partition)]
            layers.append(
                OffsetRuns.Layer(
                    partition: partition, epoch: version.epoch.rawValue,
                    lossCount: version.lossCount, RangeSet(own.runs)))
            count += own.count
        }
        let isLakeClean: Bool =
            try table.deleted.map {
                try table.snapshot()?.deletionsRevision ?? .max >= $0.shownRevision
            }
            ?? true
        return FoundRows(
            runs: OffsetRuns(layers), count: readsAll ? count : nil,
            cleanEnds: logs.map { isLakeClean ? $0.lowerBound.rawValue : 0 })
    }

    /// Counts the rows of an open transaction, and throws if one does not meet the filter.
    func countNewRows(of producer: ProducerID, from firsts: [Int32: Offset]) throws -> Int64 {
        let table: OpenTable = try open()
        let leaders: any TableLeaders = try table.source.leaders()
        let ends: [Int32: Result<Offset, ClientError>] = leaders.offsets(
            .end, of: Array(firsts.keys), .readUncommitted)
        return try continuing(table, leaders, as: producer.rawValue, firsts) { progress in
            for (partition, first) in firsts.sorted(by: { $0.key < $1.key }) {
                let end: Offset = try ends[partition]?.get() ?? first
                var own: Matches = progress.partitions[partition] ?? Matches(next: first)
                defer { progress.partitions[partition] = own }
                while own.next < end {
                    try checkTime(table)
                    let page: OpenTable = try open()
                    page.passed = PassedTransactions(end: end, transactions: [(producer, first)])
                    let (rows, next) = try page.places(
                        in: page.fetch(
                            partition, from: own.next, maxBytes: PartitionRows.fetchBytes),
                        own.next..<end, of: partition, by: producer)
                    if let stray = rows.first(where: { !$0.isMatch }) {
                        throw TableReadError(
                            .badData,
                            "the new row at offset \(stray.offset) of partition \(partition) does not meet the filter of the rows that it replaces"
                        )
                    }
                    (own.next, own.count) = (next, own.count + Int64(rows.count))
                }
            }
            return progress.partitions.values.reduce(0) { $0 + $1.count }
        }
    }

    /// Calls `body` with the progress of the same search in earlier calls.
    private func continuing<Result>(
        _ table: OpenTable, _ leaders: any TableLeaders, as kind: Int64,
        _ starts: [Int32: Offset] = [:], _ body: (Progress) throws -> Result
    ) throws -> Result {
        try table.loadColumns()
        // A table without rows would take any filter.
        _ = try RowSelection.learningColumns(of: table) { try RowSelection(of: table).filter() }
        let numbers: [Int64] =
            [.min, kind, table.deleted?.shownRevision ?? 0, Int64(table.query.filter.hashValue)]
            + leaders.versions.map { Int64($0.lossCount) } + starts.values.map(\.rawValue).sorted()
        let result: Result? = try table.source.scans.use(
            ScanCache.Name(table.topic.id, numbers), for: table.call.user
        ) { (known: inout Progress?) in
            let progress: Progress =
                known.flatMap { $0.query == table.query && $0.columns == table.columns ? $0 : nil }
                ?? Progress(of: table)
            known = progress
            let before: Int64 = progress.position
            do { return try body(progress) } catch ClientError.refused(
                .throttlingQuotaExceeded, _, _) where progress.position != before
            {
                // Clients give up on a quota after their timeout, but not on a search that gets on.
                throw unfinished(table)
            }
        }
        guard let result else { throw unfinished(table) }
        return result
    }

    private func readPage(
        of partition: Int32, before end: Offset, passing passed: PassedTransactions?,
        into own: inout Matches
    ) throws {
        var request: PageRequest = PageRequest(partition: partition)
        (request.from, request.end, request.passed) = (own.next, end, passed)
        // What retention takes meanwhile needs no run.
        request.skipsLostOffsets = true
        let page: PartitionPage = try PartitionRows(open(), request).page()
        let isWhole: Bool = passed == nil && page.missedOffsetCount == nil
        if !isWhole || page.prunedOffsetCount > 0 { own.isOpen = false }
        for row in page.rows.places {
            own.add(row.offset, isMatch: row.isMatch)
            if !isWhole { own.isOpen = false }
        }
        own.extend(to: page.next.rawValue)
        own.next = page.next
    }

    private func checkTime(_ table: OpenTable) throws {
        if Instant.now() >= deadline { throw unfinished(table) }
    }

    private func unfinished(_ table: OpenTable) -> TableReadError {
        TableReadError(
            .unfinished, "topic \(table.topic.name) is being searched", advice: "Repeat the call.")
    }
}

extension OpenTable {
    /// Applies the filter to the first records of a range that are no rows yet: those of one producer, or all.
    func places(
        in fetched: borrowing FetchedRecords, _ range: Range<Offset>, of partition: Int32,
        by producer: ProducerID?
    ) throws -> (rows: [RowPage.Place], next: Offset) {
        try call.proceed()
        try loadColumns()
        var next: Offset = range.lowerBound
        let rows: EncodedRows = try RowSelection.answer(of: self, extra: []) { page in
            next = try fetched.read(range, marks: true, reserving: memory) { found, record in
                guard producer == nil || found.producerID == producer else { return true }
                let place: RowOrigin = RowOrigin(found, in: partition)
                try page.add(record, at: place, as: .insert, causedBy: place)
                return !page.isFull
            }
        }
        return (rows.places, next)
    }
}
