import Configuration
import Encoding
import Parquet
import Testing

@testable import Iceberg

struct TableMetadataTests {
    private static let wider: [Field] =
        SampleTable.fields + [
            Field(id: 3, name: "user", type: .struct([Field(id: 4, name: "name", type: .string)])),
            Field(id: 5, name: "tags", type: .list(Field(id: 6, name: "item", type: .string))),
            Field(id: 7, name: "price", type: .double),
        ]

    private func evolve(_ table: inout SampleTable, _ terms: String) -> [String] {
        table.metadata.evolve(
            fields: Self.wider, lastFieldId: 7, partitionBy: PartitionTerm.list(terms) ?? [])
    }

    @Test func `metadata is loaded as it was stored`() throws {
        var table = try SampleTable()
        _ = evolve(&table, "bucket(4, user.name), hour(ts)")
        try table.commit(TableChange(offsets: [3, 4]))
        #expect(try table.folder.load(table.key) == table.metadata)
    }

    @Test func `the same columns make no schema, and a spec that returns has its old ids`() throws {
        var table = try SampleTable()
        _ = evolve(&table, "id, day(ts)")
        #expect(table.metadata.spec.parts.map(\.id) == [1001, 1000])
        _ = evolve(&table, "day(ts)")
        #expect(
            [table.metadata.spec.id, table.metadata.specs.count, table.metadata.schemas.count] == [
                0, 2, 2,
            ])
    }

    @Test func `a term without a fitting column is left out, with the reason`() throws {
        var table = try SampleTable()
        let problems = evolve(&table, "region, day(id), tags.item, price, day(ts), hour(ts)")
        let expected: [String] = [
            "the table has no column region", "day does not take the type of id",
            "the table has no column tags.item", "identity does not take the type of price",
            "ts has two transforms of time",
        ]
        #expect(problems == expected)
        #expect(table.metadata.spec.parts.map(\.name) == ["ts_day"])
    }

    @Test func `metadata that lacks a part or has a wild number never traps a commit`() throws {
        var table = try SampleTable()
        try table.append()
        let members = table.metadata.json.members ?? []
        for index in members.indices {
            for value in [JSON.null, .int(.max), .int(.min), .array([.null])] {
                var changed = members
                changed[index].1 = value
                guard let metadata = try? TableMetadata(json: .object(changed)) else { continue }
                var copy = table
                copy.metadata = metadata
                _ = try? copy.append()
                _ = try? copy.expire(keepingMs: 0)
            }
        }
    }
}
