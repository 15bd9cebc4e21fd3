import Syscalls
import Testing

@testable import Iceberg

struct ReferencesTests {
    @Test func `only the objects of a commit that never counted are orphans`() throws {
        var table = try SampleTable()
        for round in 0..<2 {
            for _ in 0..<8 { try table.append() }
            try table.mergeAll()
            table.now += 1000
            if round == 0 { try table.expire(keepingMs: 0) }
        }
        table.store.put("t/_delta_log/0.checkpoint.parquet", [UInt8]())
        table.store.put("other/a.parquet", [UInt8]())
        let used = table.store.keys
        let change = TableChange(added: [table.file()])
        _ = try table.folder.commit(
            change, to: table.metadata, at: Timestamp(rawValue: table.now), id: table.newId())
        #expect(table.store.keys.count == used.count + 4)
        table.store.put("t/data/day=1/refused.parquet", [UInt8]())
        #expect(
            try table.folder.references(among: Array(table.store.keys), in: table.metadata) == used)
    }
}
