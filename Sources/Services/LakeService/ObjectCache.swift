import ObjectStorage
import Syscalls

/// A store that remembers what this broker has lately written or read of the objects that never change.
///
/// A commit mostly reads what the last one has written or read: metadata, manifests, deletion vectors and the offsets of
/// rows. Their names are never used twice, so a remembered answer is right as long as the object exists. Work that must
/// find out whether it does, such as `verify`, asks the store itself.
///
/// Each part saves one request, whatever its size. So large parts leave first, and a scan of a table keeps the small ones.
final class ObjectCache: ObjectStore {
    private struct Part {
        let range: Range<Int>
        let bytes: [UInt8]
        /// Whether it is known to be all of its object.
        let isWhole: Bool
        let added: Instant
        var used: Instant

        /// Its memory, with an estimate for the key and the lists.
        var cost: Int { bytes.count + 512 }

        /// The least useful part has the highest rank; the added minute makes the ages within a commit count little.
        func rank(at now: Instant) -> Double {
            let age = Double(now.milliseconds(since: used) + 60_000)
            return Double(cost) * age * age
        }
    }

    private typealias Parts = [String: [Part]]

    private let store: any ObjectStore
    private let maxBytes: Int
    private let memory: HeldMemory
    private let clock: @Sendable () -> Instant
    private let parts = Lock<Parts>([:])
    private let tidied: Lock<Instant>

    /// After this time an idle broker has its memory back, and a busy one notices that an object is lost.
    private static let maxAgeMs: Int64 = 30 * 60_000
    /// Tidying looks at every part, so it does not run with every periodic task.
    private static let tidyMs: Int64 = 60_000

    init(
        _ store: any ObjectStore, maxBytes: Int, _ memory: HeldMemory,
        clock: @escaping @Sendable () -> Instant
    ) {
        self.store = store
        self.maxBytes = maxBytes
        self.memory = memory
        self.clock = clock
        tidied = Lock(clock())
    }

    /// Forgets the parts that are too old.
    func tidy() {
        let now = clock()
        guard now.milliseconds(since: tidied.withLock { $0 }) >= Self.tidyMs else { return }
        tidied.withLock { $0 = now }
        parts.withLock { parts in
            remove(from: &parts) { now.milliseconds(since: $0.added) >= Self.maxAgeMs }
        }
    }

    /// Forgets the objects that have this folder in their keys.
    func forget(folder: String) {
        forget(parts.withLock { Array($0.keys) }.filter { $0.contains(folder) })
    }

    private func forget(_ keys: [String]) {
        parts.withLock { parts in
            for key in keys {
                for part in parts.removeValue(forKey: key) ?? [] { memory.byteCount -= part.cost }
            }
        }
    }

    /// A publication is left out, because its absence tells a late committer to stop.
    private func takes(_ key: String, byteCount: Int) -> Bool {
        let names = key.split(separator: "/")
        guard byteCount <= maxBytes / 4, let name = names.last else { return false }
        if names.dropLast().last == "metadata" { return !name.hasPrefix("publication-") }
        return ["_0-0-0_", "_deletes.", "deletion_vector_"].contains { String(name).contains($0) }
    }

    private func keep(_ bytes: [UInt8], of key: String, in range: Range<Int>, isWhole: Bool) {
        let now = clock()
        // The copy has no spare room.
        var copy: [UInt8] = []
        copy += bytes
        let new = Part(range: range, bytes: copy, isWhole: isWhole, added: now, used: now)
        parts.withLock { parts in
            parts[key, default: []].append(new)
            memory.byteCount += new.cost
            guard memory.byteCount > maxBytes else { return }
            // A quarter leaves at once, so that sorting is rare.
            let ranked = parts.values.joined().map { (rank: $0.rank(at: now), cost: $0.cost) }
            var room: Int = maxBytes / 4 * 3
            for (rank, cost) in ranked.sorted(by: { $0.rank < $1.rank }) {
                room -= cost
                if room < 0 { return remove(from: &parts) { $0.rank(at: now) >= rank } }
            }
        }
    }

    private func remove(from parts: inout Parts, where leaves: (Part) -> Bool) {
        parts = parts.mapValues { $0.filter { !leaves($0) } }.filter { !$0.value.isEmpty }
        memory.byteCount = parts.values.joined().reduce(0) { $0 + $1.cost }
    }

    private func part(of key: String, where fits: (Part) -> Bool) -> Part? {
        let now = clock()
        return parts.withLock { parts in
            guard let index = parts[key]?.firstIndex(where: fits) else { return nil }
            parts[key]?[index].used = now
            return parts[key]?[index]
        }
    }

    // MARK: ObjectStore

    func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.put(key, body)
    }

    func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.putAndCheck(key, body)
        guard takes(key, byteCount: body.count), let bytes = try? body.bytes(in: 0..<body.count)
        else { return }
        keep(bytes, of: key, in: bytes.indices, isWhole: true)
    }

    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        if let part = part(of: key, where: { range.clamped(to: $0.range) == range }) {
            return Array(
                part.bytes[(range.lowerBound - part.range.lowerBound)...].prefix(range.count))
        }
        let bytes = try store.read(key, in: range)
        if takes(key, byteCount: bytes.count) { keep(bytes, of: key, in: range, isWhole: false) }
        return bytes
    }

    func size(of key: String) throws(ObjectStoreError) -> Int {
        if let part = part(of: key, where: { $0.isWhole }) { return part.bytes.count }
        return try store.size(of: key)
    }

    func delete(_ keys: [String]) throws(ObjectStoreError) {
        forget(keys)
        try store.delete(keys)
    }

    func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError) {
        forget(keys)
        try store.deleteInAnyOrder(keys)
    }

    func list(_ prefix: String, after key: String?) throws(ObjectStoreError) -> [StoredObject] {
        try store.list(prefix, after: key)
    }

    func listAll(_ prefix: String) throws(ObjectStoreError) -> [StoredObject] {
        try store.listAll(prefix)
    }

    func deleteUploads(under prefix: String, before time: Timestamp) throws(ObjectStoreError) {
        try store.deleteUploads(under: prefix, before: time)
    }
}
