import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import LogFixtures

struct TierObjectsTests {
    private let world: TierTest
    private var objects: TierObjects { TierObjects(in: world.log.folder, of: world.store) }

    init() throws {
        world = try TierTest(segmentsInPage: 2)
    }

    /// Uploads so many segments of one record.
    private func upload(_ count: Int, from start: Offset? = nil) throws -> TierPointer {
        for _ in 0..<count {
            try world.test.append()
            try world.test.log.roll()
        }
        world.pointer = try world.round(startOffset: start).run(now: world.test.now)
        return try #require(world.pointer)
    }

    private func furthest(after known: TierPointer, isShared: Bool = false) throws -> TierPointer? {
        try objects.furthest(after: known, since: Timestamp(rawValue: 0), isShared: isShared)
    }

    @Test(arguments: [(1, 1), (1, 9), (0, 9)])
    func `a manifest of a backup does not replace the known one (TI6)`(epoch: Int32, count: Int)
        throws
    {
        let common = try upload(3)
        let known = try upload(4)
        try world.test.log.truncate(to: common.endOffset, now: world.test.now)
        world.test.epoch = LeaderEpoch(rawValue: epoch)
        world.test.log.assignEpoch(world.test.epoch)
        world.pointer = common
        _ = try upload(count)
        #expect(try furthest(after: known) == known)
    }

    @Test(arguments: [0, 2, 5], [false, true])
    func `a later manifest counts, but beside a backup only if it has expired nothing`(
        start: Int64, isShared: Bool
    ) throws {
        let known = try upload(3)
        _ = try upload(4)
        world.store.objects[
            world.log.folder.key(ofManifest: try #require(world.pointer).manifest)] =
            nil
        let later = try upload(2, from: Offset(rawValue: start))
        let found = try furthest(after: known, isShared: isShared)
        #expect(found == (isShared && start > 0 ? known : later))
    }

    @Test func `the newest manifest stands in for one of a catalog that was swept`() throws {
        let swept = try upload(6)
        let before = try world.segments().map(world.log.folder.key(of:))
        let newest = try upload(1, from: Offset(rawValue: 3))
        #expect(objects.references(to: before, from: swept) == before)
        world.store.objects[world.log.folder.key(ofManifest: swept.manifest)] = nil
        #expect(objects.references(to: before, from: swept) == Array(before[3...]))
        world.store.objects[world.log.folder.key(ofManifest: newest.manifest)] = nil
        #expect(objects.references(to: before, from: swept).isEmpty)
        world.store.faults.isGone = true
        #expect(objects.references(to: before, from: swept) == before)
    }
}
