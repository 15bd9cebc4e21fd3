import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import RowPages
import Spooling
import Syscalls

/// A snapshot: the rows that were current at an offset.
///
/// The key index names their offsets if an ``IndexSearch`` can answer the filter, and otherwise a ``CurrentOffsets`` does. Only the records
/// at those offsets are decoded. If compaction has removed one of them meanwhile, the snapshot fails.
extension PartitionRows {
    /// A call works for so long on finding the offsets, and then answers with an empty page.
    private static let sliceMs: Int64 = 2000

    /// Returns nil if the page begins behind the snapshot, or if the index of a topic with `strom.changes` can list its rows.
    func currentRows(at snapshot: Offset) throws -> EncodedRows? {
        guard from ?? .zero < min(snapshot, end), !keepsChanges || !table.query.filter.isEmpty
        else { return nil }
        let log: Range<Offset> = try logRange()
        var start: Offset = try from ?? table.start(of: partition, log: log)
        guard start < min(snapshot, end) else { return nil }
        guard snapshot <= log.upperBound else {
            throw gone("ends at offset \(log.upperBound), before \(snapshot)")
        }
        try table.loadColumns()
        let found: IndexSearch.Rows? =
            start < log.lowerBound || table.passed != nil
            ? nil : try IndexSearch.rows(from: start, before: snapshot, log, for: self)
        if let hits = found?.hits { return try rows(of: hits, in: start..<min(snapshot, end)) }
        let listed: [Int64]? = found?.offsets
        guard listed != nil || !keepsChanges else { return nil }
        var unpruned: Range<Offset> = start..<min(snapshot, end)
        if listed == nil { unpruned = try firstUnpruned(in: unpruned) }
        start = unpruned.lowerBound
        next = start
        do {
            guard !unpruned.isEmpty,
                let wanted = try listed?.drop(while: { $0 < start.rawValue })
                    ?? currentOffsets(in: start..<snapshot, log)
            else { return try answer { _ in } }
            let limit: Int64 = unpruned.upperBound.rawValue
            guard let first = wanted.first, first < limit else {
                next = Offset(rawValue: limit)
                return try answer { _ in }
            }
            let range: Range<Int64> = first..<min(limit, wanted[wanted.endIndex - 1] + 1)
            let page: EncodedRows =
                first < log.lowerBound.rawValue
                ? try storedRows(in: range, of: Set(wanted), log, snapshot)
                : try rows(at: wanted, in: range, snapshot)
            // A lookup has named all offsets at once.
            if listed != nil, next.rawValue == range.upperBound { next = Offset(rawValue: limit) }
            return page
        } catch ClientError.refused(.offsetOutOfRange, _, _) {
            // Retention has just moved the log's start, which the next call sees.
            next = start
            return try answer { _ in }
        }
    }

    /// Returns those of some sorted offsets whose rows were no longer current at the request's end.
    ///
    /// An open transaction keeps the stable end where it is, so the calls of one statement share one search.
    func replaced(among offsets: [Int64]) throws -> [Int64] {
        let log: Range<Offset> = try logRange()
        var current: ArraySlice<Int64> = []
        return try offsets.filter { offset in
            current = current.drop { $0 < offset }
            while current.isEmpty {
                guard let found = try currentOffsets(in: Offset(rawValue: offset)..<end, log)
                else { continue }
                guard !found.isEmpty else { return true }
                current = found
            }
            return current.first != offset
        }
    }

