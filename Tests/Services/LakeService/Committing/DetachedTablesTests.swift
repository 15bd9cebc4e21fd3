import BrokerSimulation
import ClusterBroker
import ClusterController
import Iceberg
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct DetachedTablesTests {
    @Test(arguments: [false, true], [false, true])
    func
        `replaced rows leave the store without the setting or the topic, unless maintenance was off`(
            isDeleted: Bool, isMaintained: Bool
        ) throws
    {
        let lake = try LakeBroker([
            "strom.lake.mode": "upsert", "strom.lake.maintenance": "\(isMaintained)",
        ])
        for values in [["Ann@", "b", "c", "d", "e"], ["new"]] {
            try lake.append(values.map { Array($0.utf8) }, hasKeys: true)
            lake.pass()
        }
        var isStored: Bool {
            lake.keys.contains {
                $0.hasSuffix(".parquet")
                    && lake.store.objects[$0]?.firstRange(of: "Ann@".utf8) != nil
            }
        }
        try lake.alter("strom.lake", "")
        if isDeleted {
            _ = try lake.world.broker.controller.deleteTopics(
                [.init(name: "t")], now: lake.world.now)
        }
        lake.pass(3)
        #expect(isStored)
        for _ in 0..<10 { lake.tick(24 * 3_600_000) }
        #expect(isStored != isMaintained)
        #expect(try lake.offsets() == Array((isMaintained ? 1 : 0)...5))
    }

    @Test func `an upsert table that rests amid its first backlog is owed the rest`() throws {
        let lake = try LakeBroker(["strom.lake": "", "strom.lake.mode": "upsert"])
        try lake.append(5)
        try lake.alter("strom.lake", "iceberg")
        lake.pass()
        #expect(try lake.stored().metadata.properties["strom.first.ends"] == "5")
        try lake.movePointer(to: 2)
        try lake.alter("strom.lake", "")
        lake.pass(5)
        #expect(try lake.stored().metadata.properties["strom.first.ends"] == "2")
    }
}
