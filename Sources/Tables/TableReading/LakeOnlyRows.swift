import Bytes
import ClusterMetadata
import Encoding
import Fields
import KafkaMessages
import KafkaProtocol
import KeyedTables
import Parquet
import RecordText
import RowPages
import SchemaFormats
import ServiceMessages
import Spooling
import Syscalls

/// Looks up keys among the rows that only a topic's upsert table still has, since retention has deleted their records.
///
/// The lake table has no index. But it gains no rows below the log's start, so one pass over the keys of those rows gives
/// their partitions and offsets for all later requests. The pass continues when the log's start moves. A row that was
/// replaced meanwhile is no longer at its offset, so it is not found.
struct LakeOnlyRows {
    typealias Found = (lookup: Int, positions: [RowPage.Position])

    /// A key without a row in the log, with its tombstones there.
    typealias Wanted = (lookup: Int, tombstones: [LookUpKeysResponse.Hits])

    /// Five numbers for each row, in buckets by hash: the two halves of its key's hash, its partition, offset and time.
    private final class Positions: CachedScan {
        var buckets: NumberSpillBuckets
        var ends: [Int32: Int64] = [:]
        var firstName: String?
        var isComplete: Bool = false

        init(_ spool: Spool) { buckets = NumberSpillBuckets(spool) }

        var byteCount: Int { buckets.byteCount + 1024 * buckets.count }
        var usesDisk: Bool { buckets.usesDisk }

        static func bucket(of hash: KeyHash) -> Int { Int(hash.low & 0x3ff) }
    }

    private let table: OpenTable
    private let snapshot: any LakeSnapshot
    /// The log's start in each partition that has such rows.
    private var starts: [(partition: Int32, offset: Int64)] = []
    /// Whether the table has not come as far as the log's start.
    private var isBehind: Bool = false

    /// A call works for so long on the positions, and then asks its client to come again.
    private static let sliceMs: Int64 = 5000

    /// Nil if there are no such rows.
    init?(of table: OpenTable) throws {
        guard table.mayRetireRows else { return nil }
        let logs: [Range<Offset>] = try table.logRanges()
        for (partition, log) in zip(Int32(0)..., logs) {
            guard let stored = try table.olderRows(of: partition, before: log.lowerBound) else {
                continue
            }
            starts.append((partition, min(stored.upperBound, log.lowerBound.rawValue)))
            if stored.upperBound < log.lowerBound.rawValue { isBehind = true }
        }
        guard !starts.isEmpty, let snapshot = try table.snapshot() else { return nil }
        self.table = table
        self.snapshot = snapshot
    }

    /// Returns where the keys may be; a tombstone hides the row of its partition, and the older ones of others.
    ///
    /// With `isVerbatim`, the values are serialized as they are spelled.
    func find(
        _ wanted: [Wanted], among values: [[JSON]], by names: [String], isVerbatim: Bool = false
    ) throws -> [Found] {
        guard !wanted.isEmpty else { return [] }
        let id: Uuid = table.lakeTable?.id ?? table.topic.id
        let found: [Found]? = try table.source.scans.use(
            ScanCache.Name(id, []), for: table.call.user
        ) {
            (known: inout Positions?) in
            let all: Positions = known ?? Positions(table.source.newSpool())
            known = all
            let keys: TopicKeys = TopicKeys(table.supplier(of: .key))
            keys.firstName = all.firstName
            defer { all.firstName = keys.firstName }
            do { all.isComplete = try complete(all, by: keys) } catch let error as SpoolError {
                known = nil
                throw TableReadError(
                    .noRoom,
                    "the keys of the lake table of \(table.topic.name) cannot be read: \(error)")
            }
            guard all.isComplete else { return nil }
            let serializer: TypedKeySerializer = try TypedKeySerializer(
                of: names, in: table, table.keyForms(needsAudit: false).forms)
            return try wanted.compactMap { lookup, tombstones in
                guard
                    let key = try serializer.encoding(
                        of: isVerbatim ? values[lookup] : serializer.usual(values[lookup]))
                else { return nil }
                let hash: KeyHash = KeyHash(of: try keys.rowKey(of: key.bytes, header: key.header))
                let bucket: [Int64] = try all.buckets.numbers(in: Positions.bucket(of: hash))
                let positions: [RowPage.Position] = stride(from: 0, to: bucket.count, by: 5)
                    .filter { KeyHash(high: bucket[$0], low: bucket[$0 + 1]) == hash }
                    .filter { at in
                        tombstones.allSatisfy {
                            Int64($0.partition) != bucket[at + 2] && $0.timestamp < bucket[at + 4]
                        }
                    }
                    .map { RowPage.Position(partition: bucket[$0 + 2], offset: bucket[$0 + 3]) }
                return positions.isEmpty ? nil : (lookup, positions)
            }
        }
        guard let found else {
            throw TableReadError(
                .unfinished, "the keys of the lake table of \(table.topic.name) are being read",
                advice: "Try again.")
        }
        return found
    }

    private func complete(_ all: Positions, by keys: TopicKeys) throws -> Bool {
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.sliceMs)
        for (partition, start) in starts {
            while all.ends[partition] ?? 0 < start {
                guard Instant.now() < deadline else { return false }
                all.ends[partition] = try table.readKeys(
                    of: snapshot, (all.ends[partition] ?? 0)..<start, in: partition, by: keys
                ) { row, key in
                    guard let hash = key.map(KeyHash.init(of:)) else { return }
                    try all.buckets.append(
                        [hash.high, hash.low, Int64(partition), row.offset, row.timeMs],
                        to: Positions.bucket(of: hash))
                }
            }
        }
        return true
    }

    /// Adds the rows that are still live at those positions.
    func add(_ found: [Found], to page: RowPage) throws {
        try table.requireServable(snapshot, isBehind: isBehind)
        try table.addStored(to: page, from: snapshot, found: found) { rows in
            for (partition, positions) in Dictionary(
                grouping: found.flatMap(\.positions), by: \.partition)
            {
                let offsets: Set<Int64> = Set(positions.map(\.offset))
                let end: Int64 = (offsets.max() ?? 0) + 1
                var next: Int64 = offsets.min() ?? end
                while next < end {
                    next = try snapshot.read(
                        next..<end, of: Int32(partition), maxBytes: RowPage.usualBytes,
                        only: offsets.contains, into: &rows
                    ).next
                    try table.memory.need(rows.byteCount + RowGroup.fullByteCount, for: .fetched)
                }
            }
        }
    }
}
