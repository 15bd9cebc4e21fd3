import Bytes
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import SimulationCore
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

/// A log with an object store, and no threads: what is loaded is there at once.
final class TierTest {
    let test: TestLog
    let store = SimulatedStore()
    let tier: Tier
    let log: TieredLog
    var pointer: TierPointer?
    let reader = TierReader(ObjectIdentifier(TierTest.self)) {}
    /// How much memory the tier has noted, and the most so far.
    let memory = Lock((now: 0, most: 0))
    private let clock = Lock(Instant(nanoseconds: 0))

    init(
        segmentsInPage: Int = ManifestPage.usualCount,
        _ configure: (inout TopicConfiguration) -> Void = { _ in }
    ) throws {
        test = try TestLog { configuration in
            configuration.segmentBytes = 1200
            configuration.remoteStorageEnable = true
            configuration.retentionMs = -1
            configure(&configuration)
        }
        tier = try Tier(
            Tier.Dependencies(
                store: store, files: OpenFiles(on: test.disk),
                clock: { [clock] in clock.withLock { $0 } }, cacheBytes: 20 << 20,
                memoryBytes: 1 << 20,
                noteMemory: { [memory] growth in
                    memory.withLock { $0 = ($0.now + growth, max($0.most, $0.now + growth)) }
                },
                run: { $0() }, random: SeededGenerator(seed: 1),
                segmentsInPage: segmentsInPage
            ) { _, _ in })
        log = tier.log(of: Uuid(high: 1, low: 2), PartitionIndex(rawValue: 0), in: "cluster")
    }

    /// One whose closed segments are uploaded.
    static func filled() throws -> TierTest {
        let world = try TierTest()
        for index in 0..<40 { try world.test.append(2, at: 1_000 + Int64(index) * 10) }
        try world.upload()
        return world
    }

    func pass(milliseconds: Int64) {
        clock.withLock { $0 = $0.advanced(byMilliseconds: milliseconds) }
    }

    /// A round of the leader, with all records committed.
    func round(
        startOffset: Offset? = nil, compacted: CompactedPart? = nil, in other: TieredLog? = nil,
        isForeign: Bool = false
    ) -> TierRound {
        TierRound(
            other ?? log, view: test.log.view(), epochs: test.log.epochs, pointer: pointer,
            stableOffset: test.log.lastStableOffset(highWatermark: test.log.endOffset),
            startOffset: startOffset ?? pointer?.startOffset ?? test.log.startOffset,
            configuration: test.log.configuration, compacted: compacted, isForeign: isForeign)
    }

    /// Uploads what is closed.
    func upload() throws {
        let found = round()
        guard found.isDue(now: test.now) else { return }
        pointer = try found.run(now: test.now) ?? pointer
    }

    /// All segments, as a broker without a cache finds them.
    func segments() throws -> [TieredSegment] {
        let objects = TierObjects(in: log.folder, of: store)
        let manifest = try objects.manifest(#require(pointer))
        return try manifest.pages.flatMap(objects.segments(of:)) + manifest.segments
    }

    /// Reads everything between two offsets from the object store.
    func bytes(from start: Int64 = 0, upTo end: Offset) throws -> [UInt8] {
        let pointer = try #require(pointer)
        var bytes: [UInt8] = []
        var next = Offset(rawValue: start)
        while next < end {
            let found = try log.read(
                from: next, upTo: end, maxBytes: 500, wholeFirstBatch: true, in: pointer,
                for: reader)
            let batches = try #require(found)
            bytes += try batches.slice.file.bytes(
                in: batches.slice.offset..<batches.slice.offset + batches.slice.count)
            next = batches.end
        }
        return bytes
    }

    /// The same from the log.
    func localBytes(from start: Int64 = 0, upTo end: Offset) throws -> [UInt8] {
        let view = test.log.view()
        var bytes: [UInt8] = []
        var next = Offset(rawValue: start)
        while next < end {
            let found = try view.slice(
                from: next, upTo: end, maxBytes: 500, wholeFirstBatch: true)
            let (slice, behind) = try #require(found)
            bytes += try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
            next = behind
        }
        return bytes
    }
}
