import BrokerSimulation
import Iceberg
import KafkaMessages
import ObjectStorage
import ServiceMessages
import StorageSimulation
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct TableMaintenanceTests {
    private static let hour: Int64 = 3_600_000

    /// Commits so many times one record.
    private func trickle(_ count: Int, _ configs: [String: String] = [:]) throws -> LakeBroker {
        let lake = try LakeBroker(configs)
        for _ in 0..<count {
            try lake.append(1)
            lake.pass(1)
        }
        return lake
    }

    private func pass(hours: Int, in lake: LakeBroker) {
        for _ in 0..<hours {
            lake.tick(Self.hour)
            lake.pass(1)
        }
    }

    @Test(arguments: [("true", 1...5), ("false", 12...12)])
    func `small files merge, unless maintenance is off`(
        maintenance: String, files: ClosedRange<Int>
    )
        throws
    {
        let lake = try trickle(12, ["strom.lake.maintenance": maintenance])
        #expect(try files ~= lake.stored().files.count)
        #expect(try lake.offsets() == Array(0..<12))
    }

    @Test(arguments: ["merge", "expiry"])
    func `merging and expiry have a switch each`(name: String) throws {
        let lake = try trickle(
            12,
            [
                "strom.lake.snapshot.retention.ms": "60000",
                "strom.lake.maintenance." + name: "false",
            ])
        pass(hours: 1, in: lake)
        #expect(try (lake.stored().files.count == 12) == (name == "merge"))
        #expect(try (lake.stored().metadata.snapshots.count > 1) == (name == "expiry"))
    }

    @Test func `old snapshots expire, and merged files go an hour later`() throws {
        let lake = try trickle(12, ["strom.lake.snapshot.retention.ms": "60000"])
        var files: Int { lake.keys.count { $0.hasSuffix(".parquet") } }
        pass(hours: 1, in: lake)
        #expect(try lake.stored().metadata.snapshots.count == 1)
        #expect(files == 13)
        pass(hours: 2, in: lake)
        #expect(try files == lake.stored().files.count)
        #expect(try lake.offsets() == Array(0..<12))
    }

    @Test func `retention drops the files whose rows are all old`() throws {
        let lake = try LakeBroker(["strom.lake.retention.ms": "\(30 * Self.hour)"])
        try lake.append([[1], [2], [3]], stepMs: 24 * Self.hour)
        lake.pass()
        #expect(try lake.offsets() == [0, 1])
        pass(hours: 7, in: lake)
        #expect(try lake.offsets() == [0])
    }

    @Test(arguments: [("append", ""), ("upsert", "changelog")])
    func `an old row leaves a file with newer ones, an eighth of the retention late`(
        mode: String, history: String
    ) throws {
        let lake = try LakeBroker([
            "strom.lake.retention.ms": "\(32 * Self.hour)", "strom.lake.partition.by": "none",
            "strom.lake.mode": mode, "strom.lake.history": history,
        ])
        let name: String = history.isEmpty ? "t" : "t__changelog"
        try lake.append([[1], [2], [3]], stepMs: 17 * Self.hour)
        lake.pass()
        #expect(try lake.ask(.verify, name).findings.rows == 3)
        pass(hours: 3, in: lake)
        let found = try lake.ask(.verify, name).findings
        #expect([found.rows, found.deletedRows] == [2, 1])
        #expect(try lake.offsets() == (history.isEmpty ? [0, 1] : [0, 1, 2]))
    }

    @Test func `orphans go after a day without new rows, and only in the table's folder`() throws {
        let lake = try trickle(1, ["strom.lake.snapshot.retention.ms": "\(99 * Self.hour)"])
        let orphan = try #require(lake.keys.first { $0.hasSuffix(".parquet") }) + ".lost.parquet"
        let keys = [orphan, "lake/t-other/file.parquet"]
        for key in keys { try lake.store.put(key, [1] as [UInt8]) }
        pass(hours: 23, in: lake)
        #expect(keys.filter(lake.keys.contains) == keys)
        pass(hours: 10, in: lake)
        #expect(keys.filter(lake.keys.contains) == [keys[1]])
        #expect(try lake.offsets() == [0])
    }

    @Test func `old rows go while the disk has no room for new ones`() throws {
        let lake = try trickle(2)
        try lake.append([[UInt8](repeating: 1, count: 900_000)])
        lake.world.disk.limit(to: lake.world.disk.used * 26 / 25)
        lake.pass(4)
        try lake.alter("strom.lake.retention.ms", "1000")
        lake.pass(10)
        #expect(lake.alerts.first?.hasSuffix("nearly full") == true)
        #expect(try lake.offsets().isEmpty)
    }

    @Test func `merges do a quarter of their work even if the next commit is due`() throws {
        let lake = try LakeBroker(["strom.lake.maintenance": "false"])
        for _ in 0..<8 {
            try lake.append(Array(repeating: [1], count: 12), stepMs: 24 * Self.hour)
            lake.pass(1)
        }
        try lake.alter("strom.lake.maintenance", "true")
        for _ in 0..<15 { lake.tick(1000, steps: 5) }
        let first = try lake.stored().metadata.snapshots.first {
            $0.summary["operation"] == "replace"
        }
        #expect(first?.summary["added-data-files"] == "3")
    }
}
