import Bytes
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

struct TierCompactionTests {
    private let world: TierTest

    init() throws {
        world = try TierTest(segmentsInPage: 2) { configuration in
            configuration.cleanupPolicy = .compact
            configuration.minCleanableDirtyRatio = 0
            configuration.deleteRetentionMs = 1000
        }
    }

    /// Appends a record for each key, a tombstone where it begins with a minus, and uploads them.
    private func write(_ keys: [String]) throws {
        for key in keys {
            try world.test.append(
                batch: TestBatch(
                    at: world.test.now.rawValue, key: String(key.drop { $0 == "-" }),
                    isTombstone: key.hasPrefix("-")))
        }
        try world.test.log.roll()
        try world.upload()
    }

    private func pass(_ milliseconds: Int64) {
        world.test.now = Timestamp(rawValue: world.test.now.rawValue + milliseconds)
    }

    private func part(
        within limits: CompactionLimits = CompactionLimits(), from start: Int64 = 0,
        keepingFrom kept: Int64 = .max
    ) throws -> CompactedPart? {
        try TierCompaction(
            world.log, pointer: #require(world.pointer),
            configuration: world.test.log.configuration, now: world.test.now,
            keepingFrom: Offset(rawValue: kept)
        ) { Offset(rawValue: start) }.run(within: limits)
    }

    private func take(_ part: CompactedPart?) throws {
        world.pointer = try world.round(compacted: part).run(now: world.test.now) ?? world.pointer
    }

