import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct TableSyncTests {
    @Test func `an idle table commits nothing, and does not ask the store`() throws {
        let lake = try LakeBroker()
        try lake.append(1)
        lake.pass()
        let version = try lake.table().pointer.version
        _ = lake.store.takeMovedBytes()
        lake.pass(5)
        #expect(try lake.table().pointer.version == version)
        #expect(lake.store.takeMovedBytes().keys.allSatisfy { !$0.hasPrefix("lake/") })
    }

    @Test func `a crash behind any step loses and repeats no row`() throws {
        let lake = try LakeBroker(partitions: 2)
        for steps in 0..<16 {
            for partition: Int32 in [0, 1] { try lake.append(1, to: partition) }
            lake.tick(1000, steps: steps)
            try lake.crash()
        }
        lake.pass()
        #expect(try [0, 1].allSatisfy { try lake.offsets(in: $0) == Array(0..<16) })
    }

    @Test func `a lost answer of any call to the store loses and repeats no row`() throws {
        let lake = try LakeBroker()
        for call in 1...16 {
            try lake.append(1)
            lake.store.failCall(call)
            lake.pass()
        }
        #expect(try lake.offsets() == Array(0..<16))
        #expect(lake.store.misuse == nil)
        #expect(lake.metrics.contains { $0.hasPrefix("strom_lake_failures_total") })
    }

    @Test func `a partition that is added joins the table`() throws {
        let lake = try LakeBroker()
        lake.pass()
        _ = try lake.world.broker.controller.createPartitions(
            [.init(name: "t", count: 3)], now: lake.world.now)
        lake.world.settle()
        try lake.append(2, to: 2)
        lake.pass()
        #expect(try lake.offsets(in: 2) == [0, 1])
        #expect(try lake.status().nextOffsets == [0, 0, 2])
    }

    @Test func `a term without a column is reported, and stops no row`() throws {
        let lake = try LakeBroker(["strom.lake.partition.by": "colour"])
        try lake.append(1)
        lake.pass()
        let status = try lake.status()
        #expect(status.rows == 1)
        #expect(status.lastError?.hasSuffix("has no column colour") == true)
    }
}
