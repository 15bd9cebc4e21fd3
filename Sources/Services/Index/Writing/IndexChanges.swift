import KafkaProtocol
import KeyStores

/// One batch of changes to the index of a topic.
struct IndexChanges {
    private(set) var batch: KeyBatch = KeyBatch()
    private(set) var recordCount: Int64 = 0
    /// The batch must not be written after it.
    private(set) var failure: KeyStoreError?
    private let keys: IndexKeys
    private let store: any KeyStore
    /// The values that the batch gives to keys with terms.
    private var written: [[UInt8]: [UInt8]] = [:]
    /// The store's key and the entry of the present record.
    private var place: [UInt8]
    private var slot: [UInt8] = []

    /// Look-ups of new records wait for a batch, so it is small.
    static let usualBytes: Int = 256 << 10

    init(_ keys: IndexKeys, _ store: any KeyStore) {
        (self.keys, self.store, place) = (keys, store, keys.entries(of: []))
    }

    /// Whether another page should be read, and whether another record of a page may be added.
    var wantsMore: Bool { batch.bytes.count < Self.usualBytes }
    var hasRoom: Bool { batch.bytes.count < 8 * Self.usualBytes && failure == nil }

    /// `terms` is nil if the topic has no indexed fields; nothing is read from the store then.
    mutating func add(
        _ record: borrowing Record, of header: RecordBatchHeader, _ mark: PartitionMark,
        terms: [[UInt8]]?
    ) {
        guard let key = record.key, key.byteCount <= IndexKeys.longest else { return }
        recordCount += 1
        place.removeLast(place.count - keys.prefix.count - 1)
        unsafe key.withUnsafeBytes { unsafe place.append(contentsOf: $0) }
        IndexEntry.write(record, of: header, mark, terms: terms ?? [], to: &slot)
        guard terms != nil else { return batch.merge(place, slot: slot) }
        var value = written[place]
        do throws(KeyStoreError) {
            if value == nil { value = try store.get(place) }
        } catch {
            failure = error
        }
        let old = IndexEntry.all(in: value ?? [])
        replace(
            old, at: place,
            by: old.filter { $0.partition != mark.partition } + IndexEntry.all(in: slot))
    }

    /// Changes the entries at a key of the store, and their postings.
    mutating func replace(_ old: [IndexEntry], at place: [UInt8], by new: [IndexEntry]) {
        var value: [UInt8] = []
        for entry in new { value += entry.bytes }
        if new.isEmpty { batch.remove(place) } else { batch.put(place, value) }
        written[place] = value
        let (before, after) = (old.flatMap(\.terms), new.flatMap(\.terms))
        guard before != after else { return }
        let key = place.dropFirst(keys.prefix.count + 1)
        for term in before { batch.remove(keys.postings(of: term) + key) }
        for term in after { batch.put(keys.postings(of: term) + key, []) }
    }
}
