import Avro
import Parquet
import Testing

@testable import Iceberg

struct ForeignDeleteTests {
    @Test
    func
        `a delete applies to older files of its partition, and one by position also to those of its commit`()
        throws
    {
        var table = try SampleTable()
        var file = table.file()
        file.sequenceNumber = 2
        for (content, expected) in [(1, [true, true, false]), (2, [true, false, false])] {
            let delete = ForeignDelete(
                Manifest.Entry(
                    status: .added, snapshotId: 1, file: file,
                    details: [("content", .long(Int64(content)))]))
            for (number, applies) in zip(Int64(1)..., expected) {
                var data = file
                data.sequenceNumber = number
                #expect(delete.applies(to: data) == applies)
                data.partition = [nil]
                #expect(!delete.applies(to: data))
            }
        }
    }

    @Test func `a vector leaves with its data file, and its neighbour in the Puffin file stays`()
        throws
    {
        var table = try SampleTable()
        table.metadata.formatVersion = 3
        let files = [try table.append(), try table.append()]
        let snapshot = try #require(table.metadata.currentSnapshot)
        var writer = ManifestWriter(
            of: table.metadata.spec, in: table.metadata, for: snapshot, hasData: false,
            marker: table.newId())
        var puffin = table.file(rows: 3)
        puffin.name = "s3a://b/t/data/deletes.puffin"
        for (file, start) in zip(files, [4, 44] as [Int64]) {
            let details: [(String, AvroValue)] = [
                ("content", .long(1)), ("file_format", .string("PUFFIN")),
                ("content_offset", .long(start)),
                ("content_size_in_bytes", .long(40)),
                ("referenced_data_file", .string(table.metadata.url(of: file.name))),
            ]
            writer.append(
                Manifest.Entry(
                    status: .added, snapshotId: snapshot.id, file: puffin, details: details))
        }
        let (bytes, deletes) = writer.finish(as: "metadata/deletes.avro")
        var list = AvroFileWriter(
            schema: ManifestSchema.listEntry(formatVersion: 3), marker: table.newId())
        for manifest in try table.manifests() + [deletes] { list.append(manifest.value) }
        try table.folder.write("metadata/deletes.avro", bytes)
        try table.folder.write(table.metadata.name(at: snapshot.manifestList), list.finish())

        table.metadata.fileName = nil
        try table.commit(TableChange(removed: [files[0]]))
        table.metadata.fileName = nil
        let left = try table.folder.foreignDeletes(of: table.metadata).values.flatMap { $0 }
        #expect(left.map(\.target) == [table.metadata.url(of: files[1].name)])
        #expect(left.map(\.file.name) == [puffin.name])
        #expect(left.map(\.file.sequenceNumber) == [snapshot.sequenceNumber])
        #expect(left.allSatisfy { if case .vector(44..<84) = $0.form { true } else { false } })
        #expect(table.metadata.currentSnapshot?.deletedRowCount == 3)
    }
}
