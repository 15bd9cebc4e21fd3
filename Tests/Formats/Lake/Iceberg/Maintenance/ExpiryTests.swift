import Encoding
import Syscalls
import Testing

@testable import Iceberg

struct ExpiryTests {
    private let hour: Int64 = SampleTable.hour

    @Test func `a file is deleted an hour after its last snapshot has expired, and no other`()
        throws
    {
        var table = try SampleTable()
        for _ in 0..<9 { try table.append() }
        try table.mergeAll()
        let before = table.store.keys
        table.now += 6 * hour - 1
        #expect(try !table.expire(keepingMs: 6 * hour))
        table.now = try #require(table.metadata.nextExpiry(keepingMs: 6 * hour)).rawValue
        try table.expire(keepingMs: 6 * hour)
        table.now += hour - 1
        try table.expire(keepingMs: 6 * hour)
        #expect(table.metadata.snapshots.count == 1)
        #expect(table.store.keys.isSuperset(of: before))
        table.now += 1
        try table.expire(keepingMs: 6 * hour)
        let urls = try table.manifests().map(\.path) + table.metadata.snapshots.map(\.manifestList)
        let names = try table.files().map(\.name) + urls.map(table.metadata.name(at:))
        let left = table.store.keys.filter { !$0.hasSuffix(".metadata.json") }
        #expect(left == Set(names.map { "t/" + $0 }))
        #expect(table.metadata.nextExpiry(keepingMs: 6 * hour) == nil)
    }

    @Test func `snapshots with many offsets and metadata files are limited in number`() throws {
        var table = try SampleTable()
        for offset: Int64 in 1...102 { try table.commit(TableChange(offsets: [offset])) }
        #expect(table.store.keys.count { $0.hasSuffix(".metadata.json") } == 101)
        #expect(try !table.expire(keepingMs: .max))
        table.metadata.properties["strom.offsets"] = String(repeating: " ", count: 200_000)
        try table.expire(keepingMs: .max)
        #expect(table.metadata.snapshots.count == 18)
        #expect(table.store.keys.count { $0.hasSuffix(".metadata.json") } == 10)
    }

    /// Lets the snapshots of a table in an external catalog expire, and deletes their objects.
    private func expireExternal(_ table: inout SampleTable, afterHours hours: Int64) throws {
        for _ in 0..<2 {
            table.now += hours * hour
            table.metadata.fileName = nil
            try table.expire(keepingMs: 0)
        }
    }

    /// The keys of all objects that the table's snapshots need.
    private func needed(by table: SampleTable) throws -> Set<String> {
        var view = table
        var names: [String] = []
        for snapshot in table.metadata.snapshots {
            view.metadata.currentSnapshotId = snapshot.id
            names += try [snapshot.manifestList] + view.manifests().map(\.path)
            names += try view.files().map(\.name)
        }
        return Set(names.compactMap { table.folder.key(of: $0, in: table.metadata) })
    }

    @Test(arguments: 1...12 as ClosedRange<UInt32>)
    func `through tags, branches and rollbacks exactly the objects of the remaining snapshots stay`(
        seed: UInt32
    ) throws {
        var table = try SampleTable()
        var random: UInt32 = seed
        func pick(_ count: Int) -> Int {
            random = random &* 1_664_525 &+ 1_013_904_223
            return Int(random >> 16) % count
        }
        func stored() -> Set<String> { table.store.keys.filter { !$0.hasSuffix(".json") } }
        try table.append()
        for step in 1...24 {
            let id: Int64 = table.metadata.snapshots[pick(table.metadata.snapshots.count)].id
            switch pick(6) {
            case 0: table.metadata.currentSnapshotId = id
            case 1, 2:
                let json = JSON.object([
                    ("snapshot-id", .int(id)), ("type", pick(2) == 0 ? "tag" : "branch"),
                ])
                table.metadata.references =
                    table.metadata.references.suffix(2) + [SnapshotReference(name: "r", json)]
            case 3: try table.commit(TableChange(removed: Array(table.files().prefix(2))))
            default: try table.append()
            }
            guard step % 8 == 0 else { continue }
            try expireExternal(&table, afterHours: step == 8 ? 1 : 200)
            #expect(try stored() == needed(by: table))
        }
        table.metadata.references = []
        try expireExternal(&table, afterHours: 200)
        #expect(table.metadata.snapshots.count == 1)
        #expect(try stored() == needed(by: table))
    }

    @Test func `files are deleted under any spelling, but only in the table's folders`() throws {
        var table = try SampleTable()
        table.metadata.properties["write.data.path"] = "s3n://b/data/"
        let keys: [String] = ["t/a=x%20y/1", "data/0101/t/2", "other/3", "t/4"]
        var files: [DataFile] = keys.map { key in
            var file = table.file()
            file.name = "s3a://b/" + key
            table.store.put(key, [UInt8]())
            return file
        }
        try table.commit(TableChange(added: files))
        try table.commit(TableChange(removed: files))
        files[3].name = "4"
        try table.commit(TableChange(added: [files[3]]))
        try expireExternal(&table, afterHours: 1)
        #expect(keys.map(table.store.keys.contains) == [false, false, true, true])
    }

    @Test(arguments: [false, true])
    func `a file stays if another writer has added it again, or has turned deleting off`(
        isOff: Bool
    ) throws {
        var table = try SampleTable()
        let files = [try table.append(), try table.append()]
        try table.commit(TableChange(removed: files))
        table.now += hour
        try table.expire(keepingMs: 0)
        table.metadata.properties[TableMetadata.topicIdName] = nil
        try table.commit(TableChange(added: [files[0]]))
        table.metadata.fileName = nil
        table.metadata.properties["gc.enabled"] = "\(!isOff)"
        table.now += hour
        try table.expire(keepingMs: 0)
        #expect(files.map { table.store.keys.contains("t/" + $0.name) } == [true, isOff])
    }
}
