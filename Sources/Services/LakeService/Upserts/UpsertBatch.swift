import KafkaProtocol
import LakeColumns
import Parquet
import Spooling

/// The records that a round takes of one partition, as rows, and which of them replace each other.
///
/// A record without a key replaces nothing, and is no tombstone. A delete that the table unwraps counts as one.
/// A truncation is the tombstone of all rows, and has a batch for itself.
final class UpsertBatch {
    struct Entry {
        let isTombstone: Bool
        /// Whether no earlier record of the batch has its key.
        var isFirst: Bool = true
        /// The next record of the batch with its key.
        var next: Int?
    }

    /// One row for each record, including tombstones.
    let held: HeldRows
    private(set) var entries: [Entry] = []
    /// The first record of each key, which may replace a row of the table.
    private(set) var firsts: [(key: KeyHash, record: Int)] = []
    private(set) var truncates: Bool = false
    private var lasts: [KeyHash: Int] = [:]

    /// An estimate of the memory that a round's lists and dictionaries take for each record.
    private static let entryBytes: Int = 160

    init(fields: [Field]) { held = HeldRows(fields: fields) }

    var byteCount: Int {
        held.rows.byteCount + entries.count
            * (Self.entryBytes + RowStarts.cellByteCount * held.rows.leaves.count)
    }

    /// Makes a truncation the only record of this empty batch.
    func truncate(by record: borrowing Record, at place: RowOrigin, with writer: inout RowWriter) {
        _ = writer.append(record, at: place, to: &held.rows)
        entries = [Entry(isTombstone: true)]
        truncates = true
    }

    /// Adds a record for which the writer is prepared, and returns whether it could be decoded.
    func append(
        _ record: borrowing Record, at place: RowOrigin, with writer: inout RowWriter,
        _ keys: PrimaryKeyResolver
    )
        -> Bool
    {
        let isGood = writer.append(record, at: place, to: &held.rows)
        var entry = Entry(isTombstone: record.deletesKey || writer.lastEvent == .delete)
        if let bytes = record.key {
            let key = KeyHash(of: keys.identity(of: bytes, in: record))
            if let last = lasts.updateValue(entries.count, forKey: key) {
                entries[last].next = entries.count
                entry.isFirst = false
            } else {
                firsts.append((key, entries.count))
            }
        }
        entries.append(entry)
        return isGood
    }
}

extension Record {
    /// Whether it has a key and no value.
    var deletesKey: Bool {
        if key == nil { return false }
        return value == nil
    }
}
