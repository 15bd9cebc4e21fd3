import KafkaProtocol
import KeyValueStores
import ServiceMessages

/// One batch of changes to the index of a topic.
struct IndexChanges {
    private(set) var batch: KeyBatch = KeyBatch()
    private(set) var recordCount: Int64 = 0
    /// The error of a read from the store, after which the batch must not be written.
    private(set) var failure: KeyValueStoreError?
    /// Whether reindexing has given a key another identity.
    private(set) var hasNewIdentities: Bool = false
    private var linker: RowLinker
    private let keys: IndexKeys
    private let store: any KeyValueStore
    /// The entries that this batch has written, by key; only topics with indexed fields or old rows need them.
    private var written: [[UInt8]: [IndexEntry]] = [:]
    private var readBytes: Int = 0
    /// The store's key and the entry of the present record.
    private var place: [UInt8]
    private var slot: [UInt8] = []
    private var maxBytes: Int = usualBytes

    /// Lookups of new records wait for a batch, so it is small.
    static let usualBytes: Int = 256 << 10

    init(_ keys: IndexKeys, _ store: any KeyValueStore) {
        self.keys = keys
        self.store = store
        linker = RowLinker(keys, store)
        place = keys.entries(of: [])
    }

    /// Whether another page should be read, and whether another record of a page may be added.
    var wantsMore: Bool { batch.bytes.count < maxBytes && hasRoom }
    var hasRoom: Bool {
        batch.bytes.count + readBytes < maxBytes + 7 * Self.usualBytes && failure == nil
    }

    /// Makes room for another page; returns false if the batch would exceed a limit.
    mutating func grow(upTo limit: Int) -> Bool {
        maxBytes += Self.usualBytes
        return maxBytes <= limit
    }

    /// Adds a record; unless the topic `hasFields` or a `history`, nothing is read from the store.
    ///
    /// With a `looseIdentity`, the record may replace a row whose key has other bytes.
    mutating func add(
        _ record: borrowing Record, of header: RecordBatchHeader, _ mark: PartitionCheckpoint,
        terms: TermList, hasFields: Bool, isMerged: Bool = false, history: ChangeLog? = nil,
        looseIdentity: [UInt8]? = nil
    ) {
        guard moveToKey(of: record) else {
            history?.add(
                header.baseOffset.advanced(by: record.offsetDelta), isTombstone: false,
                replacing: nil, to: &batch)
            return
        }
        recordCount += 1
        IndexEntry.write(record, of: header, mark, terms: terms, to: &slot)
        if hasFields || history != nil {
            for entry in IndexEntry.all(in: slot) { enter(entry, history, looseIdentity) }
        } else {
            // A merged table has a key in one partition, and reads its row again with the next change.
            if isMerged {
                batch.put(place, slot, isWanted: true)
            } else {
                batch.merge(place, slot: slot)
            }
            guard terms.hasPostings, let entry = IndexEntry(atFrontOf: slot) else { return }
            movePostings(at: place, from: [], to: entry.postedTerms)
        }
    }

    /// Gives a record other terms if it is still its key's newest; the batch must have no new records.
    ///
    /// - Returns: false if the partition has no entry for the key.
    mutating func revise(
        _ record: borrowing Record, of header: RecordBatchHeader, _ mark: PartitionCheckpoint,
        terms: TermList
    ) -> Bool {
        guard moveToKey(of: record),
            let old = storedEntries(at: place).first(where: { $0.run == mark.run })
        else { return false }
        if old.offset == header.baseOffset.advanced(by: record.offsetDelta),
            old.termBytes != terms.bytes[...]
        {
            if !terms.identity.elementsEqual(old.identity) { hasNewIdentities = true }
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
            place.append(copying: key)
        }
        return true
    }

    /// Writes only the present slot and its postings, for a key may be in thousands of partitions.
    private mutating func enter(_ entry: IndexEntry, _ history: ChangeLog?, _ identity: [UInt8]?) {
        var entries = written.removeValue(forKey: place) ?? storedEntries(at: place)
        let old: IndexEntry? = entries.firstIndex { $0.partition == entry.partition }.map {
            entries.remove(at: $0)
        }
        if let history {
            link(entry, after: old?.run == entry.run ? old : nil, identity, in: history)
        }
        let before: [[UInt8]] = old?.postedTerms ?? []
        if entries.isEmpty {
            batch.put(place, slot, isWanted: true)
        } else {
            batch.merge(place, slot: slot)
        }
        let after = entry.postedTerms
        if before != after {
            var unused = Set(before)
            for other in entries where !unused.isEmpty { unused.subtract(other.postedTerms) }
            movePostings(at: place, from: before.filter { unused.contains($0) }, to: after)
        }
        entries.insert(entry, at: 0)
        written[place] = entries
    }

    private mutating func link(
        _ entry: IndexEntry, after old: IndexEntry?, _ identity: [UInt8]?, in history: ChangeLog
    ) {
        let key: [UInt8] = Array(place.dropFirst(keys.prefix.count + 1))
        var others: [RowLinker.EncodedKey] = []
        do throws(KeyValueStoreError) {
            if let identity {
                let digest: [UInt8] = WantedKey.digest(ofIdentity: identity)
                for other in try linker.otherKeys(than: key, identity: identity) {
                    let place: [UInt8] = keys.entries(of: other)
                    // A posting may also be that of a logical key.
                    for found in written[place] ?? storedEntries(at: place)
                    where found.run == entry.run && [digest, []].contains(found.identity) {
                        others.append((other, found))
                    }
                }
            }
            try linker.link((key, entry), after: old, or: others, in: history, &batch)
        } catch {
            failure = error
        }
    }

    private mutating func storedEntries(at place: [UInt8]) -> [IndexEntry] {
        var value: [UInt8]?
        do throws(KeyValueStoreError) { value = try store.get(place) } catch { failure = error }
        readBytes += value?.count ?? 0
        return IndexEntry.all(in: value ?? [])
    }

    /// Returns the offset from which on a partition's log must keep its tombstones for its links.
    mutating func firstNeededTombstone(of history: ChangeLog, for firstChange: Offset) -> Offset? {
        do throws(KeyValueStoreError) {
            return try history.firstNeededTombstone(for: firstChange, store)
        } catch {
            failure = error
            return .zero
        }
    }

    /// Changes the entries at a key of the store, and their postings, in a batch without records.
    mutating func replace(_ old: [IndexEntry], at place: [UInt8], by new: [IndexEntry]) {
        var value: [UInt8] = []
        for entry in new { value += entry.bytes }
        if new.isEmpty { batch.remove(place) } else { batch.put(place, value) }
        // An entry without a posting for its identity may have replaced one that had it.
        let before: [[UInt8]] = old.flatMap { $0.postedTerms + $0.omittedTerms }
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
