import LakeService
import KafkaMessages
import ServiceMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct DroppedTablesTests {
    @Test func `a table that no topic fills is dropped with its files, also through a crash`()
        throws
    {
        let lake = try LakeBroker()
        try lake.create("u")
        try lake.append(1)
        lake.pass()
        #expect(try lake.ask(.drop).errorMessage?.hasPrefix("The topic t still fills") == true)
        try lake.alter("strom.lake", "")
        lake.store.faults.isGone = true
        #expect(try lake.ask(.drop).errorCode == 0)
        lake.pass()
        #expect(try lake.ask(.status, "").tables.map(\.state) == ["dropped", "active"])
        lake.store.faults.isGone = false
        try lake.crash()
        for _ in 0..<17 { lake.tick(61_000) }
        #expect(try lake.ask(.status, "").tables.map(\.name) == ["u"])
        #expect(!lake.keys.isEmpty)
        #expect(lake.keys.allSatisfy { $0.hasPrefix("lake/u-") })
    }

    @Test func `a table that was written since the start loses its files at once`() throws {
        let lake = try LakeBroker()
        lake.pass()
        try lake.crash()
        lake.pass()
        try lake.append(1)
        lake.pass()
        try lake.alter("strom.lake", "")
        #expect(try lake.ask(.drop).errorCode == 0)
        lake.pass()
        #expect(lake.keys.isEmpty)
    }
}