    /// Key and offset of each record in the object store.
    private func records() throws -> [String] {
        let pointer = try #require(world.pointer)
        let bytes = try world.bytes(from: pointer.startOffset.rawValue, upTo: pointer.endOffset)
        var position = 0
        var found: [String] = []
        while position < bytes.count {
            let batch = try RecordBatch(atFrontOf: unsafe bytes.span.bytes.extracting(position...))
            let header = batch.header
            try batch.forEachRecord { record in
                guard let key = record.key else { return true }
                let text = unsafe key.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) }
                let name = header.isControl ? "marker" : record.value == nil ? "-" + text : text
                found.append("\(name)@\(header.baseOffset)")
                return true
            }
            position += header.byteCount
        }
        return found
    }

    @Test func `a restore finds a manifest that was compacted after the catalog's`() throws {
        try write(["a", "b"])
        let known = try #require(world.pointer)
        try write(["a", "b"])
        let between = try #require(world.pointer)
        try take(part())
        world.store.objects[world.log.folder.key(ofManifest: between.manifest)] = nil
        let found = try TierObjects(in: world.log.folder, of: world.store)
            .furthest(after: known, since: Timestamp(rawValue: 0))
        #expect(found == world.pointer)
    }

    @Test func `the last value of each key stays, and a tombstone for its time (TI9)`() throws {
        try write(["a", "b", "c"])
        try write(["a", "-b"])
        try take(part())
        #expect(try records() == ["c@2", "a@3", "-b@4"])
        #expect(try part() == nil)
        // Until now a reader could get the value of b, however long the compaction took.
        pass(5000)
        try write(["c"])
        try take(part())
        pass(999)
        try write(["c"])
        try take(part())
        #expect(try records() == ["a@3", "-b@4", "c@6"])
        pass(1)
        try write(["d"])
        try take(part())
        #expect(try records() == ["a@3", "c@6", "d@7"])
    }

    @Test func `segments with records that are to be kept are left alone`() throws {
        for _ in 0..<3 { try write(["a", "a"]) }
        #expect(try part(keepingFrom: 1) == nil)
        try take(part(keepingFrom: 5))
        #expect(world.pointer?.cleanedTo.rawValue == 4)
        #expect(try records().count == 3)
    }

    @Test func `the time of the next compaction follows from the lags`() throws {
        let begun = world.test.now.rawValue
        for key in ["a", "b", "c", "d", "e", "f", "g"] {
            try write([key])
            pass(100)
        }
        var configuration = world.test.log.configuration
        func dueTime() throws -> Int64 {
            try TierCompaction(
                world.log, pointer: #require(world.pointer), configuration: configuration,
                now: world.test.now
            ) { .zero }.dueTime().rawValue - begun
        }
        #expect(try dueTime() == 700)
        configuration.minCompactionLagMs = 5000
        #expect(try dueTime() == 5000)
        configuration.minCompactionLagMs = 0
        configuration.minCleanableDirtyRatio = 1
        #expect(try dueTime() == .max - begun)
        configuration.maxCompactionLagMs = 9000
        #expect(try dueTime() == 9000)
    }

    @Test func `an aborted record replaces nothing, also if its marker is not uploaded yet`() throws
    {
        try write(["a", "b"])
        try world.test.write(7, sequence: 0, key: "a")
        try world.test.write(8, sequence: 0, key: "b")
        try world.test.log.roll()
        try world.test.end(7, commits: false)
        try world.test.end(8, commits: true)
        try world.upload()
        let before = try world.log.producers(atEndOf: #require(world.pointer), for: world.reader)
        try take(part())
        #expect(try records() == ["a@0", "b@3"])
        #expect(
            try world.log.producers(atEndOf: #require(world.pointer), for: world.reader) == before)
        for _ in 0..<4 {
            pass(1000)
            try write(["z"])
            try take(part())
        }
        #expect(try records() == ["a@0", "b@3", "marker@5", "z@9"])
    }

    @Test func `keys that do not fit into the table wait for the next compaction`() throws {
        let keys = (0..<40).map { "k\($0)" }
        try write(keys + keys)
        var count = 0
        while let next = try part(within: CompactionLimits(tableBytes: 0, tableLoad: 0.9)) {
            try take(next)
            count += 1
        }
        #expect(count == 6)
        #expect(try records() == keys.enumerated().map { "\($1)@\($0 + 40)" })
    }

    @Test func `segments that lose nothing are not uploaded again`() throws {
        try write((0..<40).map { "k\($0)" })
        let before = world.store.objects.count
        #expect(try part() != nil)
        #expect(world.store.objects.count == before)
    }

    @Test func `the lags and the ratio say when it is due`() throws {
        world.test.log.configuration.minCompactionLagMs = 100
        try write(["a", "b", "c"])
        #expect(try part() == nil)
        pass(100)
        try take(part())
        world.test.log.configuration.minCleanableDirtyRatio = 0.5
        world.test.log.configuration.maxCompactionLagMs = 500
        try write(["a"])
        pass(500)
        #expect(try part() == nil)
        pass(1)
        #expect(try part() != nil)
    }

    @Test func `uploads and deletions go on meanwhile`() throws {
        try write(["a", "b"])
        try write(["c", "c"])
        let compacted = try part()
        try write(["c"])
        world.pointer = try world.round(startOffset: Offset(rawValue: 2)).run(now: world.test.now)
        try take(compacted)
        #expect(try records() == ["c@3", "c@4"])
        #expect(world.pointer?.cleanedTo.rawValue == 4)
    }

    @Test func `a segment that expires meanwhile is not read`() throws {
        try write(["a", "b"])
        let first = try #require(world.store.objects.keys.first { $0.hasSuffix(".segment") })
        try write(["c", "c"])
        world.store.objects[first] = nil
        let compacted = try part(from: 2)
        world.pointer = try world.round(startOffset: Offset(rawValue: 2)).run(now: world.test.now)
        try take(compacted)
        #expect(try records() == ["c@3"])
    }

    @Test func `nothing expires by its age unless the policy has delete`() throws {
        try write(["a"])
        world.test.log.configuration.retentionMs = 1
        pass(100)
        try take(nil)
        #expect(try records() == ["a@0"])
    }

    @Test(arguments: ["a", "c"])
    func `a segment that differs keeps the records before the leader's log`(first: String) throws {
        try write([first])
        try write(["b", "c"])
        try take(part())
        try world.test.log.raiseStart(to: Offset(rawValue: 1))
        try world.test.log.truncate(to: Offset(rawValue: 2), now: world.test.now)
        world.test.epoch = LeaderEpoch(rawValue: 1)
        try write(["d"])
        // The value of c that had replaced the first one is not in this log.
        #expect(try records() == (first == "a" ? ["a@0"] : []) + ["b@1", "d@2"])
    }

    @Test func `a damaged object is not compacted (TI7)`() throws {
        try write(["a", "a"])
        let key = try #require(world.store.objects.keys.first { $0.hasSuffix(".segment") })
        world.store.objects[key]?[80] ^= 1
        #expect(throws: TierFailure.store(.damaged("\(key) is damaged"))) { try part() }
    }
}
