import Encoding
import Iceberg
import LakeFormats
import Testing

@Suite struct PaimonFormatTests {
    @Test func `a merge is a compaction that adds no rows`() throws {
        var table = try SampleTable()
        table.formats = [PaimonFormat()]
        for _ in 0..<8 { try table.append(rows: 10) }
        try table.mergeAll()
        let told: [[JSON?]] = [8, 9].map { version in
            let snapshot = table.lines(of: "snapshot/snapshot-\(version)").first
            return ["commitKind", "deltaRecordCount", "totalRecordCount"].map { snapshot?[$0] }
        }
        let expected: [[JSON?]] = [
            ["APPEND", .int(10), .int(80)], ["COMPACT", .int(0), .int(80)],
        ]
        #expect(told == expected)
    }

    @Test func `a log that begins anew leaves nothing of the old one`() throws {
        var table = try SampleTable()
        for isOn in [true, true, false, true] {
            table.formats = isOn ? [PaimonFormat()] : []
            try table.append()
        }
        let expected = [
            "EARLIEST", "LATEST", "snapshot-4", "manifest-4-delta", "manifest-list-4-base",
            "manifest-list-4-delta",
        ]
        #expect(table.names(in: "snapshot") + table.names(in: "manifest") == expected)
    }
}
