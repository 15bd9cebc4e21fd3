import KeyValueStores
import LogEngine
import SimulationCore
import StorageSimulation
import Syscalls
import Testing

@Suite struct CachedKeyValueStoreTests {
    /// A store that lets other calls run in the middle of its own, as other threads would.
    private final class Interleaving: KeyValueStore, @unchecked Sendable {
        let store: SimulatedKeyValueStore
        var meanwhile: () -> Void = {}
        var readCount = 0

        init(in folder: String, on disk: any Disk, memoryBytes: Int) throws(KeyValueStoreError) {
            store = try SimulatedKeyValueStore(in: folder, on: disk, memoryBytes: memoryBytes)
        }

        func get(_ key: [UInt8]) throws(KeyValueStoreError) -> [UInt8]? {
            readCount += 1
            defer { meanwhile() }
            return try store.get(key)
        }

        func write(_ batch: KeyBatch) throws(KeyValueStoreError) {
            meanwhile()
            try store.write(batch)
            meanwhile()
        }

        func scan(from: [UInt8], below: [UInt8], _: ([UInt8], [UInt8]) -> Bool) {}
        func sync() {}
        var byteCount: Int { 0 }
        func close() {}
    }

    private static let path = "store/values.cache"

    private func open(on disk: SimulatedDisk, slots: Int, ringBytes: Int) throws -> (
        Interleaving, CachedKeyValueStore<Interleaving>
    ) {
        let base = try Interleaving(in: "store", on: disk, memoryBytes: 0)
        let limits = KeyCacheLimits(slotCount: slots, ringBytes: ringBytes, pieceBytes: 128)
        return (base, CachedKeyValueStore(base, in: "store", on: disk, limits))
    }

    @Test(arguments: 0..<UInt64(40))
    func `it never gives an old value, whatever runs meanwhile and whatever its file holds`(
        seed: UInt64
    ) throws {
        let disk = SimulatedDisk(seed: seed)
        let (base, cached) = try open(on: disk, slots: 16, ringBytes: 512)
        var random = SeededGenerator(seed: seed)
        var (version, depth, earlier): (Int, Int, [UInt8]) = (0, 0, [])
        func number(below end: Int) -> Int { Int.random(in: 0..<end, using: &random) }
        func write() throws {
            var batch = KeyBatch()
            for _ in 0...number(below: 4) {
                version += 1
                let key = [UInt8(number(below: 12))]
                let slot: [UInt8] = [
                    0, 0, 0, UInt8(number(below: 2)), 0, 0, 0, 2, UInt8(version >> 8),
                    UInt8(version & 255),
                ]
                switch number(below: 40) {
                case 0: batch.remove(from: key, below: [key[0] + 3])
                case 1..<5: batch.remove(key)
                case 5..<10: batch.merge(key, slot: slot)
                case let other: batch.put(key, slot, isWanted: other > 15)
                }
            }
            try cached.write(batch)
        }
        func step() throws {
            depth += 1
            defer { depth -= 1 }
            switch number(below: 20) {
            case 0..<5: try write()
            case 5 where disk.files[Self.path] != nil:
                // The file goes back to what it held earlier, with a flipped bit.
                disk.corrupt(Self.path) { bytes in
                    swap(&bytes, &earlier)
                    if !bytes.isEmpty { bytes[number(below: bytes.count)] ^= 1 }
                }
            default:
                let key = [UInt8(number(below: 12))]
                let before = try base.store.get(key)
                #expect(try cached.get(key) == before)
            }
        }
        base.meanwhile = {
            if depth < 3, number(below: 2) == 0 { #expect(throws: Never.self) { try step() } }
        }
        for _ in 0..<400 { try step() }
        base.meanwhile = {}
    }

    @Test func `it answers for what was written or read, until a range is removed`() throws {
        let disk = SimulatedDisk(seed: 1)
        let (base, cached) = try open(on: disk, slots: 4096, ringBytes: 8192)
        let keys: [[UInt8]] = (0..<100).map { [$0] }
        var batch = KeyBatch()
        for key in keys { batch.put(key, key + key, isWanted: key[0] < 60) }
        try cached.write(batch)
        let readCounts = try (0..<3).map { _ in
            base.readCount = 0
            let values = try keys.map { try cached.get($0) }
            #expect(values == keys.map { $0 + $0 })
            return base.readCount
        }
        // Until the table has grown, a full bucket loses some of the 60 keys that were wanted.
        #expect(40..<60 ~= readCounts[0] && readCounts[2] == 0)
        batch = KeyBatch()
        batch.remove(from: [0], below: [200])
        try cached.write(batch)
        #expect(disk.files[Self.path] == [])
    }
}
