import Arrow
import Bytes
import Fields
import KafkaProtocol
import LakeColumns
import Parquet
import RowPages
import SchemaFormats
import Testing

@Suite struct RowPageTests {
    private final class NoSchemas: TableSupplier {
        func schema(_: SchemaIdentifier, mustBelong: Bool) -> SchemaLookup { .missing(reason: "") }
        func belongsToTopic(_: SchemaIdentifier, recordName: String?) -> Bool { false }
        func lineage(of: SchemaIdentifier, recordName: String?) -> Lineage? { nil }
        func versions() -> [SubjectVersion] { [] }
    }

    private let modes = ColumnModes(key: .bytes, value: .json)
    private var table = TableColumns(mapping: 2)

    init() { table.evolve(for: modes) }

    private func column(_ name: ColumnName) throws -> LeveledField {
        let found = LeveledField.all(of: table.fields + RowPage.ownFields).first {
            $0.field.name == name.description
        }
        return try #require(found)
    }

    /// The page of these values, of which number N has the offset N, and is caused by the offset 10 + N.
    private func page(
        _ values: [String?], only ids: Set<Int>? = nil, reserve: @escaping (Int) -> Void = { _ in }
    ) throws
        -> RowPage
    {
        let page = RowPage(table, modes: modes, only: ids) { _ in NoSchemas() }
        page.begin(reserve: reserve)
        var failure: (any Error)?
        var builder = RecordBatchBuilder()
        for value in values {
            builder.append(timestamp: 0, key: [1], value: value.map { Array($0.utf8) })
        }
        let buffer = builder.finish()
        func place(_ offset: Int64) -> RowOrigin {
            RowOrigin(partition: 3, leaderEpoch: 0, offset: offset, timestamp: 0)
        }
        try RecordBatch(atFrontOf: buffer.bytes).forEachRecord { record in
            let offset = Int64(record.offsetDelta)
            do {
                let deletes: Bool = try page.deletes(record, at: place(offset))
                try page.add(
                    record, at: place(offset), as: deletes ? .delete : .insert,
                    causedBy: place(10 + offset))
            } catch {
                failure = error
            }
            return failure == nil
        }
        if let failure { throw failure }
        return page
    }

    static let cases: [(String, [Int64])] = [
        ("", [0, 2, 3]), ("value = '2'", [3]), ("value is null", [2]), ("__change = '-D'", [2]),
        ("__change_offset < 13", [0, 2]),
    ]

    @Test(arguments: cases)
    func `a stream has the good rows that meet the filter`(text: String, offsets: [Int64]) throws {
        let page: RowPage = try page(["1", "{", nil, "2"])
        let offset: LeveledField = try column(ColumnName("__offset"))
        var rows = RowGroup(fields: [offset.field])
        for number in offsets {
            rows.append(number, to: 0)
            rows.endRow()
        }
        var plain = ArrowWriter(LeveledField.all(of: [offset.field]))
        var writer = ArrowWriter([offset])
        let wanted: [UInt8] = plain.stream(of: rows, where: offsets.map { _ in true })
        let found: [UInt8] = try page.stream(
            by: &writer, where: ColumnFilter(text, find: column),
            without: page.badRows(in: [table[.value][0].id]))
        #expect(found == wanted)
    }

    @Test(arguments: [("value", [1]), ("__offset", [])] as [(String, [Int64])])
    func `a row is bad only for those who read its damaged part`(name: String, offsets: [Int64])
        throws
    {
        let bad = try page(["1", "{", nil]).badRows(in: [column(ColumnName(name)).field.id])
        #expect(bad.map(\.offset) == offsets)
    }

    @Test(arguments: [
        "value", "__offset", "__key", "__headers", "__timestamp", "__change", "__change_offset",
        "__value",
    ])
    func `a narrow page has the same column as a whole one`(name: String) throws {
        let chosen: LeveledField = try column(ColumnName(name))
        let streams: [[UInt8]] = try [nil, [chosen.field.id]].map { (ids: Set<Int>?) in
            var writer = ArrowWriter([chosen])
            return try page(["1", nil, "[2]"], only: ids).stream(
                by: &writer, where: .all([]), without: [])
        }
        #expect(streams[0] == streams[1])
    }

    @Test func `a narrow page refuses a bad record only if it reads the damaged part`() throws {
        #expect(throws: RowPage.NeedsAllColumns.self) {
            try page(["1", "{"], only: [table[.value][0].id])
        }
        #expect(throws: Never.self) { try page(["1", "{"], only: [RecordColumn.offset.id]) }
    }

    @Test(arguments: [3, 4])
    func `a page reserves memory as it grows, and is full at 4 MiB`(count: Int) throws {
        var reserved: Int = 0
        let value: String = "\"\(String(repeating: "x", count: 1 << 20))\""
        let page: RowPage = try page(Array(repeating: value, count: count)) { reserved = $0 }
        #expect(page.isFull == (count == 4))
        #expect(reserved > count << 20)
    }
}
