import Iceberg
import Simulation
import Testing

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
        #expect(lake.deltaFiles.count > 1 && lake.store.misuse == nil)
    }

    @Test func `a format that is added to an idle topic gets all files`() throws {
        let lake = try LakeBroker()
        try lake.append(1)
        lake.pass()
        try lake.alter("strom.lake", "iceberg,delta")
        lake.pass()
        #expect(
            try lake.deltaFiles == lake.stored().files.map(\.name) && lake.deltaFiles.count == 1)
    }

    @Test func `the metadata of a round is in the ledger`() throws {
        let lake = try LakeBroker()
        lake.pass()
        try lake.alter("strom.lake.partition.by", "none")
        lake.pass()
        #expect(try lake.offsets().isEmpty && lake.mostMemory > 1000 && lake.memory == 0)
    }
}
