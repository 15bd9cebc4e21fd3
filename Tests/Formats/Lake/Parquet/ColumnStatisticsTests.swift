import Parquet
import Testing

@Suite struct ColumnStatisticsTests {
    private func statistics<Value>(
        of values: [Value], as type: ColumnType, append: (inout RowGroup, Value) -> Void
    ) -> ColumnStatistics {
        let file = MemoryFile([Field(id: 1, name: "a", type: type)]) { rows in
            for value in values {
                append(&rows, value)
                rows.endRow()
            }
        }
        return file.summary.columns[0]
    }

    static let texts: [(text: String, lower: String, upper: String?)] = [
        ("abcd", "abcd", "abcd"), ("abcde", "abcd", "abce"), ("abcé", "abc", "abd"),
        ("abéx", "abé", "abê"), ("ab\u{7F}\u{7F}x", "ab\u{7F}\u{7F}", "ac"),
        ("a\u{D7FF}x", "a\u{D7FF}", "b"), ("\u{10FFFF}x", "\u{10FFFF}", nil),
    ]

    @Test(arguments: texts)
    func `text is cut to valid bounds`(text: String, lower: String, upper: String?) {
        let found = statistics(of: [text], as: .string) { $0.append(bytes: $1.utf8, to: 0) }
        let expected: [Bound?] = [lower, upper].map { $0.map { .bytes(Array($0.utf8)) } }
        #expect([found.lowerBound(limit: 4), found.upperBound(limit: 4)] == expected)
    }

    @Test func `bytes are ordered without a sign`() {
        let values: [[UInt8]] = [[0x7F], [0x80, 0xFF, 0], [0x01, 0xFF, 0]]
        let found = statistics(of: values, as: .binary) { $0.append(bytes: $1, to: 0) }
        let expected: [Bound?] = [.bytes([0x01, 0xFF]), .bytes([0x81])]
        #expect([found.lowerBound(limit: 2), found.upperBound(limit: 2)] == expected)
    }

    @Test(arguments: [0.0, -0.0])
    func `NaN is counted, and the bounds of a zero include both zeros`(zero: Double) {
        let found = statistics(of: [.nan, zero, .nan], as: .double) { $0.append($1, to: 0) }
        let signs = [found.lowerBound(), found.upperBound()].map { $0?.bytes(as: .double).last }
        #expect(signs == [0x80, 0])
        #expect(found.nanCount == 2)
    }
}
