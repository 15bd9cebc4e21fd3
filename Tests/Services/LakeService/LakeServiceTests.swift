import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaMessages
import LakeService
import ServiceMessages
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct LakeServiceTests {
    @Test func `a table stays when its topic loses the setting, and goes on with it`() throws {
        let lake = try LakeBroker()
        try lake.append(2)
        lake.pass()
        try lake.alter("strom.lake", "")
        try lake.append(1)
        lake.pass()
        #expect(try lake.offsets() == [0, 1])
        #expect(try lake.status().state == "off")
        try lake.alter("strom.lake", "iceberg")
        lake.pass()
        #expect(try lake.offsets() == [0, 1, 2])
    }

    @Test func `a topic that is created again gets a new table beside the old one`() throws {
        let lake = try LakeBroker()
        try lake.append(2)
        lake.pass()
        _ = try lake.world.broker.controller.deleteTopics(
            [.init(name: "t", id: .zero)], now: lake.world.now)
        lake.pass()
        try lake.create("t")
        try lake.append(1)
        lake.pass()
        let tables = try lake.ask(.status, "").tables
        #expect(tables.map(\.state) == ["active", "ended"])
        #expect(try tables.map { try lake.offsets(of: $0.name) } == [[0], [0, 1]])
    }

    @Test func `a flush ends in its time while all threads hang`() throws {
        let lake = try LakeBroker()
        lake.pass()
        try lake.append(1)
        #expect(
            try lake.ask(.flush, steps: 0).errorMessage?.contains("waits for the store") == true)
    }

    @Test func `many tables are written in the memory of a few`() throws {
        let lake = try LakeBroker()
        let names = (0..<30).map { "many\($0)" }
        for name in names {
            try lake.create(name)
            try lake.append([[UInt8](repeating: 7, count: 100_000)], of: name)
        }
        lake.pass()
        #expect(lake.metrics.contains("strom_lake_rows_total 30"))
        #expect(100_000..<1_000_000 ~= lake.maxMemory)
        #expect(lake.memory == 0)
    }
}
