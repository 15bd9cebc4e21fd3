import Encoding
import Iceberg
import LakeFormats
import Testing

@Suite struct DeltaFormatTests {
    private func actions(of table: SampleTable) -> [String] {
        table.lines(of: "_delta_log/" + (table.names(in: "_delta_log").last ?? "")).map { line in
            let (name, action) = line.members?.first ?? ("", .null)
            return name + (action["dataChange"]?.boolean == false ? " again" : "")
        }
    }

    @Test func `the first commit adds the files that the table already has`() throws {
        var table = try SampleTable()
        try table.append()
        table.formats = [DeltaFormat()]
        try table.commit(TableChange(added: [table.file()], offsets: [20]))
        #expect(actions(of: table) == ["commitInfo", "protocol", "metaData", "add", "add"])
        let first = table.lines(of: "_delta_log/00000000000000000000.json").first
        #expect(first?["commitInfo"]?["strom.offsets"] == #"{"0":20}"#)
    }

    @Test func `a merge changes no data, so that streams skip it`() throws {
        var table = try SampleTable()
        table.formats = [DeltaFormat()]
        for _ in 0..<8 { try table.append() }
        try table.mergeAll()
        let removals = [String](repeating: "remove again", count: 8)
        #expect(actions(of: table) == ["commitInfo"] + removals + ["add again"])
    }
}
