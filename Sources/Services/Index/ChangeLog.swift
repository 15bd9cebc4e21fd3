import Bytes
import KafkaProtocol
import KeyStores

/// Links each record of a topic with `strom.changes` to the one before it and the one after it with the same key.
///
/// The links of a partition are sorted by offset, so one scan gives those of a page. The *predecessor* is the old row of an
/// update. The *successor* tells whether a record was the current row at some offset. Every record has that link, so a
/// reader also notices if compaction has removed one that it needs.
///
/// The log can rebuild the links from its compaction point on, and the sweep removes those that concern only the time
/// before it.
struct ChangeLog {
    /// The links of one record.
    struct Links {
        let offset: Offset
        /// The offset at which it has ceased to be a row, which for a tombstone is its own.
        let successor: Offset
        var predecessor: IndexEntry?
    }

    private enum Kind: UInt8 {
        case successor, predecessor
    }

    private let prefix: [UInt8]

    private static let never: Offset = Offset(rawValue: .max)
    /// The bytes of partition, run, offset and kind, with which the key of a link ends.
    private static let suffixBytes: Int = 17

    init(_ keys: IndexKeys, partition: Int32, run: Int32) {
        var prefix: [UInt8] = keys.links
        prefix.append(number: Int64(partition), bytes: 4)
        prefix.append(number: Int64(run), bytes: 4)
        self.prefix = prefix
    }

    private func key(_ offset: Offset, _ kind: Kind) -> [UInt8] {
        var key: [UInt8] = prefix
        key.append(number: offset.rawValue)
        key.append(kind.rawValue)
        return key
    }

    /// Links a new record with the entry that it replaces.
    func add(_ new: IndexEntry, replacing old: IndexEntry?, to batch: inout KeyBatch) {
        var offset: [UInt8] = []
        offset.append(number: new.offset.rawValue)
        batch.put(key(new.offset, .successor), new.isTombstone ? offset : [])
        guard let old, old.run == new.run, !old.isTombstone else { return }
        batch.put(key(old.offset, .successor), offset)
        batch.put(key(new.offset, .predecessor), Array(old.bytes))
    }

    /// Returns the links of the first `limit` records in a range, and the offset up to which they are complete.
    func links(in range: Range<Offset>, limit: Int, _ store: any KeyStore) throws(KeyStoreError)
        -> (links: [Links], end: Offset)
    {
        var found: [Links] = []
        try store.scan(
            from: key(range.lowerBound, .successor), below: key(range.upperBound, .successor)
        ) { key, value in
            let offset: Offset = Self.offset(in: key, at: prefix.count)
            if key.last == Kind.successor.rawValue {
                found.append(Links(offset: offset, successor: Self.offset(in: value, at: 0)))
            } else if found.last?.offset == offset {
                found[found.count - 1].predecessor = IndexEntry.all(in: value).first
            }
            return found.count <= limit
        }
        let end: Offset = found.count > limit ? found.removeLast().offset : range.upperBound
        return (found, end)
    }

    /// Whether a reader can still need the link with this key and value.
    static func keeps(_ key: [UInt8], _ value: [UInt8], _ marks: TopicMarks) -> Bool {
        var reader = ByteReader(unsafe key.span.bytes)
        reader.skip(key.count - suffixBytes)
        guard let mark = marks.partitions[reader.read(Int32.self)],
            mark.run == reader.read(Int32.self)
        else {
            return false
        }
        let own: Offset = Offset(rawValue: reader.read(Int64.self))
        return (key.last == Kind.successor.rawValue ? offset(in: value, at: 0) : own)
            >= mark.firstChange
    }

    private static func offset(in bytes: [UInt8], at position: Int) -> Offset {
        guard !bytes.isEmpty else { return never }
        return Offset(rawValue: unsafe bytes.span.bytes.integer(at: position, as: Int64.self))
    }
}
