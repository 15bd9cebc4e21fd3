import Parquet
import Spooling

/// Rows that wait for their files, in numbered spill buckets.
///
/// A spill bucket keeps the order of its rows. The newest are in memory, and the others are compressed pages in a spool.
final class RowSpillBuckets {
    private final class SpillBucket {
        var pages = SpooledFile()
        var rows = PackedRows()
    }

    /// The caller writes a row here, and then calls ``add(to:)``.
    var row: RowGroup
    /// The size of the rows in memory, of all rows that were added, and of the pages.
    private(set) var heldBytes = 0
    private(set) var addedBytes = 0
    private(set) var spooledBytes = 0
    private var pageCount = 0
    private var buckets: [SpillBucket] = []
    private let spool: Spool
    private let maxHeldBytes: Int

    /// A page ends at this size, so that reading one adds little to a row group.
    private static let pageBytes = 256 << 10
    /// The memory for the place of a page in the spool, with spare room.
    private static let placeBytes = 24
    /// This bounds the time that a round needs for its files after it has read the last record.
    private static let maxAddedBytes = 1 << 30

    init(fields: [Field], _ spool: Spool, maxHeldBytes: Int) {
        row = RowGroup(fields: fields)
        self.spool = spool
        self.maxHeldBytes = maxHeldBytes
    }

    /// A buffer has at most as much spare room as it has rows.
    var memoryByteCount: Int { 2 * heldBytes + Self.placeBytes * pageCount + row.memoryByteCount }

    var isFull: Bool {
        addedBytes >= Self.maxAddedBytes || Self.placeBytes * pageCount >= maxHeldBytes
    }

    /// Moves ``row`` to a spill bucket; the next unused number begins one.
    func add(to number: Int) throws(LakeError) {
        if number == buckets.count { buckets.append(SpillBucket()) }
        let bucket = buckets[number]
        heldBytes += row.byteCount
        addedBytes += row.byteCount
        bucket.rows.take(from: &row)
        if bucket.rows.byteCount >= Self.pageBytes { try spill(bucket) }
        guard heldBytes >= maxHeldBytes else { return }
        for bucket in buckets where bucket.rows.byteCount > 0 { try spill(bucket) }
    }

    private func spill(_ bucket: SpillBucket) throws(LakeError) {
        heldBytes -= bucket.rows.byteCount
        bucket.rows.takePage { bucket.pages.append($0) }
        spooledBytes += bucket.pages.tail.count
        pageCount += 1
        try spool.keep(tailOf: &bucket.pages)
    }

    /// Moves a page of a spill bucket's oldest rows, and returns whether there may be more.
    func move(from number: Int, to rows: inout RowGroup) throws(LakeError) -> Bool {
        let bucket = buckets[number]
        do {
            if let page = try bucket.pages.takeFirstPiece() {
                try PackedRows(page: page).unpack(into: &rows)
                return true
            }
        } catch {
            throw .permanent("a file cannot be read in the data directory: \(error)")
        }
        bucket.rows.unpack(into: &rows)
        heldBytes -= bucket.rows.byteCount
        buckets[number] = SpillBucket()
        return false
    }
}
