import Configuration
import Parquet
import Testing

@testable import Iceberg

struct SnapshotWriterTests {
    @Test func `every snapshot names the topic, the offsets and the totals`() throws {
        var table = try SampleTable()
        let files = [table.file(rows: 3, bytes: 100), table.file(rows: 4, bytes: 50)]
        try table.commit(TableChange(added: files, offsets: [120, 97], summary: ["gap": "1"]))
        #expect(table.metadata.currentSnapshot?.summary["gap"] == "1")
        try table.commit(TableChange(removed: [files[0]]))
        let names = [
            "operation", "strom.offsets", "strom.topic.id", "total-records", "total-files-size",
        ]
        let expected: [String?] = [
            "delete", #"{"0":120,"1":97}"#, "AAAAAAAAAAMAAAAAAAAABA", "4", "50",
        ]
        #expect(names.map { table.metadata.currentSnapshot?.summary[$0] } == expected)
    }

    @Test func `offsets that have moved make a snapshot, and others do not`() throws {
        var table = try SampleTable()
        for offsets: [Int64] in [[1], [1], [1, 0]] {
            try table.commit(TableChange(offsets: offsets))
        }
        #expect(table.metadata.snapshots.count == 2)
    }

    @Test func `manifests merge beyond 32, and files keep their numbers`() throws {
        var table = try SampleTable()
        var counts: [Int] = []
        for _ in 0..<34 {
            try table.append()
            counts.append(try table.manifests().count)
        }
        #expect(counts.suffix(3) == [32, 1, 2])
        #expect(try table.files().compactMap(\.sequenceNumber).sorted() == Array(1...34))
    }

    @Test func `a manifest ends at 1,000 files, and only the one that loses a file is rewritten`()
        throws
    {
        var table = try SampleTable()
        let files = (0..<1001).map { _ in table.file() }
        try table.commit(TableChange(added: files))
        try table.commit(TableChange(removed: [files[1000]]))
        #expect(try table.manifests().map(\.fileCounts) == [[0, 0, 1], [0, 1000, 0]])
    }

    @Test func `a change that removes an unknown file, or a merge that loses rows, is refused`()
        throws
    {
        var table = try SampleTable()
        let known = try table.append()
        let unknown = table.file(rows: 9)
        for change in [
            TableChange(removed: [unknown]), TableChange(added: [unknown], removed: [known]),
        ] {
            #expect(throws: TableError.self) { try table.commit(change) }
        }
    }

    @Test func `from version 3 on each row has an id of its own, which new manifests keep`() throws
    {
        var table = try SampleTable()
        try table.append(rows: 5)
        table.metadata.evolve(
            fields: SampleTable.fields + [Field(id: 3, name: "v", type: .variant)], lastFieldId: 3,
            partitionBy: PartitionTerm.list("day(ts)") ?? [])
        let files = [table.file(rows: 7), table.file(rows: 2), table.file(rows: 1)]
        try table.commit(TableChange(added: files))
        #expect(try table.entries().map(\.firstRowId) == [0, 7, 9, 10])
        try table.commit(TableChange(removed: [files[0]]))
        try table.append(rows: 4)
        let live = try table.entries().filter { $0.status != .deleted }
        #expect(live.map(\.firstRowId) == [18, 7, 9, 10])
        #expect(try table.folder.load(table.key).nextRowId == 22)
    }

    @Test func `another writer's manifest that cannot be read is kept as it is`() throws {
        var table = try SampleTable()
        try table.append()
        let strange = try table.manifests()[0]
        table.store.put(
            "t/" + table.metadata.name(at: strange.path),
            [UInt8](repeating: 0, count: Int(strange.byteCount)))
        for _ in 0..<33 {
            table.metadata.fileName = nil
            try table.append()
        }
        let paths = try table.manifests().map(\.path)
        #expect(paths.count < 8)
        #expect(paths.contains(strange.path))
    }
}
