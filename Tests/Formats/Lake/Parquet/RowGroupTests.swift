import Parquet
import Testing

@Suite struct RowGroupTests {
    private let fields: [Field] = [
        Field(id: 1, name: "id", type: .long),
        Field(id: 2, name: "parts", type: .list(Field(id: 3, name: "element", type: .int))),
    ]

    @Test func `a discarded row leaves nothing in the leaves that are named`() {
        var rows = RowGroup(fields: fields)
        for id: Int64 in 1...2 {
            rows.append(id, to: 0)
            rows.append(7 as Int32, to: 1)
            rows.append(8 as Int32, to: 1, repetition: 1)
            if id == 2 {
                rows.discardRow(in: 1..<2)
                rows.appendNull(to: 1..<2)
            }
            rows.endRow()
        }
        rows.append(3 as Int64, to: 0)
        rows.discardRow()
        let values = [rows.integers(of: 0), rows.integers(of: 1)]
        let size = rows.byteCount
        #expect(values == [[1, 2], [7, 8]])
        #expect(size == 34)
    }
}
