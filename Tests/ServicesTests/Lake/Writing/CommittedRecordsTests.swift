import LakeService
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Iceberg
import KafkaMessages
import KafkaProtocol
import LogEngine
import Simulation
import Testing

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
        #expect(try lake.offsets() == [0] && lake.status().nextOffsets == [3])
        try lake.endTransaction(of: 8, commits: true)
        lake.pass()
        #expect(try lake.offsets() == [0, 3, 4] && lake.status().nextOffsets == [7])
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
        #expect(try lake.offsets() == [2, 3, 7] && summary?["strom.gaps"] == #"{"0":[4,7]}"#)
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
        #expect(rows.map(\.offset) == [0, 1, 2, 3, 4, 2] && rows[5].epoch > rows[4].epoch)
        #expect(try lake.ask(.verify).findings.surplusRows == 1)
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
        #expect(try lake.offsets() == [0, 3] && lake.status().lostOffsets == 2)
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
            try lake.world.replica("t").lagOfTable(among: lake.world.broker.image.lakeTables)
                == Int64(5 - had))
        lake.pass()
        #expect(try lake.offsets() == Array(0..<5) && lake.status().lostOffsets == 0)
        #expect(try lake.stored().metadata.offsets == [5] && lake.status().nextOffsets == [5])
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
        #expect(try lake.offsets() == [0, 1, 5] && lake.status().lostOffsets == 2)
    }
}
