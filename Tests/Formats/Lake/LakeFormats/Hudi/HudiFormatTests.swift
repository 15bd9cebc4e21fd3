import Encoding
import Iceberg
import LakeFormats
import Testing

@Suite struct HudiFormatTests {
    @Test func `the first commit has its files' instant, and replaces orphans`() throws {
        var table = try SampleTable()
        try table.append()
        let orphan = table.file()
        table.now += 5
        let file = table.file()
        table.now += 5
        table.formats = [HudiFormat()]
        try table.commit(TableChange(added: [file]))
        let name = "20241004000000005.replacecommit"
        #expect(table.names(in: ".hoodie") == [name, "hoodie.properties"])
        let replaced = table.lines(of: ".hoodie/" + name).first?["partitionToReplaceFileIds"]?[""]
        #expect(replaced == .array([.string(String(orphan.name.prefix(36)))]))
    }

    @Test func `the timeline replaces a file exactly once, also after it was trimmed`() throws {
        var table = try SampleTable()
        table.formats = [HudiFormat()]
        let removed: DataFile = try table.append()
        table.now += 1
        try table.commit(TableChange(removed: [removed]))
        for _ in 0..<3 {
            for _ in 0..<100 {
                table.now += 1
                try table.append()
            }
            var ids: [String] = []
            for name in table.names(in: ".hoodie") where name.hasSuffix(".replacecommit") {
                let metadata: JSON? = table.lines(of: ".hoodie/" + name).first
                let items: [JSON]? = metadata?["partitionToReplaceFileIds"]?[""]?.items
                ids += (items ?? []).compactMap(\.string)
            }
            #expect(ids == [String(removed.name.prefix(36))])
        }
    }

    @Test func `files of several instants are refused, because readers would miss some`() throws {
        var table = try SampleTable()
        table.formats = [HudiFormat()]
        let first = table.file()
        table.now += 1
        let change = TableChange(added: [first, table.file()])
        #expect(throws: TableError.self) { try table.commit(change) }
    }
}
