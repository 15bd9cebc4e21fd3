import KafkaMessages
import LakeService
import ObjectStorage
import ServiceMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct OtherWritersTests {
    private let lake: LakeBroker
    /// That of the process before the restart, which is the original if this one is a snapshot.
    private let mark: String

    /// A table that was last written before the broker's start, and is dropped.
    init() throws {
        lake = try LakeBroker()
        try lake.append(1)
        lake.pass()
        try lake.alter("strom.lake", "")
        lake.pass()
        mark = try #require(lake.store.objects.keys.first { $0.contains("/strom-writers/") })
        try lake.crash()
        lake.pass()
        #expect(try lake.ask(.drop).errorCode == 0)
        lake.pass()
    }

    @Test func `a copy keeps the files of a table while the original runs`() throws {
        let before = lake.keys
        for _ in 0..<25 {
            try lake.store.put(mark, [UInt8]())
            lake.tick(61_000)
        }
        #expect(try lake.ask(.status, "").tables.isEmpty)
        #expect(!before.isEmpty)
        #expect(lake.keys == before)
    }

    @Test func `after a restart the files go when the mark of the predecessor is old`() throws {
        #expect(!lake.keys.isEmpty)
        for _ in 0..<17 { lake.tick(61_000) }
        #expect(try lake.ask(.status, "").tables.isEmpty)
        #expect(lake.keys.isEmpty)
        #expect(lake.store.objects[mark] == nil)
    }
}
