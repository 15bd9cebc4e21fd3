import Parquet
import Testing

struct DefaultValueTests {
    private static let sizes = Field(
        id: 3, name: "sizes", type: .list(Field(id: 4, name: "element", type: .long)))
    private static let fields: [Field] = [
        Field(
            id: 1, name: "items", type: .list(Field(id: 2, name: "element", type: .struct([sizes])))
        )
    ]

    /// Appends a row with the sizes of each item; no sizes stand for null.
    private static func append(_ items: [[Int64]?], to rows: inout RowGroup) {
        if items.isEmpty { rows.appendNull(to: 0..<1, definition: 1) }
        for (index, item) in items.enumerated() {
            if item?.isEmpty ?? true {
                rows.appendNull(
                    to: 0..<1, repetition: min(index, 1), definition: item == nil ? 2 : 3)
            }
            for (place, size) in (item ?? []).enumerated() {
                rows.append(size, to: 0, repetition: place == 0 ? min(index, 1) : 2)
            }
        }
        rows.endRow()
    }

    @Test(arguments: [1, 2])
    func `it fills the present structs of chosen rows, and replaces no other value`(times: Int)
        throws
    {
        var one = RowGroup(fields: Self.fields)
        Self.append([[7, 8]], to: &one)
        let value = try DefaultValue(
            file: DefaultValue.file(of: Self.sizes, in: one), as: Self.sizes)
        let before: [[[Int64]?]] = [[[], nil, []], [], [[]], [[1]], [[]]]
        let after: [[[Int64]?]] = [[[7, 8], nil, [7, 8]], [], [[]], [[1]], [[7, 8]]]
        let filled = MemoryFile(Self.fields) { rows in
            for row in before { Self.append(row, to: &rows) }
            for _ in 0..<times {
                value.fill(field: 3, of: &rows, where: [true, true, false, true, true])
            }
        }
        let expected = MemoryFile(Self.fields) { rows in
            for row in after { Self.append(row, to: &rows) }
        }
        #expect(filled.bytes == expected.bytes)
    }
}
