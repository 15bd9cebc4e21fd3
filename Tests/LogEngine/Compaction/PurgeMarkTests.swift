import Configuration
import KafkaProtocol
import Syscalls
import Testing

@testable import LogEngine
@testable import LogFixtures

struct PurgeMarkTests {
    /// A log whose tombstone at offset 2 goes with the next round.
    private func worldWithOldTombstone() throws -> CompactionWorld {
        let world = try CompactionWorld { $0.deleteRetentionMs = 1000 }
        try world.put("a1 b1")
        try world.put("a")
        try world.roll()
        try world.compact()
        #expect(world.test.log.purge == .none)
        world.test.now = Timestamp(rawValue: world.test.now.rawValue + 1000)
        try world.put("z1")
        try world.roll()
        return world
    }

    @Test func `a purged tombstone moves the mark behind it, and a start finds that`() throws {
        let world = try worldWithOldTombstone()
        try world.compact()
        #expect(try world.shown() == "1:b1 3:z1")
        let mark = world.test.log.purge
        #expect(mark.end.rawValue == 3)
        try world.test.reopen()
        #expect(world.test.log.purge == mark)
    }

    @Test func `a tombstone at the limit stays`() throws {
        let world = try worldWithOldTombstone()
        let work = try world.takeCompaction(
            cleanedTo: world.cleanedTo, stableEnd: world.test.log.endOffset, now: world.test.now)
        var random = SystemRandomNumberGenerator()
        let compaction = try Compaction(of: try #require(work), random: &random)
        #expect(try compaction.run(on: world, purgeLimit: Offset(rawValue: 2)))
        #expect(try world.shown() == "1:b1 2:a 3:z1")
        #expect(world.test.log.purge == .none)
    }

    @Test func `a copy before the mark continues only if nothing was purged since it began`() {
        let mark = PurgeMark(end: Offset(rawValue: 10), digest: -7)
        #expect(mark.allowsCopy(from: Offset(rawValue: 10), with: .none))
        #expect(!mark.allowsCopy(from: Offset(rawValue: 9), with: .none))
        #expect(mark.allowsCopy(from: Offset(rawValue: 9), with: mark))
        let later = mark.adding(PurgeMark(end: Offset(rawValue: 5), digest: 1))
        #expect(!later.allowsCopy(from: Offset(rawValue: 4), with: mark))
        #expect(PurgeMark(fileName: mark.fileName) == mark)
    }
}
