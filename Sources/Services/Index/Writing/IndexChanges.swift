import Bytes
import KafkaMessages
import KafkaProtocol
import KeyStores
import ServiceMessages

/// One batch of changes to the index of a topic.
struct IndexChanges {
    private(set) var batch: KeyBatch = KeyBatch()
    private(set) var recordCount: Int64 = 0
    /// The error of a read from the store, after which the batch must not be written.
    private(set) var failure: KeyStoreError?
    /// Whether a new key of a topic with old rows was known in another spelling.
    private(set) var hasRespelledKeys: Bool = false
    private var newIdentities: Set<[UInt8]> = []
    private let keys: IndexKeys
    private let store: any KeyStore
    /// The entries that this batch has written, by key; only topics with indexed fields or old rows need them.
    private var written: [[UInt8]: [IndexEntry]] = [:]
    private var readBytes: Int = 0
    /// The store's key and the entry of the present record.
    private var place: [UInt8]
    private var slot: [UInt8] = []

    /// Look-ups of new records wait for a batch, so it is small.
    static let usualBytes: Int = 256 << 10

    init(_ keys: IndexKeys, _ store: any KeyStore) {
        self.keys = keys
        self.store = store
        place = keys.entries(of: [])
    }

    /// Whether another page should be read, and whether another record of a page may be added.
    var wantsMore: Bool { batch.bytes.count < Self.usualBytes && hasRoom }
    var hasRoom: Bool { batch.bytes.count + readBytes < 8 * Self.usualBytes && failure == nil }

    /// Adds a record; unless the topic `hasFields` or a `history`, nothing is read from the store.
    mutating func add(
        _ record: borrowing Record, of header: RecordBatchHeader, _ mark: PartitionMark,
        terms: [[UInt8]], hasFields: Bool, history: ChangeLog? = nil
    ) {
        guard moveToKey(of: record) else { return }
        recordCount += 1
        IndexEntry.write(record, of: header, mark, terms: terms, to: &slot)
        if hasFields || history != nil {
            for entry in IndexEntry.all(in: slot) { enter(entry, history) }
        } else {
            batch.merge(place, slot: slot)
            if !terms.isEmpty { movePostings(at: place, from: [], to: terms) }
        }
    }

    /// Gives a record other terms if it is still its key's newest; the batch must have no new records.
    ///
    /// - Returns: false if the partition has no entry for the key.
    mutating func revise(
        _ record: borrowing Record, of header: RecordBatchHeader, _ mark: PartitionMark,
        terms: [[UInt8]]
    ) -> Bool {
        guard moveToKey(of: record),
            let old = storedEntries().first(where: { $0.run == mark.run })
        else { return false }
        if old.offset == header.baseOffset.advanced(by: record.offsetDelta), old.terms != terms {
            add(record, of: header, mark, terms: terms, hasFields: true)
        }
        return true
    }

    private mutating func moveToKey(of record: borrowing Record) -> Bool {
        guard let key = record.key else { return false }
        place.removeLast(place.count - keys.prefix.count - 1)
        if key.byteCount > WantedKey.maxWholeBytes {
            place += WantedKey.shortened(key.array)
        } else {
            unsafe key.withUnsafeBytes { unsafe place.append(contentsOf: $0) }
        }
        return true
    }

    /// Writes only the present slot and its postings, for a key may be in thousands of partitions.
    private mutating func enter(_ entry: IndexEntry, _ history: ChangeLog?) {
        var entries = written.removeValue(forKey: place) ?? storedEntries()
        if history != nil, entries.isEmpty { checkSpelling(of: entry) }
        let old: IndexEntry? = entries.firstIndex { $0.partition == entry.partition }.map {
            entries.remove(at: $0)
        }
        history?.add(entry, replacing: old, to: &batch)
        let before: [[UInt8]] = old?.postedTerms ?? []
        if entries.isEmpty { batch.put(place, slot) } else { batch.merge(place, slot: slot) }
        let after = entry.postedTerms
        if before != after {
            var unused = Set(before)
            for other in entries where !unused.isEmpty { unused.subtract(other.postedTerms) }
            movePostings(at: place, from: before.filter { unused.contains($0) }, to: after)
        }
        entries.insert(entry, at: 0)
        written[place] = entries
    }

    /// Only JSON has several spellings under one schema, so other keys cost no read.
    private mutating func checkSpelling(of entry: IndexEntry) {
        guard place.last(where: { $0 > UInt8(ascii: " ") }) == UInt8(ascii: "}"),
            let identity = entry.terms.first, identity[0] == IndexKeys.identityField
        else { return }
        let prefix: [UInt8] = keys.postings(of: identity)
        var isKnown: Bool = !newIdentities.insert(identity).inserted
        do throws(KeyStoreError) {
            try store.scan(from: prefix, below: IndexKeys.end(of: prefix)) { _, _ in
                isKnown = true
                return false
            }
        } catch {
            failure = error
        }
        if isKnown { hasRespelledKeys = true }
    }

    private mutating func storedEntries() -> [IndexEntry] {
        var value: [UInt8]?
        do throws(KeyStoreError) { value = try store.get(place) } catch { failure = error }
        readBytes += value?.count ?? 0
        return IndexEntry.all(in: value ?? [])
    }

    /// Changes the entries at a key of the store, and their postings, in a batch without records.
    mutating func replace(_ old: [IndexEntry], at place: [UInt8], by new: [IndexEntry]) {
        var value: [UInt8] = []
        for entry in new { value += entry.bytes }
        if new.isEmpty { batch.remove(place) } else { batch.put(place, value) }
        let before = old.flatMap(\.postedTerms)
        let after = new.flatMap(\.postedTerms)
        if before != after { movePostings(at: place, from: before, to: after) }
    }

    mutating func removeLink(at place: [UInt8]) { batch.remove(place) }

    private mutating func movePostings(
        at place: [UInt8], from before: [[UInt8]], to after: [[UInt8]]
    ) {
        let key = place.dropFirst(keys.prefix.count + 1)
        for term in before { batch.remove(keys.postings(of: term) + key) }
        for term in after { batch.put(keys.postings(of: term) + key, []) }
    }
}
