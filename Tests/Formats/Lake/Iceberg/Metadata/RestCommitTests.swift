import Encoding
import Parquet
import Syscalls
import Testing

@testable import Iceberg

struct RestCommitTests {
    @Test func `a change is guarded by what it rests on, and names only what differs`() throws {
        var table = try SampleTable()
        try table.append()
        var draft = table.metadata
        draft.evolve(
            fields: SampleTable.fields + [Field(id: 3, name: "v", type: .variant)], lastFieldId: 3,
            partitionBy: [])
        let new = try table.folder.stage(
            TableChange(offsets: [7]), to: draft, at: Timestamp(rawValue: 0), id: table.newId())
        let body = try #require(RestCommit.change(from: table.metadata, to: new))
        let actions: [String] = [
            "upgrade-format-version", "add-schema", "set-current-schema", "add-spec",
            "set-default-spec", "add-snapshot", "set-snapshot-ref", "set-properties",
        ]
        #expect(body["updates"]?.items?.compactMap { $0["action"]?.string } == actions)
        #expect(body["updates"]?.items?.last?["updates"]?.text == #"{"strom.offsets":"{\"0\":7}"}"#)
        let guarded = body["requirements"]?.items?[1]["snapshot-id"]?.integer
        #expect(guarded == table.metadata.currentSnapshot?.id)
    }
}
