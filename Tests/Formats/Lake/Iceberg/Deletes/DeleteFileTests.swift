import Syscalls
import Testing

@testable import Iceberg

struct DeleteFileTests {
    @Test func `both objects stay while a snapshot has them, and go an hour later`() throws {
        var table = try SampleTable(partitionBy: "none")
        table.metadata.properties[TableMetadata.modeName] = "upsert"
        let file = try table.append()
        var all: [DeleteFile] = []
        // The third is never committed.
        for count in 1...3 {
            let id = table.newId()
            let deletes = DeleteFile(
                id: id, of: file, in: table.metadata, count: count,
                deltaFile: DeletionVector().deltaFile, since: Timestamp(rawValue: 7))
            for name in deletes.entry.objectNames { table.store.put("t/" + name, [UInt8]()) }
            var change = TableChange()
            change.addedDeletes = [deletes]
            change.removedDeletes = all
            change.replacesRows = true
            if count < 3 { try table.commit(change) }
            all.append(deletes)
        }
        let keys: [String] = all.entries.flatMap(\.objectNames).map { "t/" + $0 }
        #expect(table.metadata.currentSnapshot?.deletedRowCount == 2)
        #expect(try table.folder.references(among: keys, in: table.metadata) == Set(keys[..<4]))
        for _ in 0..<2 {
            #expect(table.store.keys.isSuperset(of: keys))
            table.now += 2 * SampleTable.hour
            try table.expire(keepingMs: 0)
        }
        #expect(table.store.keys.intersection(keys) == Set(keys[2...]))
    }
}
