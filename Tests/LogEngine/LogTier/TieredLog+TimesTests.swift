import KafkaProtocol
import LogEngine
import LogTier
import SimulationCore
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

struct TieredLog_TimesTests {
    @Test func `times are found as a scan of the records that are left finds them (F-16, F-18)`()
        throws
    {
        let world = try TierTest(segmentsInPage: 2)
        var random = SeededGenerator(seed: 1)
        var times: [Int64] = []
        for batch in 0..<30 {
            let next = (0..<3).map { _ in Int64.random(in: 0..<60, using: &random) }
            try world.test.append(batch: TestBatch(times: next))
            if batch % 3 == 2 { try world.test.log.roll() }
            times += next
        }
        try world.upload()
        let pointer = try #require(world.pointer)
        for start in times.indices {
            let end = Int.random(in: start + 1...times.count, using: &random)
            let left = times[start..<end]
            let offsets = Offset(rawValue: Int64(start))..<Offset(rawValue: Int64(end))
            let largest = try world.log.offsetOfMaxTimestamp(
                among: offsets, in: pointer, for: world.reader)
            #expect(largest.map { Int($0.offset.rawValue) } == left.firstIndex { $0 == left.max() })
            let found = try world.log.offset(
                atOrAfter: Timestamp(rawValue: 50), among: offsets, in: pointer, for: world.reader)
            #expect(found.map { Int($0.offset.rawValue) } == left.firstIndex { $0 >= 50 })
        }
    }

    @Test func `a later record on the disk saves the download, and an equal one does not win`()
        throws
    {
        let world = try TierTest.filled()
        let pointer = try #require(world.pointer)
        func largest(orElse known: TimedOffset?) throws -> TimedOffset? {
            try world.log.offsetOfMaxTimestamp(
                among: .zero..<pointer.endOffset, orElse: known, in: pointer, for: world.reader)
        }
        let calls = world.store.calls
        let local = try world.test.log.view().offsetOfMaxTimestamp(upTo: world.test.log.endOffset)
        #expect(try largest(orElse: local) == local)
        #expect(world.store.calls == calls)
        let tiered = try #require(try largest(orElse: nil))
        let equal = TimedOffset(
            offset: pointer.endOffset, timestamp: tiered.timestamp, leaderEpoch: .none)
        #expect(try largest(orElse: equal) == tiered)
    }
}