    /// Continues the search for the offsets of the current rows, and returns the next ones; nil while it is unfinished.
    private func currentOffsets(in range: Range<Offset>, _ log: Range<Offset>) throws -> ArraySlice<
        Int64
    >? {
        let numbers: [Int64] = [
            Int64(partition), range.upperBound.rawValue,
            Int64(leaders.versions[Int(partition)].lossCount), Int64(table.topic.partitions.count),
        ]
        return try table.source.scans.use(
            ScanCache.Name(table.topic.id, numbers + (table.passed?.numbers ?? [])),
            for: table.call.user
        ) {
            (known: inout CurrentOffsets?) in
            let scan: CurrentOffsets =
                known.flatMap { $0.range.lowerBound <= range.lowerBound ? $0 : nil }
                ?? CurrentOffsets(of: partition, in: range, from: table.source)
            known = scan
            do {
                let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.sliceMs)
                guard try scan.proceed(in: table, logStart: log.lowerBound, until: deadline) else {
                    return nil
                }
                guard
                    try scan.isChecked
                        || table.source.describe(partition).compactedOffset
                            <= range.upperBound.rawValue
                else {
                    throw overtaken(range.upperBound)
                }
                scan.isChecked = true
                return try scan.offsets(from: range.lowerBound)
            } catch let error as SpoolError {
                known = nil
                throw TableReadError(
                    .noRoom, "the current rows of \(name) cannot be found: \(error)")
            }
        }
    }

    private func overtaken(_ snapshot: Offset) -> TableReadError {
        TableReadError(
            .offsetsLost, "compaction may have removed rows that \(name) had at offset \(snapshot)",
            advice: "Read the topic again. A higher min.compaction.lag.ms gives readers more time.")
    }

    private func storedRows(
        in range: Range<Int64>, of wanted: Set<Int64>, _ log: Range<Offset>, _ snapshot: Offset
    )
        throws -> EncodedRows
    {
        guard
            let stored = try table.upsertTable(
                of: partition, below: log.lowerBound, before: snapshot)
        else {
            throw table.gone(
                partition, lacks: Offset(rawValue: range.lowerBound), logStart: log.lowerBound)
        }
        return try rows(
            of: stored, in: range.clamped(to: 0..<log.lowerBound.rawValue), only: wanted.contains)
    }

    /// Answers with the records that the index has given.
    private func rows(of hits: [IndexSearch.Hit], in range: Range<Offset>) throws -> EncodedRows {
        try answer { page in
            next = range.upperBound
            for hit in hits where range ~= Offset(rawValue: hit.offset) {
                guard !page.isFull else { return next = Offset(rawValue: hit.offset) }
                try hit.show(key: hit.key, in: partition) { try page.addCurrent($0, at: $1) }
            }
        }
    }

    /// Fetches only around the wanted offsets, which may lie far apart.
    private func rows(at wanted: ArraySlice<Int64>, in range: Range<Int64>, _ snapshot: Offset)
        throws -> EncodedRows
    {
        try answer { page in
            var rest: ArraySlice<Int64> = wanted.prefix { $0 < range.upperBound }
            var byteCount: Int = 0
            while let first = rest.first, !page.isFull, byteCount < pageBytes {
                let reach: Int64 = first + Int64(pageBytes / Self.recordBytes)
                let near: Int64 = rest.prefix { $0 < reach }.last ?? first
                let size: Int = Int(near - first + 1) * Self.recordBytes
                byteCount += max(size, Self.fetchBytes / 64)
                let fetched: FetchedRecords = try table.fetch(
                    partition, from: Offset(rawValue: first), maxBytes: size, waitingMs: 500)
                let reached: Offset = try fetched.read(
                    Offset(rawValue: first)..<Offset(rawValue: range.upperBound),
                    reserving: table.memory
                ) { found, record in
                    guard let offset = rest.first else { return false }
                    guard found.offset.rawValue <= offset else { throw overtaken(snapshot) }
                    guard found.offset.rawValue == offset else { return true }
                    try page.addCurrent(record, at: RowOrigin(found, in: partition))
                    rest.removeFirst()
                    return !page.isFull
                }
                if let missed = rest.first, missed < reached.rawValue { throw overtaken(snapshot) }
                guard reached.rawValue > first else { break }
            }
            next = Offset(rawValue: rest.first ?? range.upperBound)
        }
    }
}
