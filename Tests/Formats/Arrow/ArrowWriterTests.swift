import Arrow
import Parquet
import Testing

@Suite struct ArrowWriterTests {
    private static let fields: [Field] = [
        .int, .long, .string, .boolean, .decimal(precision: 9, scale: 2),
        .list(Field(id: 9, name: "element", type: .long)),
    ].enumerated().map { (id: Int, type: ColumnType) in Field(id: id, name: "c\(id)", type: type) }

    /// A column, the row that is left out, the slots and nulls of each field, and the buffers as words of 64 bits.
    static let cases: [(Int, Int?, [Int64], [Int64])] = [
        (0, nil, [3, 0], [0x2_0000_0001, 3]),
        (0, 1, [2, 0], [0x3_0000_0001]),
        (1, nil, [3, 1], [0b101, 1, 0, 3]),
        (1, 1, [2, 0], [1, 3]),
        (2, nil, [3, 1], [0b101, 0x1_0000_0000, 0x4_0000_0001, 0x6363_6361]),
        (2, 0, [2, 1], [0b10, 0, 3, 0x63_6363]),
        (3, nil, [3, 1], [0b101, 0b100]),
        (4, nil, [3, 1], [0b101, -1, -1, 0, 0, -3, -1]),
        (5, nil, [3, 1, 2, 1], [0b101, 0x2_0000_0000, 0x2_0000_0002, 0b01, 7, 0]),
        (5, 0, [2, 1, 0, 0], [0b10, 0, 0]),
    ]

    /// The rows (1, 1, "a", false, -0.01, [7, null]), (2, and only nulls), and (3, 3, "ccc", true, -0.03, []).
    private func rows() -> RowGroup {
        var rows = RowGroup(fields: Self.fields)
        for number in 1...3 {
            rows.append(Int32(number), to: 0)
            if number == 2 {
                rows.appendNull(to: 1..<6)
            } else {
                let text = [UInt8](repeating: UInt8(0x60 + number), count: number)
                rows.append(Int64(number), to: 1)
                unsafe rows.append(text.span.bytes, to: 2)
                rows.append(number == 3, to: 3)
                rows.append(decimal: Int128(-number), to: 4)
            }
            if number == 1 {
                rows.append(Int64(7), to: 5)
                rows.appendNull(to: 5..<6, repetition: 1, definition: 2)
            }
            if number == 3 { rows.appendNull(to: 5..<6, definition: 1) }
            rows.endRow()
        }
        return rows
    }

    @Test(arguments: cases)
    func `the chosen rows of a column have Arrow's layout`(
        column: Int, skipped: Int?, nodes: [Int64], body: [Int64]
    ) {
        var writer = ArrowWriter([LeveledField.all(of: Self.fields)[column]])
        // An earlier stream leaves nothing behind.
        _ = writer.stream(of: rows(), where: [true, true, false])
        let stream: [UInt8] = writer.stream(of: rows(), where: (0..<3).map { $0 != skipped })
        var words = [Int64](repeating: 0, count: stream.count / 8)
        for (index, byte) in stream.enumerated() {
            words[index / 8] |= Int64(byte) << (index % 8 * 8)
        }
        // The schema and the batch each begin with a mark and their size.
        func end(ofMessageAt start: Int) -> Int { start + 1 + Int(words[start] >> 32) / 8 }
        let batch: Int = end(ofMessageAt: 0)
        let hasNodes: Bool = words[batch..<end(ofMessageAt: batch)].contains(nodes)
        let rest: [Int64] = Array(words[end(ofMessageAt: batch)...])
        #expect(hasNodes)
        #expect(rest == body + [0xffff_ffff])
    }
}
