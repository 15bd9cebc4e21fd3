import ClusterMetadata
import Configuration
import KafkaClient
import KafkaProtocol
import KeyedTables
import LakeColumns
import Syscalls

/// The offsets of each partition at which a query can find no row, as one version of the topic's lake table proves.
///
/// An offset is pruned if the table must have its record, and no file that passes the ``FileFilter`` has it. An upsert
/// table must have only the records that were current at its position, so it prunes only a snapshot at or behind that.
/// Records never change, so the result stays true when the table moves on. It waits in a `PlanPool` between pages.
final class PrunedOffsets {
    /// All that the result depends on, except for the version of the table.
    private struct Origin: Equatable {
        let query: RowQuery
        let columns: TableColumns
        let metadata: ColumnsCache.Origin
    }

    private let origin: Origin
    private let pointer: LakeTable.Pointer
    private let offsets: [Int32: RangeSet<Int64>]
    private let made: Instant = .now()

    /// Reading fewer offsets than these costs less than asking the table, or than another page.
    private static let minCount: Int64 = 2048
    /// A query that is repeated gets a new result after this time, because the table may then rule out more.
    private static let maxAgeMs: Int64 = 60_000

    /// Returns what the next page of a range must read: from the first offset that is not pruned to a long gap.
    ///
    /// It is empty and at the range's end if all is pruned.
    func firstPart(of range: Range<Int64>, in partition: Int32) -> Range<Int64> {
        let gaps: RangeSet<Int64> = offsets[partition]?.intersection(RangeSet(range)) ?? RangeSet()
        let start: Int64 =
            gaps.ranges.first.flatMap { $0 ~= range.lowerBound ? $0.upperBound : nil }
            ?? range.lowerBound
        let next: Range<Int64>? = gaps.ranges.first {
            $0.lowerBound > start && $0.count >= Self.minCount
        }
        return start..<(next?.lowerBound ?? range.upperBound)
    }

    /// Takes the result for a page from the pool, or works it out; nil if the lake table cannot help with this range.
    static func find(for page: PartitionRows, in range: Range<Offset>) throws
        -> PrunedOffsets?
    {
        let table: OpenTable = page.table
        // After a loss the table may have other records than the log.
        guard !table.query.filter.isEmpty, let lake = table.lakeTable, lake.state == .active,
            page.leaders.versions[Int(page.partition)].lossCount == 0,
            !lake.pointer.shape.unwraps, !table.topic.isRescaled, table.masks.isEmpty
        else { return nil }
        func end(of pointer: LakeTable.Pointer) -> Offset {
            pointer.position(page.partition).nextOffset
        }
        func applies(_ pointer: LakeTable.Pointer) -> Bool {
            !pointer.shape.isUpsert || end(of: pointer) <= page.request.snapshot ?? .zero
        }
        let last: Offset = min(end(of: lake.pointer), range.upperBound)
        guard range.lowerBound < last else { return nil }
        try table.loadColumns()
        // The values of a split field move between its columns, or fail the query.
        guard table.columns.splitFields.isEmpty, var metadata = table.origin else { return nil }
        metadata.lakeVersion = nil
        let origin: Origin = Origin(query: table.query, columns: table.columns, metadata: metadata)
        var found: PrunedOffsets? = table.source.plans.take(of: table.topic.id) {
            $0.origin == origin && applies($0.pointer)
                && (Instant.now().milliseconds(since: $0.made) < maxAgeMs || !applies(lake.pointer))
                && (range.lowerBound < end(of: $0.pointer)
                    || $0.pointer.version == lake.pointer.version)
        }
        if found == nil, applies(lake.pointer),
            last.rawValue - range.lowerBound.rawValue >= minCount
        {
            // A catalog may hang as well, and its tables prove nothing about the log.
            guard try lake.outsideName == nil || range.lowerBound < page.logRange().lowerBound
            else { return nil }
            try table.call.requireThread()
            // Without the table's help the query is only slower, and it reports its own errors when it reads.
            let offsets: [Int32: RangeSet<Int64>]? = try? table.impatiently {
                try prune(table, lake.pointer)
            }
            found = PrunedOffsets(origin, lake.pointer, offsets ?? [:])
            try table.call.proceed()
        }
        if let found {
            table.source.plans.keep(found, of: table.topic.id, byteCount: found.byteCount)
        }
        return found
    }

    private init(
        _ origin: Origin, _ pointer: LakeTable.Pointer, _ offsets: [Int32: RangeSet<Int64>]
    ) {
        self.origin = origin
        self.pointer = pointer
        self.offsets = offsets
    }

    private static func prune(_ table: OpenTable, _ pointer: LakeTable.Pointer) throws -> [Int32:
        RangeSet<Int64>]
    {
        let filter: FileFilter = try RowSelection(of: table).fileFilter()
        guard let snapshot = try table.snapshot(), !snapshot.hasLostOffsets,
            let needed = try snapshot.offsets(inFilesThat: filter.matters)
        else { return [:] }
        var pruned: [Int32: RangeSet<Int64>] = [:]
        for (partition, log) in zip(Int32(0)..., try table.logRanges()) {
            // A reader before the start must still get its error. Below the log, the table itself is what it reads.
            let start: Offset = try table.start(of: partition, log: log)
            let position: Offset = pointer.position(partition).nextOffset
            let end: Offset = snapshot.mayLackRows ? min(position, log.lowerBound) : position
            guard start < end else { continue }
            pruned[partition] = RangeSet(start.rawValue..<end.rawValue).subtracting(
                needed[partition] ?? RangeSet())
        }
        return pruned
    }

    /// About its memory.
    private var byteCount: Int {
        offsets.values.reduce(4096) { $0 + 128 + 16 * $1.ranges.count }
    }
}
