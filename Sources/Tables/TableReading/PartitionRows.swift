import ClusterMetadata
import Configuration
import KafkaClient
import KafkaProtocol
import RowPages

/// Makes one page of a partition's rows, choosing between its log, its key index and its lake table.
///
/// A broker keeps only caches between pages, so any broker can serve the next one. In return the reader brings back what
/// shows that its offset still means the same: the topic's id, the log's version and a ``ReadOrigin``. The invariant is that
/// a reader gets either the rows that it would have got without retention, compaction and rescaling, or an error.
final class PartitionRows {
    let table: OpenTable
    let request: PageRequest
    let leaders: any TableLeaders
    /// Where the following page begins.
    var next: Offset = .zero
    /// Nil unless the topic is keyed.
    var origin: ReadOrigin?
    /// Where the records that the caller has read cease to be those of the log, if it has lost some.
    var divergence: Offset?
    /// It is 0 once the call has waited.
    private var maxWaitMs: Int32
    /// The answer to the fetch that has waited, and where that began.
    private var awaited: FetchedRecords?
    private var awaitedStart: Offset?
    /// The end of the log, if a fetch has told it.
    private var logEnd: Offset?
    private var prunedCount: Int64 = 0

    /// The records of a fetch of this size mostly fit into one page, whose columns the allocator can reuse for the next.
    static let fetchBytes: Int = 512 << 10
    /// A short range is fetched with this estimate for each offset.
    static let recordBytes: Int = 256

    init(_ table: OpenTable, _ request: PageRequest) throws {
        precondition(request.from ?? .zero <= request.end, "a range ends after its start")
        self.table = table
        self.request = request
        (origin, maxWaitMs) = (request.origin, request.maxWaitMs)
        // A reader who goes further would never get the records of those transactions, and changes need all of them.
        if let passed = request.passed, request.end <= passed.end,
            !request.wantsChanges || request.snapshot ?? .zero >= request.end
        {
            (table.passed, maxWaitMs) = (passed, 0)
        }
        if let planned = request.deletionsRevision { try table.require(deletionsRevision: planned) }
        leaders = try table.source.leaders()
        try leaders.require(partition)
        try table.requirePartitions(count: leaders.partitions.count)
    }

    var partition: Int32 { request.partition }
    var from: Offset? { request.from }
    var end: Offset { request.end }
    /// What this page may fetch; each call brings its filter along, so a long filter gets larger pages.
    var pageBytes: Int { min(max(Self.fetchBytes, 16 * table.query.filter.utf8.count), 2 << 20) }
    var name: String { "partition \(partition) of \(table.topic.name)" }

    func page() throws -> PartitionPage {
        var version: LogVersion = leaders.versions[Int(partition)]
        var missedCount: Int64?
        let rows: EncodedRows
        do {
            version = try checkedVersion()
            try awaitEnd()
            rows = try chosenRows()
            assert(readsChanges || next >= from ?? .zero, "only a lost offset leads a reader back")
        } catch let lost as TableReadError where lost.kind == .offsetsLost {
            guard request.skipsLostOffsets, let from else { throw lost }
            rows = try emptyPage(after: lost, at: from)
            missedCount = max(0, next.rawValue - from.rawValue)
        }
        let last: Offset = try logEnd ?? logRange().upperBound
        let hasCurrentRows: Bool = from ?? .zero < min(request.snapshot ?? .zero, next)
        let warning: String? = hasCurrentRows ? table.warningOfKeys(recounts: false) : nil
        // The reads name the topic, which may have been deleted and created again meanwhile.
        try table.require(id: table.source.topicID())
        return PartitionPage(
            rows: rows, next: next, end: max(last, next), leader: leaders.leaders[Int(partition)],
            version: version, origin: table.hasOrigins ? origin : nil, passed: table.passed,
            missedOffsetCount: missedCount, prunedOffsetCount: prunedCount, warningOfKeys: warning)
    }

    /// Asks for the offsets of the partition's committed records.
    func logRange() throws -> Range<Offset> {
        let stable: Range<Offset> = try leaders.stableRanges(of: [partition])[0]
        return stable.lowerBound..<max(stable.upperBound, table.passed?.end ?? .zero)
    }

    /// Whether the key index has the old rows; it has none behind an open transaction.
    var keepsChanges: Bool { table.configuration.definition.keepsChanges && table.passed == nil }

    var readsChanges: Bool { keepsChanges && (request.wantsChanges || request.snapshot != nil) }

    private func chosenRows() throws -> EncodedRows {
        guard table.configuration.definition.keepsChanges || !request.wantsChanges,
            table.isKeyed || request.snapshot == nil
        else {
            throw TableReadError(
                .conflict, "topic \(table.topic.name) keeps no old rows",
                advice: "Give it the settings cleanup.policy=compact and strom.changes=true.")
        }
        if let snapshot = request.snapshot, let page = try currentRows(at: snapshot) { return page }
        return try readsChanges ? changes() : records()
    }

    /// Returns the first part of `range` in which the filter may find rows; it is empty and at the end if there is none.
    func firstUnpruned(in range: Range<Offset>) throws -> Range<Offset> {
        guard let pruned = try PrunedOffsets.find(for: self, in: range) else { return range }
        let first: Range<Int64> = pruned.firstPart(
            of: range.lowerBound.rawValue..<range.upperBound.rawValue, in: partition)
        prunedCount = first.lowerBound - range.lowerBound.rawValue
        // The reader has moved on, which it should hear at once.
        if prunedCount > 0 { maxWaitMs = 0 }
        return Offset(rawValue: first.lowerBound)..<Offset(rawValue: first.upperBound)
    }

    /// Answers with the rows that `fill` adds.
    func answer(_ fill: (RowPage) throws -> Void) throws -> EncodedRows {
        let causes: [String] =
            request.wantsChanges || request.snapshot != nil
            ? ["__change_offset", "__change_timestamp"] : []
        return try RowSelection.answer(of: table, extra: ["__change"] + causes, fill)
    }

    /// Fetches records; if there are none yet, it may suspend the request, which then makes its page again.
    func fetch(from start: Offset, maxBytes: Int, reusing spare: SpareFrame? = nil) throws
        -> FetchedRecords
    {
        let fetched: FetchedRecords
        if awaitedStart == start, let known = awaited.take() {
            fetched = known
        } else {
            fetched = try table.fetch(partition, from: start, maxBytes: maxBytes, reusing: spare)
        }
        logEnd = fetched.isEmpty ? start : fetched.end
        guard fetched.isEmpty, maxWaitMs > 0, start < end else { return fetched }
        try table.source.suspend(
            fetching: partition, from: start, maxBytes: maxBytes, maxWaitMs: maxWaitMs
        ) { [self] pending in
            // After an error the fetch is repeated without a wait, which tells what is wrong.
            awaited = try? table.admitting(pending)
            (awaitedStart, logEnd, maxWaitMs) = (start, nil, 0)
            return try page()
        }
        return fetched
    }

    func gone(_ what: String) -> TableReadError { table.gone(partition, what) }

}
