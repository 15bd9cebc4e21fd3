package import KeyValueStores
package import LogEngine
import Syscalls

/// A ``KeyValueStore`` in memory, which writes all its keys into one file of a simulated disk when it syncs.
///
/// Like a real one, it also syncs when it likes: after every seventh batch.
package final class SimulatedKeyValueStore: KeyValueStore {
    private let disk: any Disk
    private let path: String
    /// Nil after the close.
    private let entries: Lock<[[UInt8]: [UInt8]]?>
    private let batches = Lock(0)

    package init(in folder: String, on disk: any Disk, memoryBytes: Int) throws(KeyValueStoreError)
    {
        self.disk = disk
        path = "\(folder)/keys"
        let bytes: [UInt8]?
        do throws(Errno) {
            try disk.makeDirectory(folder)
            bytes = try CheckpointFile.read(path, on: disk)
        } catch {
            throw .unavailable("\(error)")
        }
        entries = Lock(try Self.entries(in: bytes ?? Self.checksum([])))
    }

    /// So small that a few records fill the table, and go round the ring.
    package static func cacheLimits(memoryBytes: Int) -> KeyCacheLimits {
        KeyCacheLimits(slotCount: 16, ringBytes: 1024, pieceBytes: 256)
    }

    package func get(_ key: [UInt8]) throws(KeyValueStoreError) -> [UInt8]? { try current()[key] }

    package func scan(
        from start: [UInt8], below end: [UInt8], _ visit: ([UInt8], [UInt8]) -> Bool
    ) throws(KeyValueStoreError) {
        for (key, value) in try sorted(where: { Self.lies($0, from: start, below: end) }) {
            guard visit(key, value) else { return }
        }
    }

    package func write(_ batch: KeyBatch) throws(KeyValueStoreError) {
        var all = try current()
        var rest = batch.bytes[...]
        for place in stride(from: 0, to: batch.shapes.count, by: 3) {
            let first = Self.take(Int(batch.shapes[place + 1]), from: &rest)
            let second = Self.take(Int(batch.shapes[place + 2]), from: &rest)
            switch KeyBatch.Kind(rawValue: batch.shapes[place]) {
            case .put: all[first] = second
            case .remove: all[first] = nil
            case .merge: all[first] = Self.merge(second, into: all[first] ?? [])
            default: all = all.filter { !Self.lies($0.key, from: first, below: second) }
            }
        }
        entries.withLock { [all] in $0 = all }
        batches.withLock { $0 += 1 }
        if batches.withLock({ $0 % 7 == 0 }) { try sync() }
    }

    package func sync() throws(KeyValueStoreError) {
        var bytes: [UInt8] = []
        for part in try sorted(where: { _ in true }).flatMap({ [$0.key, $0.value] }) {
            bytes += Self.word(part.count)
            bytes += part
        }
        do throws(Errno) {
            try CheckpointFile.replace(path, with: Self.checksum(bytes[...]) + bytes, on: disk)
        } catch {
            throw error == .noSuchFile ? .damaged("\(error)") : .unavailable("\(error)")
        }
    }

    package var byteCount: Int { (try? disk.open(path, .read).size()) ?? 0 }

    package func close() { entries.withLock { $0 = nil } }

    private func current() throws(KeyValueStoreError) -> [[UInt8]: [UInt8]] {
        guard let all = entries.withLock({ $0 }) else { throw .unavailable("the store is closed") }
        return all
    }

    private func sorted(where isWanted: ([UInt8]) -> Bool) throws(KeyValueStoreError) -> [(
        key: [UInt8], value: [UInt8]
    )] {
        try Array(current()).filter { isWanted($0.key) }.sorted {
            $0.key.lexicographicallyPrecedes($1.key)
        }
    }

    private static func entries(in file: [UInt8]) throws(KeyValueStoreError) -> [[UInt8]: [UInt8]] {
        var all: [[UInt8]: [UInt8]] = [:]
        var rest = file[...]
        guard take(4, from: &rest) == checksum(rest) else { throw .damaged("a wrong checksum") }
        func next() -> [UInt8] {
            let count = take(4, from: &rest).reduce(0) { $0 << 8 | Int($1) }
            return take(count, from: &rest)
        }
        while !rest.isEmpty {
            let key = next()
            all[key] = next()
        }
        return all
    }

    private static func merge(_ slot: [UInt8], into value: [UInt8]) -> [UInt8] {
        var merged = slot
        var rest = value[...]
        while !rest.isEmpty {
            let old = take(
                8 + rest.prefix(8).suffix(4).reduce(0) { $0 << 8 | Int($1) }, from: &rest)
            if old.prefix(4) != slot.prefix(4) { merged += old }
        }
        return merged
    }

    private static func lies(_ key: [UInt8], from start: [UInt8], below end: [UInt8]) -> Bool {
        !key.lexicographicallyPrecedes(start) && key.lexicographicallyPrecedes(end)
    }

    private static func take(_ count: Int, from rest: inout ArraySlice<UInt8>) -> [UInt8] {
        defer { rest = rest.dropFirst(count) }
        return Array(rest.prefix(count))
    }

    private static func word(_ number: Int) -> [UInt8] {
        [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) }
    }

    private static func checksum(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        word(bytes.reduce(1) { $0 &* 31 &+ Int($1) })
    }
}
