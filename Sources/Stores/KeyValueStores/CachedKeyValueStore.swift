package import LogEngine
import Syscalls

/// A ``KeyValueStore`` with a ``KeyCache`` in front of it, which reads a value in a tenth of RocksDB's time.
///
/// It never gives a value that a finished write has replaced. A write removes its keys from the cache before it changes the
/// store. A value enters the cache only if no other write was under way at any time since it was read or written.
package final class CachedKeyValueStore<Store: KeyValueStore>: KeyValueStore {
    private let store: Store
    private let disk: any Disk
    private let path: String
    private let state: Lock<State>

    /// Its owner syncs once a minute, so the values of deleted keys leave the file within a day.
    private static var syncsOfLife: Int { 1440 }

    package convenience init(in folder: String, on disk: any Disk, memoryBytes: Int)
        throws(KeyValueStoreError)
    {
        let limits: KeyCacheLimits = Store.cacheLimits(memoryBytes: memoryBytes)
        let rest: Int = memoryBytes - MemoryLayout<UInt64>.size * limits.slotCount
        self.init(try Store(in: folder, on: disk, memoryBytes: rest), in: folder, on: disk, limits)
    }

    /// Begins with an empty cache, whose file takes at most a twentieth of the disk's free room.
    package init(_ store: Store, in folder: String, on disk: any Disk, _ limits: KeyCacheLimits) {
        let path: String = "\(folder)/values.cache"
        var limits: KeyCacheLimits = limits
        limits.ringBytes = min(limits.ringBytes, Int((try? disk.space().available) ?? 0) / 20)
        self.store = store
        self.disk = disk
        self.path = path
        try? disk.remove(path)
        state = Lock(State(cache: KeyCache(limits) { try? disk.open(path, .truncate) }))
    }

    package func get(_ key: [UInt8]) throws(KeyValueStoreError) -> [UInt8]? {
        let hash: UInt32 = unsafe KeyCache.hash(of: key.span.bytes)
        let (finding, version): (Finding, Int) = state.withLock { ($0.find(hash), $0.version) }
        if let value = Self.value(of: key, finding) { return value }
        guard let value = try store.get(key) else { return nil }
        state.withLock { state in
            guard state.version == version, state.writeCount == 0 else { return }
            unsafe state.cache.keep(value.span.bytes, of: key.span.bytes)
        }
        return value
    }

    private static func value(of key: [UInt8], _ finding: Finding) -> [UInt8]? {
        var bytes: [UInt8]
        let location: KeyCache.EntryLocation
        switch finding {
        case .none: return nil
        case .unwritten(let found, let copy): (location, bytes) = (found, copy)
        case .written(let found, let file, let offset):
            location = found
            bytes = (try? file.bytes(in: offset..<offset + location.byteCount)) ?? []
        }
        guard let range = KeyCache.value(of: key, in: bytes, at: location) else { return nil }
        bytes.removeLast(bytes.count - range.upperBound)
        bytes.removeFirst(range.lowerBound)
        return bytes
    }

    package func write(_ batch: KeyBatch) throws(KeyValueStoreError) {
        let version: Int = state.withLock { state in
            state.version += 1
            state.writeCount += 1
            batch.forEach { _, kind, key, _ in state.forget(key, for: kind) }
            return state.version
        }
        var isWritten: Bool = false
        defer {
            state.withLock { state in
                let isAlone: Bool = state.version == version && state.writeCount == 1
                if isWritten, isAlone, !batch.wanted.isEmpty { state.keep(batch) }
                state.version += 1
                state.writeCount -= 1
            }
        }
        try store.write(batch)
        isWritten = true
    }

    package func scan(
        from start: [UInt8], below end: [UInt8], _ visit: ([UInt8], [UInt8]) -> Bool
    ) throws(KeyValueStoreError) {
        try store.scan(from: start, below: end, visit)
    }

    package func sync() throws(KeyValueStoreError) {
        state.withLock { state in
            state.syncCount += 1
            if state.syncCount % Self.syncsOfLife == 0 { state.cache.removeAll() }
        }
        try store.sync()
    }

    package var byteCount: Int {
        store.byteCount + ((try? state.withLock { $0.cache.file }?.size()) ?? 0)
    }

    package func close() {
        state.withLock { state in
            // This write never ends, so nothing enters the cache any more.
            state.writeCount += 1
            state.cache.removeAll()
        }
        store.close()
        try? disk.remove(path)
    }
}

/// What a cache has for a key.
private enum Finding {
    case unwritten(KeyCache.EntryLocation, [UInt8])
    case written(KeyCache.EntryLocation, any DiskFile, offset: Int)
    case none
}

/// A cache, and the writes to its store.
private struct State: ~Copyable {
    var cache: KeyCache
    /// It rises when a write begins, and when one ends.
    var version: Int = 0
    var writeCount: Int = 0
    var syncCount: Int = 0

    func find(_ hash: UInt32) -> Finding {
        guard let location = cache.location(of: hash) else { return .none }
        if let bytes = cache.unwritten(at: location) { return .unwritten(location, bytes) }
        return cache.file.map {
            .written(location, $0, offset: location.position % cache.limits.ringBytes)
        } ?? .none
    }

    mutating func forget(_ key: RawSpan, for kind: KeyBatch.Kind?) {
        if kind == .removeRange { cache.removeAll() } else { cache.remove(KeyCache.hash(of: key)) }
    }

    /// Keeps the wanted values of a batch, unless a later change of that batch replaces them.
    mutating func keep(_ batch: KeyBatch) {
        var wanted: ArraySlice<Int> = batch.wanted[...]
        batch.forEach { number, kind, key, value in
            guard wanted.first == number else { return forget(key, for: kind) }
            wanted.removeFirst()
            cache.keep(value, of: key)
        }
    }
}

extension KeyBatch {
    /// Shows each change with its number and its operands.
    fileprivate func forEach(_ body: (Int, Kind?, RawSpan, RawSpan) -> Void) {
        let all: RawSpan = unsafe bytes.span.bytes
        var start: Int = 0
        for number in 0..<shapes.count / 3 {
            let middle: Int = start + Int(shapes[3 * number + 1])
            let end: Int = middle + Int(shapes[3 * number + 2])
            body(
                number, Kind(rawValue: shapes[3 * number]), all.extracting(start..<middle),
                all.extracting(middle..<end))
            start = end
        }
    }
}
