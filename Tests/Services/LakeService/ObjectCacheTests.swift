import ClusterMetadata
import ObjectStorage
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import LakeService
@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct ObjectCacheTests {
    private let store = SimulatedStore()
    private let minutes = Lock<Int64>(0)
    private let memory = HeldMemory(in: MemoryLedger(ceiling: 1 << 20).openAccount("test"))
    private let cache: ObjectCache

    init() {
        cache = ObjectCache(store, maxBytes: 40_000, memory) { [minutes] in
            Instant(nanoseconds: minutes.withLock { $0 } * 60_000_000_000)
        }
    }

    @Test func `only objects that never change are remembered, until they are deleted or old`()
        throws
    {
        let kept = ["t/metadata/a.avro", "t/a_0-0-0_1.parquet", "t/deletion_vector_a.bin"]
        let keys = kept + ["t/snapshot/LATEST", "t/metadata/publication-a.avro", "t/commits/1-a"]
        for key in keys { try cache.putAndCheck(key, [1, 2, 3]) }
        store.objects = [:]
        #expect(keys.filter { (try? cache.read($0, in: 1..<2)) == [2] } == kept)
        try cache.deleteInAnyOrder([kept[0]])
        #expect(keys.filter { (try? cache.size(of: $0)) == 3 } == Array(kept[1...]))
        minutes.withLock { $0 = 30 }
        cache.tidy()
        #expect(memory.byteCount == 0)
    }

    @Test func `a range answers neither for other bytes nor for the size`() throws {
        let key = "t/metadata/a"
        store.objects[key] = [1, 2, 3, 4]
        #expect(
            try [1..<3, 2..<3, 2..<4].map { try cache.read(key, in: $0) } == [
                [2, 3], [3], [3, 4],
            ])
        #expect(store.calls == 2)
        #expect(try cache.size(of: key) == 4)
    }

    @Test func `large objects stay within the limit, and push no small one out`() throws {
        try cache.putAndCheck("t/metadata/small", [1])
        for number in 0..<20 {
            try cache.putAndCheck(
                "t/metadata/\(number)", [UInt8](repeating: 0, count: 9000 + number))
            #expect(9000...40_000 ~= memory.byteCount)
        }
        store.objects = [:]
        #expect(try cache.size(of: "t/metadata/small") == 1)
    }

    @Test func `a table whose folder was emptied does not go on from memory`() throws {
        let lake = try LakeBroker()
        lake.pass()
        lake.store.objects = [:]
        try lake.append(1)
        lake.pass()
        #expect(lake.keys.allSatisfy { !$0.contains("/t-") })
    }

    @Test func `damaged metadata is read again after its repair`() throws {
        let lake = try LakeBroker()
        lake.pass()
        let key = try "lake/" + lake.table().pointer.metadataKey
        try lake.crash { lake.store.objects[key]?[0] ^= 1 }
        try lake.append(1)
        lake.pass()
        lake.store.objects[key]?[0] ^= 1
        #expect(try lake.offsets().isEmpty)
        lake.pass(5)
        #expect(try lake.offsets() == [0])
    }
}
