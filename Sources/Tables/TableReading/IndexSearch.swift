import ClusterMetadata
import Encoding
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyLookups
import KeyedTables
import LakeColumns
import RecordText
import RowPages
import ServiceMessages

/// Finds the rows of a snapshot that can pass a filter, by asking the key index for its ``KeyCondition``.
///
/// The index knows the rows of now, and the snapshot may be older. A key had the same row then if its newest record lies
/// before the snapshot. A row that had a field's value may have lost it by any later record, so a search by a field
/// counts only while the partition has no such record. In each other case, and while the index is unfinished, the caller scans.
///
/// It waits in a `PlanPool` between pages, and so holds nothing of a call.
final class IndexSearch {
    /// A row with its record, or with an empty body if the log must give that.
    typealias Hit = LookUpKeysResponse.Hits

    /// The sorted offsets of some rows, with their records if this call has got all of them.
    typealias Rows = (offsets: [Int64], hits: [Hit]?)

    /// All that the condition depends on.
    private struct Origin: Equatable {
        let query: RowQuery
        let columns: TableColumns
        let metadata: ColumnsCache.Origin
        let masks: [[String]]
    }

    /// What the first page of a snapshot has found out; nil offsets mean a scan.
    private struct Outcome {
        let snapshot: Offset
        let lossCount: Int32
        let start: Offset
        let offsets: [Int64]?
    }

    /// The index cannot tell the rows, or a scan is cheaper.
    private struct NeedsScan: Error {}

    private let origin: Origin
    private let condition: KeyCondition?
    /// Whether the query needs the leader epochs of its rows, which only the log has.
    private let needsLog: Bool
    private var outcomes: [Int32: Outcome] = [:]
    /// The keys of the condition by the partition that a hash gives them.
    private var placed: (partitioner: KeyPartitioner, count: Int, keys: [Int32: [[UInt8]]])?

    /// A scan reads about so many records in the time of one lookup.
    private static let recordsPerKey: Int = 16
    /// A search by a field may list so many keys in a partition of any size.
    private static let minListed: Int = 100
    /// Readers take only a few partitions at a time.
    private static let maxOutcomes: Int = 64

    /// Returns the rows of a page's partition from `start` on that can pass its filter; nil if the caller must scan.
    static func rows(
        from start: Offset, before snapshot: Offset, _ log: Range<Offset>, for page: PartitionRows
    ) throws -> Rows? {
        let table: OpenTable = page.table
        guard table.hasIndex, !table.query.filter.isEmpty, var metadata = table.origin else {
            return nil
        }
        metadata.lakeVersion = nil
        let origin: Origin = Origin(
            query: table.query, columns: table.columns, metadata: metadata, masks: table.masks)
        let search: IndexSearch =
            table.source.plans.take(of: table.topic.id) { (known: IndexSearch) in
                known.origin == origin
            } ?? IndexSearch(origin, of: table)
        defer { table.source.plans.keep(search, of: table.topic.id, byteCount: search.byteCount) }
        return try search.rows(from: start, before: snapshot, log, for: page)
    }

    private init(_ origin: Origin, of table: OpenTable) {
        self.origin = origin
        // The page reports a mistake in the query, and a scan needs no memory for keys.
        let query: RowSelection.Resolved? = try? RowSelection(of: table).resolved()
        condition = query.flatMap { try? KeyCondition($0.filter, of: table) }
        needsLog = query?.usedIDs.contains(RecordColumn.leaderEpoch.id) ?? true
    }

    /// About its memory.
    private var byteCount: Int {
        let own: Int = 4096 + origin.query.filter.utf8.count + (condition?.byteCount ?? 0)
        return outcomes.values.reduce(own) { $0 + 64 + 8 * ($1.offsets?.count ?? 0) }
    }

    private func rows(
        from start: Offset, before snapshot: Offset, _ log: Range<Offset>, for page: PartitionRows
    ) throws -> Rows? {
        guard condition != nil else { return nil }
        let lossCount: Int32 = page.leaders.versions[Int(page.partition)].lossCount
        // Only a later page goes by an earlier outcome, so that a new read gives the index a new chance.
        if let known = outcomes[page.partition], known.snapshot == snapshot,
            known.lossCount == lossCount, known.start < start
        {
            return known.offsets.map { ($0, nil) }
        }
        var hits: [Hit]?
        do {
            hits = try find(before: snapshot, log, for: page)
        } catch {
            // The index may be unfinished, and the snapshot has the same rows.
            try page.table.call.proceed()
        }
        let offsets: [Int64]? = hits?.map(\.offset)
        if outcomes.count >= Self.maxOutcomes { outcomes = [:] }
        outcomes[page.partition] = Outcome(
            snapshot: snapshot, lossCount: lossCount, start: start, offsets: offsets)
        return offsets.map { ($0, hits?.contains(where: \.body.isEmpty) == true ? nil : hits) }
    }

