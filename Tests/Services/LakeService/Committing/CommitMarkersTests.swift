import ClusterBroker
import ClusterMetadata
import KafkaMessages
import LakeService
import ObjectStorage
import ServiceMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct CommitMarkersTests {
    /// A table with one row, and the key of a marker that another history has left so many commits later.
    private func table(behindBy commits: Int64) throws -> (lake: LakeBroker, other: String) {
        let lake = try LakeBroker()
        try lake.append(1)
        lake.pass()
        let pointer = try lake.table().pointer
        let folder = pointer.metadataKey.prefix { $0 != "/" }
        let other = "lake/\(folder)/commits/\(pointer.version - 1 + commits)-other"
        try lake.store.put(other, [UInt8]())
        return (lake, other)
    }

    @Test(arguments: [0, 1, 100_000] as [Int64])
    func `a table that another history has written stays as it is, until its receipt is gone`(
        commits: Int64
    ) throws {
        let (lake, other) = try table(behindBy: commits)
        let before = lake.keys
        try lake.append(1)
        lake.pass(4)
        #expect(lake.keys == before)
        #expect(lake.alerts.first?.contains("-other.metadata.json") == true)
        try lake.store.delete([other])
        lake.pass(10)
        #expect(try lake.offsets() == [0, 1])
        #expect(lake.alerts.isEmpty)
    }

    @Test func `a receipt that came late stops nothing, and only the newest stays`() throws {
        let (lake, _) = try table(behindBy: -1)
        try lake.append(1)
        lake.pass()
        #expect(try lake.offsets() == [0, 1])
        #expect(lake.keys.count { $0.contains("/commits/") } == 1)
    }

    @Test func `a drop leaves the files of a table that another history has written`() throws {
        let (lake, _) = try table(behindBy: 1)
        let before = lake.keys
        try lake.alter("strom.lake", "")
        lake.pass(1)
        #expect(try lake.status().lastError != nil)
        #expect(try lake.ask(.drop).errorCode == 0)
        lake.pass(6)
        #expect(try lake.ask(.status, "").tables.isEmpty)
        #expect(lake.keys == before)
    }

    @Test func `an inherited table is read at the last commit of its own cluster`() throws {
        let (lake, _) = try table(behindBy: -1)
        var table = try lake.table()
        try lake.append(1)
        lake.pass()
        let service = try #require(lake.world.broker.service(LakeService.self))
        let store = try service.store(on: lake.world.broker.core)
        #expect(try store.metadataKey(of: table) == table.pointer.metadataKey)
        table.state = .inherited
        #expect(try store.metadataKey(of: table) == lake.table().pointer.metadataKey)
    }
}
