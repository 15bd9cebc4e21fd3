import BrokerSimulation
import Iceberg
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterFixtures
@testable import ServiceFixtures

@Suite struct TableDraftTests {
    @Test func `the other formats get each commit once, wherever a committer crashes`() throws {
        let lake = try LakeBroker(["strom.lake": "delta", "strom.lake.maintenance": "false"])
        for steps in 0..<14 {
            try lake.append(1)
            lake.tick(1000, steps: steps)
            try lake.crash()
        }
        lake.pass()
        #expect(try lake.deltaFiles.sorted() == lake.stored().files.map(\.name).sorted())
        #expect(lake.deltaFiles.count > 1)
        #expect(lake.store.misuse == nil)
    }

    @Test func `a format that is added to an idle topic gets all files`() throws {
        let lake = try LakeBroker()
        try lake.append(1)
        lake.pass()
        try lake.alter("strom.lake", "iceberg,delta")
        lake.pass()
        #expect(try lake.deltaFiles == lake.stored().files.map(\.name))
        #expect(lake.deltaFiles.count == 1)
    }

    @Test func `the metadata of a round is in the ledger`() throws {
        let lake = try LakeBroker()
        lake.pass()
        try lake.alter("strom.lake.partition.by", "none")
        lake.pass()
        #expect(try lake.offsets().isEmpty)
        #expect(lake.maxMemory > 1000)
        #expect(lake.memory == 0)
    }

    @Test func `times come back from a clock that was ahead, and Hudi's instants go on`() throws {
        let lake = try LakeBroker(["strom.lake": "hudi"])
        var timeline: [String] = []
        for days: Int64 in [0, 400, -400, 0] {
            lake.world.wall += days * 86_400_000
            try lake.crash()
            try lake.append(1)
            lake.pass()
            let commits = lake.keys.filter { $0.hasSuffix(".commit") }
            #expect(commits.starts(with: timeline))
            #expect(commits.count > timeline.count)
            timeline = commits
        }
        let metadata = try lake.stored().metadata
        let times = metadata.snapshots.map(\.time)
        #expect(metadata.updated <= lake.world.now)
        #expect(times == Set(times).sorted())
        #expect(try lake.offsets() == [0, 1, 2, 3])
    }

    @Test func `a commit that cannot be stored leaves no copy of its rows`() throws {
        let lake = try LakeBroker()
        lake.pass()
        try lake.crash {
            for key in lake.keys where key.hasSuffix(".avro") { lake.store.objects[key] = nil }
        }
        try lake.append(1)
        lake.pass(4)
        #expect(lake.alerts.count == 1)
        #expect(!lake.keys.contains { $0.hasSuffix(".parquet") })
    }
}
