import BrokerSimulation
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeService
import LogEngine
import ServiceMessages
import StorageSimulation
import Telemetry
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct CommittedRecordsTests {
    @Test func `a table gets no aborted record, no marker, and nothing behind an open transaction`()
        throws
    {
        let lake = try LakeBroker()
        try lake.append(1)
        try lake.append([[1], [2]], by: 7)
        try lake.append([[3]], by: 8)
        try lake.append(1)
        lake.pass()
        #expect(try lake.offsets() == [0])
        try lake.endTransaction(of: 7, commits: false)
        lake.pass()
        #expect(try lake.offsets() == [0])
        #expect(try lake.status().nextOffsets == [3])
        try lake.endTransaction(of: 8, commits: true)
        lake.pass()
        #expect(try lake.offsets() == [0, 3, 4])
        #expect(try lake.status().nextOffsets == [7])
    }

    @Test func `a new table begins with the records in the tier`() throws {
        let lake = try LakeBroker([
            "strom.lake": "", "remote.storage.enable": "true", "segment.bytes": "1048576",
            "local.retention.bytes": "1",
        ])
        for _ in 0..<7 { try lake.append([[UInt8](repeating: 1, count: 300_000)]) }
        lake.pass(6)
        #expect(try lake.world.replica("t").offset(for: .earliestLocal)?.offset.rawValue == 6)
        try lake.alter("strom.lake", "iceberg")
        lake.pass()
        #expect(try lake.offsets() == Array(0..<7))
    }

    @Test func `deleted records are a gap, unless they went before the table was made`() throws {
        let lake = try LakeBroker()
        for start: Int64 in [2, 7] {
            try lake.append(4)
            _ = try lake.world.replica("t").deleteRecords(before: Offset(rawValue: start))
            lake.pass()
        }
        let summary = try lake.stored().metadata.currentSnapshot?.summary
        #expect(try lake.offsets() == [2, 3, 7])
        #expect(summary?["strom.gaps"] == #"{"0":[4,7]}"#)
        #expect(try lake.status().lostOffsets == 3)
        #expect(lake.metrics.contains("strom_lake_lost_offsets_total 3"))
    }

    @Test func `a table keeps the rows that its log has lost, and goes on with the next epoch`()
        throws
    {
        let lake = try LakeBroker()
        try lake.append(2)
        lake.pass()
        let before = lake.world.disk.files.filter { $0.key.hasPrefix("t-0/") }
        try lake.append(3)
        lake.pass()
        try lake.crash {
            for (path, bytes) in before {
                try lake.world.disk.open(path, .write).truncate(to: bytes.count)
            }
        }
        try lake.append(1)
        lake.pass()
        let rows = try lake.stored().rows
        #expect(rows.map(\.offset) == [0, 1, 2, 3, 4, 2])
        #expect(rows[5].epoch > rows[4].epoch)
        #expect(try lake.ask(.verify).findings.surplusRows == 1)
    }

    @Test func `a loss of rows raises an alert, which outlasts a restart until it is settled`()
        throws
    {
        let lake = try LakeBroker()
        var alerts: [NodeAlert] { lake.world.broker.core.alerts.all(of: .divergedTable) }
        try lake.append(2)
        lake.pass()
        let before = lake.world.disk.files.filter { $0.key.hasPrefix("t-0/") }
        try lake.append(3)
        lake.pass()
        try lake.crash {
            for (path, bytes) in before {
                try lake.world.disk.open(path, .write).truncate(to: bytes.count)
            }
        }
        try lake.world.countLoss(of: "t")
        lake.pass()
        // A reader that goes on in the log at the table's offsets misses nothing.
        #expect(try lake.stored().metadata.offsets == [2])
        #expect(try lake.offsets() == [0, 1, 2, 3, 4])
        try lake.crash()
        try lake.append(1)
        lake.pass()
        #expect(alerts.first?.problem.hasSuffix("partition 0 from offset 2") == true)
        #expect(try lake.status().lastError?.hasSuffix("partition 0 from offset 2") == true)
        #expect(try lake.ask(.settle).errorCode == 0)
        lake.pass()
        #expect(alerts.isEmpty)
        #expect(try lake.status().lastError == nil)
        #expect(try lake.offsets() == [0, 1, 2, 3, 4, 2])
    }

    @Test func `a loss behind the table raises no alert`() throws {
        let lake = try LakeBroker()
        try lake.append(2)
        lake.pass()
        try lake.world.countLoss(of: "t")
        lake.pass()
        #expect(try lake.table().pointer.position(0).lossCount == 1)
        #expect(lake.world.broker.core.alerts.all(of: .divergedTable).isEmpty)
    }

    @Test func `a loss raises the alert if its first records have left the log`() throws {
        let lake = try LakeBroker()
        try lake.append(3)
        lake.pass()
        try lake.world.countLoss(of: "t")
        try lake.append(1)
        _ = try lake.world.replica("t").deleteRecords(before: Offset(rawValue: 3))
        lake.pass()
        #expect(try lake.offsets() == [0, 1, 2, 3])
        #expect(lake.world.broker.core.alerts.all(of: .divergedTable).count == 1)
    }

    @Test func `a position behind a gap keeps its epoch, and the gap counts once`() throws {
        let lake = try LakeBroker()
        try lake.append(1)
        lake.pass()
        try lake.crash()
        try lake.append(2)
        _ = try lake.world.replica("t").deleteRecords(before: Offset(rawValue: 3))
        lake.pass()
        #expect(try lake.table().pointer.position(0).lastEpoch.rawValue == 0)
        try lake.append(1)
        lake.pass()
        #expect(try lake.offsets() == [0, 3])
        #expect(try lake.status().lostOffsets == 2)
    }

    @Test(arguments: [2, 5]) func `an epoch that comes back goes on where the table has left it`(
        had: Int
    ) throws {
        let lake = try LakeBroker()
        try lake.append(had)
        lake.pass()
        if had < 5 { try lake.append(5 - had) }
        for _ in 0..<2 { try lake.crash() }
        try lake.movePointer(to: 3, epoch: 1, ends: "0:\(had) 1:3")
        #expect(
            try lake.world.replica("t").lag(
                of: lake.world.broker.image.lakeTables.position(of: lake.world.replica("t")))
                == Int64(5 - had))
        lake.pass()
        #expect(try lake.offsets() == Array(0..<5))
        #expect(try lake.status().lostOffsets == 0)
        #expect(try lake.stored().metadata.offsets == [5])
        #expect(try lake.status().nextOffsets == [5])
    }

    @Test func `records that come back with an epoch which the table has forgotten are a gap`()
        throws
    {
        let lake = try LakeBroker()
        try lake.append(2)
        lake.pass()
        try lake.append(3)
        for _ in 0..<2 { try lake.crash() }
        try lake.movePointer(to: 3, epoch: 1)
        lake.pass()
        #expect(try lake.status().lostOffsets == 2)
        try lake.append(1)
        lake.pass()
        #expect(try lake.offsets() == [0, 1, 5])
        #expect(try lake.status().lostOffsets == 2)
    }
}
