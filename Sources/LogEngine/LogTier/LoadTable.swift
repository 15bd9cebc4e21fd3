import LogEngine
import ObjectStorage
import Syscalls

/// A least-recently-used cache of values from the object store, with the loads under way and recent failures.
///
/// This is the state that ``SharedLoads`` keeps under its lock; it does no I/O. A hit only stamps the entry with a
/// counter. Entries are sorted by that stamp when eviction runs out of candidates.
struct LoadTable<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    enum Entry: Sendable {
        case loading([ObjectIdentifier: TierReader])
        case loaded(Value, byteCount: Int, lastUse: Int)
        case failed(ObjectStoreError, until: Instant)
    }

    private(set) var entries: [Key: Entry] = [:]
    /// The size of all values, and their number.
    private(set) var byteCount = 0
    private var valueCount = 0
    private var uses = 0
    /// When ``removeIdle(forMs:at:)`` has last looked, and the count of uses then.
    private var review: (time: Instant, uses: Int)?
    /// The eviction candidates from the last sort, oldest last; one that was used since the sort is skipped.
    private var oldest: [(key: Key, lastUse: Int)] = []
    /// How often a reader found a value, and how often it did not.
    private(set) var hits = 0
    private(set) var misses = 0
    /// The values that readers still need; they are evicted last.
    var claims = ReaderClaims<Key>()

    /// Claims a value that a reader is about to ask for.
    ///
    /// - Throws: ``ReadPending/loading`` if it would have to be loaded, and the reader must wait for room.
    mutating func claim(
        _ key: Key, _ request: ReaderClaims<Key>.Request, for reader: TierReader?, now: Instant
    ) throws(ReadPending) {
        let entry = entries[key]
        if case .failed(_, let until) = entry, now < until { return }
        if claims.claim(key, request, for: reader, at: now) { return }
        switch entry {
        case .loaded, .loading: return
        case .failed, nil:
            if let reader { claims.enqueue(reader, for: request, at: now) }
            throw .loading
        }
    }

    /// Returns a value, or notes who waits for it.
    /// - Returns: nil if the caller is to load it.
    mutating func find(
        _ key: Key, for reader: TierReader?, now: Instant
    ) throws(ReadPending) -> Value? {
        if let value = use(key) {
            if reader != nil { hits += 1 }
            return value
        }
        if reader != nil { misses += 1 }
        switch entries[key] {
        case .loading(var readers):
            if let reader { readers[reader.id] = reader }
            entries[key] = .loading(readers)
            throw .loading
        case .failed(let error, let until) where now < until: throw .failed(error)
        case .failed, .loaded, nil:
            entries[key] = .loading(reader.map { [$0.id: $0] } ?? [:])
            return nil
        }
    }

    mutating func use(_ key: Key) -> Value? {
        guard case .loaded(let value, let byteCount, _) = entries[key] else { return nil }
        uses += 1
        entries[key] = .loaded(value, byteCount: byteCount, lastUse: uses)
        return value
    }

    func readers(of key: Key) -> [TierReader] {
        guard case .loading(let readers) = entries[key] else { return [] }
        return Array(readers.values)
    }

    /// Ends a load with an error, unless somebody else has brought the value meanwhile.
    mutating func fail(_ key: Key, with error: ObjectStoreError, until: Instant) {
        guard case .loading = entries[key] else { return }
        entries[key] = .failed(error, until: until)
        claims.release(key)
    }

    /// - Returns: the values that were replaced or evicted.
    mutating func keep(
        _ value: Value, _ size: Int, as key: Key, within limit: Int
    ) -> [Value] {
        let replaced = remove(key)
        uses += 1
        entries[key] = .loaded(value, byteCount: size, lastUse: uses)
        byteCount += size
        valueCount += 1
        return [replaced].compactMap(\.self) + shrink(to: limit)
    }

    /// Takes out the values that were used longest ago, and claimed ones only if that is not enough.
    ///
    /// Two always stay: a read that finds nothing at the end of one chunk needs the next one too.
    mutating func shrink(to limit: Int) -> [Value] {
        var discarded: [Value] = []
        var passes = 0
        while byteCount > limit, valueCount > 2 {
            if oldest.isEmpty {
                sortByUse()
                passes += 1
            }
            let (key, lastUse) = oldest.removeLast()
            guard passes > 1 || !claims.holds(key), case .loaded(_, _, lastUse) = entries[key],
                let value = remove(key)
            else { continue }
            discarded.append(value)
        }
        return discarded
    }

    /// Once in so many milliseconds, takes out the values that nobody has used since the last time.
    mutating func removeIdle(forMs milliseconds: Int64, at now: Instant) -> [Value] {
        guard review.map({ now.milliseconds(since: $0.time) >= milliseconds }) ?? true else {
            return []
        }
        var idle: [(key: Key, lastUse: Int)] = []
        for case (let key, .loaded(_, _, let lastUse)) in entries where lastUse <= review?.uses ?? 0
        {
            idle.append((key, lastUse))
        }
        review = (now, uses)
        return idle.sorted { $0.lastUse < $1.lastUse }.compactMap { remove($0.key) }
    }

    /// Refills the eviction candidates, and drops failures, which would pile up if their keys are never requested
    /// again.
    private mutating func sortByUse() {
        entries = entries.filter { if case .failed = $1 { false } else { true } }
        for case (let key, .loaded(_, _, let lastUse)) in entries { oldest.append((key, lastUse)) }
        oldest.sort { $0.lastUse > $1.lastUse }
    }

    /// Takes out a value; a load that is under way goes on.
    mutating func remove(_ key: Key) -> Value? {
        guard case .loaded(let value, let size, _) = entries[key] else { return nil }
        entries[key] = nil
        claims.release(key)
        byteCount -= size
        valueCount -= 1
        return value
    }
}
