import Bytes
import Configuration
import KafkaProtocol
import ObjectStorage
import SimulationCore
import StorageSimulation
import Syscalls
import Testing

@testable import LogEngine
@testable import LogTier
@testable import LogFixtures

struct TierManifestTests {
    /// What a pointer says, without the name of its manifest.
    private func facts(_ world: TierTest) -> [Int64] {
        guard let pointer = world.pointer else { return [] }
        return [
            pointer.startOffset.rawValue, pointer.endOffset.rawValue, pointer.byteCount,
            pointer.oldestTime.rawValue, Int64(pointer.lastEpoch.rawValue),
        ]
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func `pages change nothing of what uploads, retention and new leaders do`(seed: UInt64) throws {
        let plain = try TierTest()
        let paged = try TierTest(segmentsInPage: 1 + Int(seed % 3))
        var seeds = SeededGenerator(seed: seed)
        for _ in 0..<40 {
            let step = seeds.next()
            for world in [plain, paged] { try take(step, in: world) }
            try #require(facts(plain) == facts(paged))
            guard let pointer = paged.pointer else { continue }
            #expect(try plain.segments().map(\.span) == paged.segments().map(\.span))
            let start = pointer.startOffset.rawValue
            let end = pointer.endOffset
            #expect(try paged.bytes(from: start, upTo: end) == plain.bytes(from: start, upTo: end))
        }
        #expect(paged.store.objects.keys.contains { $0.contains("/page-") })
    }

    private func take(_ step: UInt64, in world: TierTest) throws {
        var random = SeededGenerator(seed: step)
        let test = world.test
        let start = world.pointer?.startOffset ?? .zero
        let ahead = Int(start.distance(to: test.log.endOffset))
        let some = Offset(
            rawValue: start.rawValue + Int64(Int.random(in: 0...ahead, using: &random)))
        var deletedBefore = start
        test.log.configuration.retentionMs = -1
        test.log.configuration.retentionBytes = -1
        switch Int.random(in: 0..<12, using: &random) {
        case 0: test.log.configuration.retentionMs = Int64.random(in: 0..<9000, using: &random)
        case 1: test.log.configuration.retentionBytes = Int64.random(in: 0..<9000, using: &random)
        case 2: deletedBefore = some
        case 3:
            try test.log.truncate(to: some, now: test.now)
            test.epoch = LeaderEpoch(rawValue: test.epoch.rawValue + 1)
            test.log.assignEpoch(test.epoch)
        default:
            for _ in 0..<Int.random(in: 1..<5, using: &random) {
                try test.append(at: test.now.rawValue - Int64.random(in: 0..<3000, using: &random))
                try test.log.roll()
            }
        }
        test.now = Timestamp(rawValue: test.now.rawValue + 1000)
        world.pointer =
            try world.round(startOffset: deletedBefore).run(now: test.now) ?? world.pointer
    }

    @Test func `a long manifest without pages is read, and gets them with its next change`() throws
    {
        let world = try TierTest(segmentsInPage: 2)
        let unpaged = try Tier(
            Tier.Dependencies(
                store: world.store, files: OpenFiles(on: world.test.disk),
                clock: { Instant(nanoseconds: 0) },
                cacheBytes: 1 << 20, memoryBytes: 1 << 20, noteMemory: { _ in }, run: { $0() },
                random: SeededGenerator(seed: 2), segmentsInPage: 1000
            ) { _, _ in }
        ).log(of: world.log.folder.topicID, world.log.folder.partition, in: "cluster")
        for (log, format) in [(unpaged, UInt8(1)), (world.log, 2)] {
            for _ in 0..<40 { try world.test.append(2) }
            let pointer = try #require(try world.round(in: log).run(now: world.test.now))
            world.pointer = pointer
            let object = world.store.objects[world.log.folder.key(ofManifest: pointer.manifest)]
            #expect(object?[3] == format)
            #expect(
                try world.bytes(upTo: pointer.endOffset)
                    == world.localBytes(upTo: pointer.endOffset))
        }
    }

    @Test
    func `a lost page stops no upload, keeps its segments from the sweep, and can be given up`()
        throws
    {
        let world = try TierTest(segmentsInPage: 2)
        for _ in 0..<60 { try world.test.append(2) }
        try world.upload()
        let manifest = try world.log.manifest(#require(world.pointer))
        let page = try #require(manifest.pages.first)
        world.store.objects[world.log.folder.key(of: page)] = nil
        world.tier.manifests.forget(page.id)
        let keys = world.store.objects.keys.sorted()
        #expect(try world.log.references(to: keys, from: #require(world.pointer)) == keys)
        for start in [Offset(rawValue: 1), page.span.endOffset] {
            let end = try #require(world.pointer?.endOffset)
            for _ in 0..<20 { try world.test.append(2) }
            world.pointer = try world.round(startOffset: start).run(now: world.test.now)
            #expect(try #require(world.pointer?.endOffset) > end)
        }
        #expect(try world.segments().first?.baseOffset == page.span.endOffset)
    }

    /// The worst case: the manifest is full, was inherited, the oldest segment expires, and no broker has a cache.
    @Test func `a new segment behind 100,000 moves at most 256 KiB for a leader and two followers`()
        throws
    {
        let count: Int64 = 100_094
        let world = try TierTest()
        let origin = String(repeating: "c", count: 35)
        let old = world.tier.log(
            of: world.log.folder.topicID, world.log.folder.partition, in: origin)
        world.test.epoch = LeaderEpoch(rawValue: 7)
        try world.test.log.restart(at: Offset(rawValue: count * 10), now: world.test.now)
        try world.test.append()
        try world.test.log.roll()
        let real = try old.manifest(#require(try world.round(in: old).run(now: world.test.now)))
        let invented = TierManifest.invented(segments: count)
        let whole = TierManifest(
            segments: invented.segments + real.segments, epochs: invented.epochs,
            endOffset: real.endOffset)
        world.pointer = try old.store(whole, from: .zero)
        world.pointer = try world.log.inherit(#require(world.pointer), of: origin)
        let before = try #require(world.pointer)
        world.test.log.configuration.retentionBytes = (count - 1) << 20
        try world.test.append()
        try world.test.log.roll()
        _ = world.store.takeMovedBytes()
        world.tier.manifests.forget(before.manifest)
        let after = try #require(try world.round().run(now: world.test.now))
        for _ in 0..<2 {
            world.tier.manifests.forget(after.manifest)
            var end = before.endOffset
            try world.log.confirm(after, from: &end)
            #expect(end == after.endOffset)
        }
        let moved = world.store.takeMovedBytes().filter { !$0.key.hasSuffix(".segment") }
        #expect(after.startOffset > before.startOffset)
        #expect(after.endOffset > before.endOffset)
        #expect(moved.values.reduce(0, +) <= 256 << 10, "\(moved)")
    }
}
