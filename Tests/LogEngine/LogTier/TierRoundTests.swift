import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

struct TierRoundTests {
    @Test func `closed segments are uploaded, and read back byte for byte (OB4)`() throws {
        let world = try TierTest()
        for _ in 0..<40 { try world.test.append(2) }
        try world.upload()
        let end = try #require(world.pointer?.endOffset)
        #expect(end > .zero)
        #expect(end < world.test.log.endOffset)
        #expect(try world.bytes(upTo: end) == world.localBytes(upTo: end))
        for start in stride(from: 1, to: end.rawValue, by: 7) {
            #expect(
                try world.bytes(from: start, upTo: end) == world.localBytes(from: start, upTo: end))
        }
        #expect(!world.round().isDue(now: world.test.now))
    }

    @Test func `the next round goes on where the last one ended`() throws {
        let world = try TierTest()
        for _ in 0..<4 {
            for _ in 0..<15 { try world.test.append(2) }
            try world.upload()
        }
        let pointer = try #require(world.pointer)
        let manifest = try world.log.manifest(pointer)
        #expect(manifest.segments.count > 4)
        #expect(
            try world.bytes(upTo: pointer.endOffset)
                == world.localBytes(upTo: pointer.endOffset))
    }

    @Test func `a failure at any call loses nothing (TI1)`() throws {
        for call in 1...12 {
            let world = try TierTest()
            for _ in 0..<60 { try world.test.append(2) }
            world.store.failCall(call)
            for _ in 0..<4 {
                do throws(TierFailure) {
                    world.pointer = try world.round().run(now: world.test.now) ?? world.pointer
                } catch {
                    #expect(error == .store(.unavailable("the answer was lost")))
                }
            }
            world.store.failCall(0)
            let end = try #require(world.pointer?.endOffset)
            #expect(!world.round().isDue(now: world.test.now))
            #expect(try world.bytes(upTo: end) == world.localBytes(upTo: end))
            #expect(world.store.misuse == nil)
        }
    }

    @Test func `foreign copies are replaced as a whole or not at all (TI9)`() throws {
        var failures = 0
        for call in 0...12 {
            let world = try TierTest.filled()
            let old = try world.segments().map(\.id)
            let end = try #require(world.pointer?.endOffset)
            #expect(!world.round(isForeign: true).leavesOwnCopies, "there is nothing to add yet")
            for _ in 0..<20 { try world.test.append(2) }
            world.store.failCall(call)
            let pointer = try? world.round(isForeign: true).run(now: world.test.now)
            world.store.failCall(0)
            guard let pointer else {
                failures += 1
                continue
            }
            world.pointer = pointer
            #expect(pointer.endOffset >= end)
            #expect(try world.segments().allSatisfy { !old.contains($0.id) })
            #expect(try world.bytes(upTo: end) == world.localBytes(upTo: end))
        }
        #expect((1...12).contains(failures))
    }

    @Test func `uploads that are late or repeated change no record (TI2)`() throws {
        let world = try TierTest()
        world.store.faults = .many
        for _ in 0..<200 {
            try world.test.append(2)
            try? world.upload()
        }
        world.store.faults = SimulatedStore.Faults()
        let end = try #require(world.pointer?.endOffset)
        #expect(try world.bytes(upTo: end) == world.localBytes(upTo: end))
        #expect(world.store.misuse == nil)
    }

    @Test func `an upload that the store has only claimed to take counts for nothing (OB2)`() throws
    {
        let world = try TierTest(segmentsInPage: 2)
        world.store.faults.emptyAnswers = 0.3
        for _ in 0..<200 {
            try world.test.append(2)
            try? world.upload()
        }
        let objects = TierObjects(in: world.log.folder, of: world.store)
        #expect(try world.segments().count > 10)
        for segment in try world.segments() { try objects.check(segment, wholly: true) }
    }

    @Test func `a round that found nothing to do is not repeated without news (TI12)`() throws {
        let world = try TierTest.filled()
        world.test.log.configuration.retentionBytes = Int64(world.test.log.size - 1)
        let round = world.round()
        let now = world.test.now
        #expect(round.isDue(now: now))
        #expect(try round.run(now: now) == nil)
        #expect(!world.round().isDue(now: now, after: round.basis))
        try world.test.append(2)
        #expect(world.round().isDue(now: now, after: round.basis))
    }

    @Test func `nothing expires while the manifest cannot be read (TI5)`() throws {
        let old = try TierTest()
        let new = try TierTest { $0.retentionBytes = 1 }
        for world in [old, new] {
            for _ in 0..<40 { try world.test.append(2) }
        }
        try old.upload()
        new.pointer = old.pointer
        new.store.objects = old.store.objects
        new.store.failCall(1)
        #expect(throws: TierFailure.self) { try new.upload() }
        #expect(new.store.objects == old.store.objects)
        try new.upload()
        #expect(new.pointer?.byteCount == 0)
    }

    @Test func `two leaders that upload the same records need no conditional write (TI8)`() throws {
        let world = try TierTest()
        for _ in 0..<40 { try world.test.append(2) }
        let first = try #require(try world.round().run(now: world.test.now))
        let count = world.store.objects.count
        let second = try #require(try world.round().run(now: world.test.now))
        #expect(world.store.objects.count == 2 * count)
        for pointer in [first, second] {
            world.pointer = pointer
            #expect(
                try world.bytes(upTo: pointer.endOffset)
                    == world.localBytes(upTo: pointer.endOffset))
        }
    }

    @Test func `records of an undecided transaction stay`() throws {
        let world = try TierTest()
        try world.test.append(2)
        try world.test.write(7, sequence: 0)
        for _ in 0..<40 { try world.test.append(2) }
        try world.upload()
        #expect(world.pointer == nil)
        try world.test.end(7, commits: false)
        try world.upload()
        let pointer = try #require(world.pointer)
        let found = try world.log.read(
            from: .zero, upTo: pointer.endOffset, maxBytes: 10, wholeFirstBatch: true, in: pointer,
            for: world.reader)
        #expect(try #require(found).aborted.isEmpty)
        let aborted = try world.log.read(
            from: Offset(rawValue: 2), upTo: pointer.endOffset, maxBytes: 10, wholeFirstBatch: true,
            in: pointer, for: world.reader)
        #expect(try #require(aborted).aborted.map(\.firstOffset.rawValue) == [2])
    }

    @Test func `objects tell of no open transaction, and of no expired producer`() throws {
        let world = try TierTest()
        try world.test.write(7, sequence: 0)
        try world.test.log.roll()
        try world.test.end(7, commits: true)
        try world.upload()
        var known = try world.log.producers(atEndOf: #require(world.pointer), for: world.reader)
        #expect(known?.producers.count == 1)
        #expect(known?.open == [])
        for time in [1000, 2000] as [Int64] {
            try world.test.append()
            try world.test.log.roll()
            world.pointer = try world.round().run(
                now: Timestamp(rawValue: world.test.now.rawValue + time), producerExpirationMs: 500)
        }
        known = try world.log.producers(atEndOf: #require(world.pointer), for: world.reader)
        #expect(known?.producers.isEmpty == true)
    }

    @Test func `expired segments leave the manifest, also the last one`() throws {
        let world = try TierTest()
        for _ in 0..<40 { try world.test.append(2) }
        try world.upload()
        let before = try #require(world.pointer)
        world.test.log.configuration.retentionMs = 1000
        #expect(!world.round().isDue(now: world.test.now))
        world.test.now = Timestamp(rawValue: world.test.now.rawValue + 2000)
        try world.upload()
        let after = try #require(world.pointer)
        #expect(after.startOffset == before.endOffset)
        #expect(after.endOffset == before.endOffset)
        #expect(after.byteCount == 0)
        #expect(!world.round().isDue(now: world.test.now))
    }

    @Test func `retention by size counts the segments on the disk too`() throws {
        let world = try TierTest()
        for _ in 0..<60 { try world.test.append(2) }
        try world.upload()
        let before = try #require(world.pointer)
        let segments = try world.log.manifest(before).segments
        let later = world.test.log.size - segments.reduce(0) { $0 + $1.byteCount }
        world.test.log.configuration.retentionBytes = Int64(
            later + segments.dropFirst(2).reduce(0) { $0 + $1.byteCount })
        try world.upload()
        #expect(world.pointer?.startOffset == segments[2].baseOffset)
    }

    @Test func `deleted records are out of reach, and whole segments leave the manifest`() throws {
        let world = try TierTest()
        for _ in 0..<60 { try world.test.append(2) }
        try world.upload()
        let segments = try world.log.manifest(#require(world.pointer)).segments
        let inFirst = Offset(rawValue: 1)
        let first = try world.round(startOffset: inFirst).run(now: world.test.now)
        #expect(first?.startOffset == inFirst)
        #expect(first?.manifest == world.pointer?.manifest)
        let inThird = segments[2].baseOffset.advanced(by: 1)
        let third = try #require(try world.round(startOffset: inThird).run(now: world.test.now))
        #expect(third.startOffset == inThird)
        #expect(try world.log.manifest(third).segments == Array(segments[2...]))
    }

    @Test func `a deletion beyond the last upload empties the manifest`() throws {
        let world = try TierTest()
        for _ in 0..<40 { try world.test.append(2) }
        try world.upload()
        let end = world.test.log.endOffset
        try world.test.log.raiseStart(to: end)
        world.pointer = try world.round(startOffset: end).run(now: world.test.now)
        #expect(world.pointer?.byteCount == 0)
        #expect(!world.round(startOffset: end).isDue(now: world.test.now))
    }

    @Test func `segments whose epochs differ from the leader's are uploaded again`() throws {
        let world = try TierTest()
        for _ in 0..<20 { try world.test.append(2) }
        world.test.epoch = LeaderEpoch(rawValue: 1)
        world.test.log.assignEpoch(world.test.epoch)
        for _ in 0..<20 { try world.test.append(2) }
        try world.upload()
        // The new leader never had the records of epoch 1.
        try world.test.log.truncate(to: Offset(rawValue: 40), now: world.test.now)
        #expect(!world.test.log.agrees(with: try #require(world.pointer)))
        world.test.epoch = LeaderEpoch(rawValue: 2)
        world.test.log.assignEpoch(world.test.epoch)
        for _ in 0..<30 { try world.test.append(1, bytes: 90) }
        #expect(world.round().isDue(now: world.test.now))
        try world.upload()
        let pointer = try #require(world.pointer)
        #expect(world.test.log.agrees(with: pointer))
        #expect(pointer.lastEpoch == world.test.epoch)
        #expect(
            try world.bytes(upTo: pointer.endOffset)
                == world.localBytes(upTo: pointer.endOffset))
    }

    @Test func `a damaged batch is not uploaded (ST6)`() throws {
        let world = try TierTest()
        for _ in 0..<40 { try world.test.append(2) }
        let file = try world.test.disk.open(
            "orders-0/\(SegmentName.name(of: .zero, .log))", .write)
        try file.write([UInt8](repeating: 9, count: 4), at: 200)
        #expect(throws: TierFailure.self) { try world.round().run(now: world.test.now) }
        #expect(world.store.objects.isEmpty)
    }

    @Test func `segments expire although the next upload fails`() throws {
        let world = try TierTest()
        for _ in 0..<40 { try world.test.append(2) }
        try world.upload()
        let before = try #require(world.pointer)
        for _ in 0..<20 { try world.test.append(2) }
        let round = world.round(startOffset: before.endOffset)
        let after = try #require(try round.run(now: world.test.now) { _ in false })
        #expect(after.byteCount == 0)
        #expect(after.endOffset == before.endOffset)
    }

    @Test(arguments: [false, true])
    func `nothing is written to a store that lacks the partition`(hasExpired: Bool) throws {
        let world = try TierTest.filled()
        let end = try #require(world.pointer?.endOffset)
        if hasExpired {
            world.pointer = try world.round(startOffset: end).run(now: world.test.now)
            for _ in 0..<20 { try world.test.append(2) }
        }
        world.store.objects = [:]
        #expect(throws: TierFailure.store(.notFound)) {
            try world.round(startOffset: end).run(now: world.test.now)
        }
        #expect(world.store.objects.isEmpty)
    }

    @Test func `the manifest in memory replaces a lost one`() throws {
        let world = try TierTest.filled()
        world.store.objects = world.store.objects.filter { $0.key.hasSuffix(".segment") }
        for _ in 0..<20 { try world.test.append(2) }
        try world.upload()
        let objects = TierObjects(in: world.log.folder, of: world.store)
        #expect(try objects.manifest(#require(world.pointer)).segments.first?.baseOffset == .zero)
    }
}