    private func find(before snapshot: Offset, _ log: Range<Offset>, for page: PartitionRows) throws
        -> [Hit]
    {
        let table: OpenTable = page.table
        let keysPerScan: Int = Int(snapshot.rawValue - log.lowerBound.rawValue) / Self.recordsPerKey
        let maxKeys: Int = max(LookUpKeysRequest.maxKeys, keysPerScan)
        // A field's value can turn out to be common, and then all lookups so far were in vain.
        let maxListed: Int = min(max(Self.minListed, keysPerScan / 4), KeyCondition.maxKeys)
        var listedCount: Int = 0
        let finder: KeyFinder = KeyFinder(in: table) { [condition] pattern, _ in
            var request: LookUpKeysRequest = pattern
            request.partitions = [page.partition]
            let answer: LookUpKeysResponse = try page.ask(request)
            listedCount += answer.keys.count
            guard listedCount <= maxListed, answer.undecodableCount == 0,
                condition?.missesRows(in: KeyLayout(answer.keyLayout)) == false
            else { throw NeedsScan() }
            return [answer]
        }
        var hits: [Int64: Hit] = [:]
        var byteCount: Int = 0
        func keep(_: Int, _ found: FoundKey) throws {
            for var hit in found.hits {
                guard hit.offset < snapshot.rawValue, !hit.isAmbiguous else { throw NeedsScan() }
                guard !hit.body.isEmpty, try table.isRow(at: hit.offset, of: hit.partition) else {
                    continue
                }
                hit.key = hit.key ?? found.key
                byteCount += hit.body.count + (hit.key?.count ?? 0)
                if needsLog || byteCount > RowPage.usualBytes || hit.body == [0] {
                    (hit.key, hit.body) = (nil, [])
                }
                hits[hit.offset] = hit
                try table.memory.need(
                    256 * hits.count + min(byteCount, RowPage.usualBytes), for: .record)
            }
        }
        func lookUp(_ keys: [[UInt8]]) throws {
            guard keys.count <= maxKeys else { throw NeedsScan() }
            for part in keys.inRequests {
                try finder.findAtLeaders(
                    Array(part.map { [JSON.string(Base64.text($0))] }.enumerated()), by: ["__key"],
                    keep)
            }
        }
        switch condition {
        case nil: throw NeedsScan()
        case .bytes(let keys, let mayDiffer):
            let partitioner: KeyPartitioner = table.plan.keyLayout.partitioners.first ?? .murmur2
            let own: [[UInt8]] = place(keys, by: partitioner, for: page)
            // The leader must confirm the hash even if no key is its own.
            try lookUp(own.isEmpty ? Array(keys.prefix(1)) : own)
            let layout: KeyLayout = finder.reader.layout
            guard own.count < keys.count,
                !layout.partitioners.contains(partitioner) || mayDiffer && layout.encoding == .loose
            else { break }
            try lookUp(keys)
        case .values(let keys, let names, let encodings):
            guard keys.count <= maxKeys else { throw NeedsScan() }
            for encoding in encodings {
                for part in keys.inRequests {
                    try finder.find(Array(part.enumerated()), by: names, as: encoding, keep)
                }
            }
        case .terms(let terms, let field):
            guard terms.count <= maxListed, log.upperBound == snapshot else { throw NeedsScan() }
            for part in terms.inRequests { try finder.reader.find(Array(part), in: field, keep) }
            // The index enters only stable records, so it was not ahead of the snapshot if the log still is not.
            guard try page.logRange().upperBound == snapshot else { throw NeedsScan() }
        }
        return hits.values.sorted { $0.offset < $1.offset }
    }

    /// Returns the keys that a hash puts into a page's partition.
    private func place(_ keys: [[UInt8]], by partitioner: KeyPartitioner, for page: PartitionRows)
        -> [[UInt8]]
    {
        let count: Int = page.table.topic.partitions.count
        if placed?.partitioner != partitioner || placed?.count != count {
            placed = (
                partitioner, count,
                Dictionary(grouping: keys) { partitioner.partition(of: $0, count: count) }
            )
        }
        return placed?.keys[page.partition] ?? []
    }
}

extension Array {
    /// The elements in parts, of which each fits into one request.
    fileprivate var inRequests: [ArraySlice<Element>] {
        stride(from: 0, to: count, by: LookUpKeysRequest.maxKeys).map {
            self[$0...].prefix(LookUpKeysRequest.maxKeys)
        }
    }
}
