import LakeService
import ClusterMetadata
import KafkaMessages
import ServiceMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct CommitterTests {
    @Test func `a broken store shows in an alert, the status and the metrics until it works`()
        throws
    {
        let lake = try LakeBroker()
        lake.pass()
        lake.store.faults.isGone = true
        try lake.append(3)
        lake.pass(4)
        let status = try lake.status()
        #expect(lake.alerts.count == 1)
        #expect(lake.alerts[0].hasSuffix("nothing answers"))
        #expect(status.lag == 3)
        #expect(status.lastError?.hasSuffix("nothing answers") == true)
        #expect(
            lake.metrics.suffix(2) == [
                "strom_lake_failing_tables 1", #"strom_lake_lag_offsets{topic="t"} 3"#,
            ])
        #expect(try lake.ask(.flush).errorMessage?.hasSuffix("nothing answers") == true)

        lake.store.faults.isGone = false
        lake.pass(10)
        #expect(lake.alerts.isEmpty)
        #expect(try lake.status().lastError == nil)
        #expect(try lake.offsets() == [0, 1, 2])
    }

    @Test func `the status tells of the last error while the lake's threads are stuck`() throws {
        let lake = try LakeBroker()
        lake.store.faults.isGone = true
        lake.pass()
        let status = try lake.ask(.status, steps: 0).tables.first
        #expect(status?.lastError?.hasSuffix("nothing answers") == true)
        #expect(status?.rows == -1)
    }

    @Test func `the status tells of files with one row each, until the table has caught up`() throws
    {
        let lake = try LakeBroker(
            ["strom.lake.commit.interval.ms": "3600000"], memoryBytes: 8 << 20)
        lake.pass()
        try lake.append(Array(repeating: [1], count: 520), stepMs: 86_400_000)
        lake.tick(3_600_000, steps: 300)
        #expect(
            try lake.ask(.status, steps: 0).tables.first?.lastError?.contains("coarser") == true)
        try lake.alter("strom.lake.partition.by", "none")
        lake.pass()
        #expect(try lake.status().lastError == nil)
        #expect(try lake.offsets() == Array(0..<520))
    }

    @Test func `the alert ends with the setting`() throws {
        let lake = try LakeBroker()
        lake.store.faults.isGone = true
        lake.pass(4)
        #expect(lake.alerts.count == 1)
        try lake.alter("strom.lake", "")
        lake.pass(1)
        #expect(lake.alerts.isEmpty)
    }

    @Test func `a flush commits what is stable, at most once a second`() throws {
        let lake = try LakeBroker(["strom.lake.commit.interval.ms": "3600000"])
        lake.pass()
        var times: [Int64] = []
        for count: Int64 in 1...2 {
            try lake.append(1)
            let start = lake.world.wall
            #expect(try lake.ask(.flush).errorCode == 0)
            #expect(try lake.offsets() == Array(0..<count))
            times.append(lake.world.wall - start)
        }
        #expect(times[0] <= 200)
        #expect(times[1] >= 700)
    }

    @Test func `a store that hangs raises the alert`() throws {
        let lake = try LakeBroker()
        lake.pass()
        for _ in 0..<5 { lake.tick(60_000, steps: 0) }
        #expect(lake.alerts.count == 1)
        #expect(lake.metrics.contains("strom_lake_failing_tables 1"))
        lake.pass()
        #expect(lake.alerts.isEmpty)
    }
}
