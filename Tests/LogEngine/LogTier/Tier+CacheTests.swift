import KafkaProtocol
import LogEngine
import LogTier
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

struct Tier_CacheTests {
    /// How many chunks are cached after some time.
    private func count(_ world: TierTest, afterMs time: Int64, isBusy: Bool = true) throws -> Int {
        world.pass(milliseconds: time)
        world.tier.tidyCache(besideProducers: isBusy)
        return try world.test.disk.list(Tier.directory).count
    }

    @Test
    func `beside producers a chunk goes soon after its first reader, and not its second (TI10)`()
        throws
    {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        _ = try world.bytes(upTo: end)
        let all = try count(world, afterMs: 1999)
        #expect(all > 4)
        #expect(try count(world, afterMs: 1) == 0)
        _ = try world.bytes(upTo: end)
        #expect(try count(world, afterMs: 60_000) == all)
    }

    @Test func `a chunk that nobody has read to its end stays`() throws {
        let world = try TierTest.filled()
        _ = try world.bytes(upTo: Offset(rawValue: 2))
        #expect(try count(world, afterMs: 60_000) == 1)
    }

    @Test func `chunks that were read without producers stay`() throws {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        _ = try world.bytes(upTo: end)
        let all = try count(world, afterMs: 2000, isBusy: false)
        _ = try world.bytes(upTo: end)
        #expect(all > 4)
        #expect(try count(world, afterMs: 2000) == all)
    }

    @Test func `many cold partitions in a small cache are downloaded once`() throws {
        let world = try TierTest()
        var pointers: [(log: TieredLog, pointer: TierPointer, reader: TierReader)] = []
        let owners = (0..<12).map { _ in TestOwner() }
        for _ in 0..<40 { try world.test.append(2) }
        for (index, owner) in owners.enumerated() {
            let log = world.tier.log(
                of: world.log.folder.topicID, PartitionIndex(rawValue: Int32(index)), in: "cluster")
            let pointer = try #require(try world.round(in: log).run(now: world.test.now))
            pointers.append((log, pointer, TierReader(ObjectIdentifier(owner)) {}))
        }
        world.tier.resizeCache(to: 4000)
        let stored = world.store.takeMovedBytes().filter { $0.key.hasSuffix(".segment") }
        var positions = pointers.map { _ in Offset.zero }
        // A consumer that takes a minute for each fetch.
        for _ in 0..<300 {
            world.pass(milliseconds: 60_000)
            for (index, (log, pointer, reader)) in pointers.enumerated() {
                let found = try? log.read(
                    from: positions[index], upTo: pointer.endOffset, maxBytes: 400,
                    wholeFirstBatch: true, in: pointer, for: reader)
                positions[index] = found?.end ?? positions[index]
            }
        }
        #expect(positions == pointers.map(\.pointer.endOffset))
        #expect(world.store.takeMovedBytes() == stored)
    }

    private final class TestOwner {}

    @Test func `chunks that nobody reads go within a day`() throws {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        for _ in 0..<2 {
            _ = try world.bytes(upTo: end)
            #expect(try count(world, afterMs: 12 * 3_600_000, isBusy: false) > 4)
        }
        #expect(try count(world, afterMs: 12 * 3_600_000, isBusy: false) == 0)
    }

    @Test func `the cache works again after its directory was deleted`() throws {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        try world.test.disk.removeTree(Tier.directory)
        #expect(try world.bytes(upTo: end) == world.localBytes(upTo: end))
    }

    @Test func `the cache makes room on a full disk, and when its limit sinks (ST4)`() throws {
        for isFull in [false, true] {
            let world = try TierTest.filled()
            let disk = world.test.disk
            let end = try #require(world.pointer?.endOffset)
            _ = try world.bytes(upTo: end)
            world.tier.tidyCache(besideProducers: false)
            #expect(try disk.list(Tier.directory).count > 4)
            if isFull {
                let space = try disk.space()
                disk.limit(to: Int(space.total - space.available))
                world.tier.tidyCache(besideProducers: false)
            } else {
                world.tier.resizeCache(to: 1)
            }
            #expect(try disk.list(Tier.directory).count == 2)
            #expect(try world.bytes(upTo: end) == world.localBytes(upTo: end))
        }
    }

    @Test func `on a nearly full disk no chunk is read ahead only to be dropped`() throws {
        let world = try TierTest.filled()
        let disk = world.test.disk
        let end = try #require(world.pointer?.endOffset)
        world.tier.resizeCache(to: 1 << 30)
        disk.limit(to: 1 << 20)
        let segments = world.store.objects.count - 1
        let before = world.store.calls
        _ = try world.bytes(upTo: end)
        // Its details and its chunk.
        #expect(world.store.calls - before <= 2 * segments)
    }
}
