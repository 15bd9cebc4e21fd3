import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

struct TieredLogTests {
    @Test func `damaged and missing objects are reported, and never read (TI7)`() throws {
        for change in 0..<3 {
            let world = try TierTest.filled()
            let pointer = try #require(world.pointer)
            let key = try #require(
                world.store.objects.keys.filter { $0.hasSuffix(".segment") }.min())
            switch change {
            case 0: world.store.objects[key]?[100] ^= 1
            case 1: world.store.objects[key]?.removeLast(10)
            default: world.store.objects[key] = nil
            }
            #expect(throws: ReadPending.self) {
                try world.log.read(
                    from: .zero, upTo: pointer.endOffset, maxBytes: 1000, wholeFirstBatch: true,
                    in: pointer, for: world.reader)
            }
        }
    }

    @Test func `pieces of uploads and loads are noted as memory until they are moved`() throws {
        let world = try TierTest.filled()
        let pointer = try #require(world.pointer)
        let uploaded = world.memory.withLock { $0 }
        #expect(uploaded.now > 0)
        #expect(uploaded.most > 1000)
        // The first read also loads what is kept.
        _ = try world.bytes(upTo: pointer.endOffset)
        world.tier.resizeCache(to: 0)
        let kept = world.memory.withLock { memory in
            memory.most = 0
            return memory.now
        }
        #expect(kept > uploaded.now)
        _ = try world.bytes(upTo: pointer.endOffset)
        let read = world.memory.withLock { $0 }
        #expect(read.now == kept)
        #expect(read.most > kept)
    }

    @Test func `after a failure it is tried again a second later`() throws {
        let world = try TierTest.filled()
        let pointer = try #require(world.pointer)
        func read() throws(ReadPending) {
            _ = try world.log.read(
                from: .zero, upTo: pointer.endOffset, maxBytes: 1000, wholeFirstBatch: true,
                in: pointer, for: world.reader)
        }
        world.store.faults.isGone = true
        #expect(throws: ReadPending.failed(.unavailable("nothing answers"))) { try read() }
        let calls = world.store.calls
        world.store.faults.isGone = false
        #expect(throws: ReadPending.self) { try read() }
        #expect(world.store.calls == calls)
        world.pass(milliseconds: 1000)
        try read()
    }

    @Test func `many readers load a chunk once`() throws {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        _ = try world.bytes(upTo: end)
        let calls = world.store.calls
        for _ in 0..<10 { _ = try world.bytes(upTo: end) }
        #expect(world.store.calls == calls)
    }

    @Test func `records are found by their time`() throws {
        let world = try TierTest.filled()
        let pointer = try #require(world.pointer)
        let view = world.test.log.view()
        for time in stride(from: Int64(990), to: 1_300, by: 7) {
            let expected = try view.offset(
                atOrAfter: Timestamp(rawValue: time), upTo: pointer.endOffset)
            let found = try world.log.offset(
                atOrAfter: Timestamp(rawValue: time), among: .zero..<pointer.endOffset, in: pointer,
                for: world.reader)
            #expect(found == expected)
        }
    }

    @Test func `a chunk whose file is gone is loaded again`() throws {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        let bytes = try world.bytes(upTo: end)
        for entry in try world.test.disk.list(Tier.directory) {
            try world.test.disk.remove("\(Tier.directory)/\(entry.name)")
        }
        #expect(try world.bytes(upTo: end) == bytes)
    }
}
