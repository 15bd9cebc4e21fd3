import BrokerSimulation
import ClusterBroker
import Iceberg
import KafkaMessages
import Parquet
import StorageSimulation
import Syscalls
import Telemetry
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct WriteJobTests {
    private static let day: Int64 = 86_400_000

    @Test func `a round has one file for each day, whatever the partitions`() throws {
        let lake = try LakeBroker(partitions: 3)
        for partition: Int32 in 0..<3 {
            try lake.append([[1], [2], [3], [4]], to: partition, stepMs: Self.day / 2)
        }
        lake.pass()
        #expect(try lake.stored().files.map(\.rowCount) == [6, 6])
    }

    @Test func `days beyond the open files get one file each in the same round`() throws {
        let lake = try LakeBroker(memoryBytes: 16 << 20)
        for _ in 0..<2 { try lake.append((0..<260).map { _ in [1] }, stepMs: Self.day) }
        let large = [UInt8](repeating: 7, count: 200_000)
        for _ in 0..<10 { try lake.append([[1], large], stepMs: 259 * Self.day) }
        lake.pass()
        let added = try lake.stored().metadata.snapshots.map { $0.summary["added-records"] }
        #expect(added == [nil, "540"])
        #expect(try lake.stored().files.count == 260)
        #expect(try lake.stored().files.map(\.rowGroupOffsets.count).max() == 3)
        #expect(lake.maxMemory < 4 << 20)
        #expect(try lake.offsets() == Array(0..<540))
    }

    @Test func `large records stay within a job's share of the memory`() throws {
        let lake = try LakeBroker(["strom.lake.commit.interval.ms": "100"])
        for index in 0..<10 { try lake.append([[UInt8](repeating: UInt8(index), count: 900_000)]) }
        lake.pass(1)
        #expect(try lake.offsets() == Array(0..<10))
        #expect(900_000..<(8 << 20) ~= lake.maxMemory)
    }

    @Test func `each new schema adds its columns, and other bytes stay bytes`() throws {
        let lake = try LakeBroker()
        lake.register(["a"])
        lake.register(["a", "b"])
        lake.register(["c"], under: "other-value")
        let values: [[UInt8]] = [
            [0, 0, 0, 0, 1, 2], [0, 0, 0, 0, 3, 2], [0, 0, 0, 0, 2, 2, 4], [0, 0, 0, 9, 9],
            [0, 0, 0, 0, 2, 2],
        ]
        try lake.append(values)
        lake.pass()
        let names = try lake.stored().metadata.fields.map(\.name).filter { $0.first != "_" }
        #expect(names == ["a", "b"])
        #expect(try lake.offsets() == [0, 1, 2, 3, 4])
        #expect(try lake.status().badRecords == 1)
    }

    @Test func `schemas that take turns get their columns in one commit`() throws {
        let lake = try LakeBroker()
        for number in 1...9 { lake.register(["f\(number)"]) }
        try lake.append((1...9).map { [0, 0, 0, 0, $0, 2] })
        lake.pass()
        #expect(try lake.status().rows == 9)
        #expect(try lake.status().version == 3)
    }

    @Test func `a record waits while the registry cannot answer`() throws {
        let lake = try LakeBroker(["strom.lake.value": "schema"])
        try lake.world.create("_schemas")
        try lake.world.append(["a"], to: lake.world.replica("_schemas"))
        lake.world.settle()
        lake.world.disk.corrupt("_schemas-0/00000000000000000000.log") { $0[64] ^= 1 }
        try lake.append([[0, 0, 0, 0, 1, 2]])
        lake.pass()
        let status = try lake.status()
        #expect(status.rows == 0)
        #expect(status.lag == 1)
        #expect(
            status.lastError?.hasPrefix("partition 0: the schema registry is not available") == true
        )
    }

    @Test func `the copies of a row group are in the ledger while it is written`() throws {
        let lake = try LakeBroker()
        let ledger = lake.world.broker.core.memory
        let held = Lock(0)
        lake.world.disk.interrupt(
            with: Interruption(suffix: ".tmp") {
                let count = ledger.serviceAccounts.first { $0.name == "lake" }?.byteCount ?? 0
                held.withLock { $0 = max($0, count) }
            })
        var noise: UInt64 = 1
        try lake.append([
            (0..<400_000).map { _ in
                noise = noise &* 6_364_136_223_846_793_005 &+ 1
                return UInt8(noise >> 56)
            }
        ])
        lake.pass()
        #expect(held.withLock { $0 } >= 5 * 400_000)
        #expect(lake.memory == 0)
    }
}
