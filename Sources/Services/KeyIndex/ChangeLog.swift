import Bytes
import KafkaProtocol
import KeyValueStores

/// Links each record of a topic with `strom.changes` to the one before it and the one after it with the same key.
///
/// The links of a partition are sorted by offset, so one scan gives those of a page. The *predecessor* is the old row of an
/// update. The *successor* tells whether a record was the current row at some offset. Every record has that link, so a
/// reader also notices if compaction has removed one that it needs.
///
/// The log can rebuild the links from its compaction point on, and the sweep removes those that concern only the time
/// before it.
///
/// Compaction compares bytes, so it keeps a record that a tombstone in another encoding has deleted. If it purged that
/// tombstone, a rebuild would take the record for a row. So such *needed* tombstones are listed, under the complement of
/// their partition, and the indexer holds purges back at the first.
struct ChangeLog {
    /// The links of one record.
    struct Links {
        let offset: Offset
        /// The offset at which it has ceased to be a row, which for a tombstone is its own.
        let successor: Offset
        var predecessor: Predecessor?
    }

    /// The row that a record replaces.
    struct Predecessor {
        let entry: IndexEntry
        /// Its key in the store; empty if it has the bytes of the new record's key.
        let key: [UInt8]
    }

    private enum Kind: UInt8 {
        case successor, predecessor
    }

    private let prefix: [UInt8]
    /// The prefix of the needed tombstones, each of which has a successor like a record.
    private let tombstones: [UInt8]

    private static let never: Offset = Offset(rawValue: .max)
    /// The bytes of partition, run, offset and kind, with which the key of a link ends.
    private static let suffixBytes: Int = 17

    init(_ keys: IndexKeys, partition: Int32, run: Int32) {
        func start(_ partition: Int32) -> [UInt8] {
            var prefix: [UInt8] = keys.links
            prefix.append(number: Int64(partition), bytes: 4)
            prefix.append(number: Int64(run), bytes: 4)
            return prefix
        }
        prefix = start(partition)
        tombstones = start(~partition)
    }

    private func key(_ offset: Offset, _ kind: Kind) -> [UInt8] {
        prefix + Self.bytes(of: offset) + [kind.rawValue]
    }

    /// Links a new record with the row that it replaces.
    func add(
        _ new: Offset, isTombstone: Bool, replacing old: Predecessor?, to batch: inout KeyBatch
    ) {
        batch.put(key(new, .successor), isTombstone ? Self.bytes(of: new) : [])
        guard let old else { return }
        batch.put(key(old.entry.offset, .successor), Self.bytes(of: new))
        batch.put(key(new, .predecessor), Array(old.entry.bytes) + old.key)
    }

    /// Whether the record at an offset is still a row.
    func isRow(_ offset: Offset, _ store: any KeyValueStore) throws(KeyValueStoreError) -> Bool {
        try store.get(key(offset, .successor))?.isEmpty == true
    }

    /// Lists a needed tombstone, or notes the record with which its key has gone on.
    func need(tombstone: Offset, until successor: Offset?, in batch: inout KeyBatch) {
        batch.put(
            tombstones + Self.bytes(of: tombstone) + [Kind.successor.rawValue],
            successor.map(Self.bytes) ?? [])
    }

    /// Returns the first needed tombstone that has no successor before `firstChange`.
    func firstNeededTombstone(for firstChange: Offset, _ store: any KeyValueStore)
        throws(KeyValueStoreError)
        -> Offset?
    {
        var first: Offset?
        try store.scan(from: tombstones, below: IndexKeys.end(of: tombstones)) { key, value in
            guard Self.offset(in: value, at: 0) >= firstChange else { return true }
            first = Self.offset(in: key, at: tombstones.count)
            return false
        }
        return first
    }

    /// Returns the links of the first `limit` records in a range, and the offset up to which they are complete.
    func links(in range: Range<Offset>, limit: Int, _ store: any KeyValueStore)
        throws(KeyValueStoreError)
        -> (links: [Links], end: Offset)
    {
        var found: [Links] = []
        try store.scan(
            from: key(range.lowerBound, .successor), below: key(range.upperBound, .successor)
        ) { key, value in
            let offset: Offset = Self.offset(in: key, at: prefix.count)
            if key.last == Kind.successor.rawValue {
                found.append(Links(offset: offset, successor: Self.offset(in: value, at: 0)))
            } else if found.last?.offset == offset, let entry = IndexEntry(atFrontOf: value) {
                found[found.count - 1].predecessor = Predecessor(
                    entry: entry, key: Array(value[entry.bytes.count...]))
            }
            return found.count <= limit
        }
        let end: Offset = found.count > limit ? found.removeLast().offset : range.upperBound
        return (found, end)
    }

    /// Whether a reader can still need the link with this key and value.
    static func keeps(_ key: [UInt8], _ value: [UInt8], _ checkpoint: IndexCheckpoint) -> Bool {
        var reader = ByteReader(unsafe key.span.bytes)
        reader.skip(key.count - suffixBytes)
        let partition: Int32 = reader.read(Int32.self)
        guard let mark = checkpoint.partitions[max(partition, ~partition)],
            mark.run == reader.read(Int32.self)
        else {
            return false
        }
        let own: Offset = Offset(rawValue: reader.read(Int64.self))
        return (key.last == Kind.successor.rawValue ? offset(in: value, at: 0) : own)
            >= mark.firstChange
    }

    private static func bytes(of offset: Offset) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(number: offset.rawValue)
        return bytes
    }

    private static func offset(in bytes: [UInt8], at position: Int) -> Offset {
        guard !bytes.isEmpty else { return never }
        return Offset(rawValue: unsafe bytes.span.bytes.integer(at: position, as: Int64.self))
    }
}
