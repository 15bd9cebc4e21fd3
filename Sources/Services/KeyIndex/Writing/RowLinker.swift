import Fields
import KafkaProtocol
import KeyValueStores
import ServiceMessages

/// Finds the row that each record of one batch replaces, among all encodings of its key.
///
/// The store does not have the batch yet, so this remembers the encodings and the rows that the batch has changed.
struct RowLinker {
    /// A key of the store with its entry in the new record's partition and run.
    typealias EncodedKey = (key: [UInt8], entry: IndexEntry)

    private struct RecordID: Hashable {
        let partition: Int32
        let offset: Offset

        init(of entry: IndexEntry) {
            partition = entry.partition
            offset = entry.offset
        }
    }

    private let keys: IndexKeys
    private let store: any KeyValueStore
    /// The keys that the batch has added to a partition, by the digest of their identity.
    private var newKeys: [[UInt8]: [[UInt8]]] = [:]
    /// Whether each record that the batch has added or replaced is a row.
    private var rows: [RecordID: Bool] = [:]

    init(_ keys: IndexKeys, _ store: any KeyValueStore) {
        self.keys = keys
        self.store = store
    }

    /// Returns the other keys of the store that may have the identity of a new record's key.
    func otherKeys(than key: [UInt8], identity: [UInt8]) throws(KeyValueStoreError) -> [[UInt8]] {
        let term: [UInt8] = IndexKeys.term(ofIdentity: identity)
        var found: Set<[UInt8]> = Set(newKeys[WantedKey.digest(ofIdentity: identity)] ?? [])
        // A string in Connect's JSON equals its characters, which as a key have no posting.
        if identity.first != UInt8(ascii: "{"), !identity.contains(0) {
            found.insert(WantedKey.shortened(identity))
        }
        let prefix: [UInt8] = keys.postings(of: term)
        try store.scan(from: prefix, below: IndexKeys.end(of: prefix)) { place, _ in
            found.insert(Array(place[prefix.count...]))
            return true
        }
        found.remove(key)
        return found.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// Links a record with its predecessor; `old` is the last entry of its own bytes.
    mutating func link(
        _ new: EncodedKey, after old: IndexEntry?, or others: [EncodedKey], in history: ChangeLog,
        _ batch: inout KeyBatch
    ) throws(KeyValueStoreError) {
        let own: [EncodedKey] = old.map { [(new.key, $0)] } ?? []
        var replaced: EncodedKey? = own.first { !$0.entry.isTombstone }
        if !others.isEmpty {
            let name: String? = ConnectSchema.structName(of: new.key)
            let equal: [EncodedKey] = others.filter {
                StructNames.match(name, ConnectSchema.structName(of: $0.key))
            }
            replaced = try row(named: name, among: own + equal, history)
            if equal.contains(where: { !$0.entry.isTombstone }), new.entry.isTombstone {
                history.need(tombstone: new.entry.offset, until: nil, in: &batch)
            }
            let last: IndexEntry? = (own + equal).map { $0.entry }.max { $0.offset < $1.offset }
            if let last, last.isTombstone {
                history.need(tombstone: last.offset, until: new.entry.offset, in: &batch)
            }
        }
        if old == nil, case let identity = new.entry.identity, !identity.isEmpty {
            newKeys[identity, default: []].append(new.key)
        }
        rows[RecordID(of: new.entry)] = !new.entry.isTombstone
        if let replaced { rows[RecordID(of: replaced.entry)] = false }
        history.add(
            new.entry.offset, isTombstone: new.entry.isTombstone,
            replacing: replaced.map {
                ChangeLog.Predecessor(entry: $0.entry, key: $0.key == new.key ? [] : $0.key)
            },
            to: &batch)
    }

    /// A key without a name can match several rows, so one with the same name comes first, and then the newest.
    private func row(named name: String?, among spellings: [EncodedKey], _ history: ChangeLog)
        throws(KeyValueStoreError) -> EncodedKey?
    {
        var found: EncodedKey?
        for encoding in spellings.sorted(by: { $0.entry.offset > $1.entry.offset }) {
            let known: Bool? = rows[RecordID(of: encoding.entry)]
            guard known != false else { continue }
            if known == nil, try !history.isRow(encoding.entry.offset, store) { continue }
            if ConnectSchema.structName(of: encoding.key) == name { return encoding }
            found = found ?? encoding
        }
        return found
    }
}
