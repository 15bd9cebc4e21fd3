import BrokerSimulation
import Bytes
import ClusterBroker
import Iceberg
import KafkaMessages
import LakeService
import ServiceMessages
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct ErasureTests {
    private func filled() throws -> LakeBroker {
        let lake = try LakeBroker(["strom.lake": "delta", "strom.lake.value": "string"])
        for values in [["Ann@", "bob"], ["Ann@"]] {
            try lake.append(values.map { Array($0.utf8) })
            lake.pass()
        }
        return lake
    }

    private func erase(in lake: LakeBroker, graceMs: Int64) {
        var request = AskLakeRequest(.delete, table: "t", timeoutMs: 0)
        request.deletion.id = Uuid(high: 1, low: UInt64(lake.world.wall))
        request.deletion.condition = "value = 'Ann@'"
        request.deletion.graceMs = graceMs
        lake.world.broker.service(LakeService.self)?.answer(request, on: lake.world.broker.core) {
            _ in
        }
    }

    private func holders(in lake: LakeBroker) -> [String] {
        lake.keys.filter { lake.store.objects[$0]?.firstRange(of: "Ann@".utf8) != nil }
    }

    @Test func `the files stay for the grace, which a later erasure does not extend`() throws {
        let lake = try filled()
        for _ in 0..<2 {
            erase(in: lake, graceMs: 60_000)
            lake.pass()
            #expect(try lake.offsets() == [1])
            #expect(!holders(in: lake).isEmpty)
            lake.tick(40_000)
        }
        #expect(holders(in: lake) == [])
        #expect(try lake.stored().metadata.purges.count == 1)
    }

    @Test func `a crash at any step loses no other row, and a sealed erasure ends by itself`()
        throws
    {
        for steps in 0..<100 {
            let lake = try filled()
            erase(in: lake, graceMs: 0)
            lake.tick(100, steps: steps)
            let table = try lake.stored().metadata
            let isSealed: Bool = table.snapshots.contains { $0.summary["strom.erasure"] != nil }
            try lake.crash()
            lake.pass()
            if !isSealed { erase(in: lake, graceMs: 0) }
            lake.pass()
            #expect(try lake.offsets() == [1])
            #expect(holders(in: lake) == [])
            #expect(try lake.stored().metadata.properties["strom.erased.rows"] == "2")
            if isSealed, table.purges.isEmpty { return }
        }
        Issue.record("the erasure does not end")
    }
}
