import Filtering
import Testing

struct RecordBoundsTests {
    private static let any: ClosedRange<Int64> = RecordBounds.all.offsets
    private static let cases: [(String, ClosedRange<Int64>?)] = [
        ("offset > 4 and offset <= 9 and a = 1", 5...9), ("offset in (7, 2)", 2...7),
        ("not (offset < 5 or offset >= 9)", 5...8), ("offset = 1 and offset != 2", 1...1),
        ("partition = 3 and offset = 1 or partition != 3 and offset = 9", 1...1),
        ("partition not in (1, 3)", nil), ("partition in (2, 4)", nil),
        ("timestamp < 5 and timestamp > 4", nil), ("offset = 1 or a = 1", any),
        ("not (offset > 5 and a = 1)", any), ("value.offset = 1", any), ("offset < '2'", any),
        ("offset < 1.5", any), ("offset > 9223372036854775807", any), ("", any),
        // The console counts records with this filter.
        ("offset is null", any),
    ]

    @Test(arguments: cases.indices) func `a condition bounds the offsets of a partition`(row: Int)
        throws
    {
        let (text, offsets) = Self.cases[row]
        let filter = try Filter(text) { _ in nil }
        #expect(filter.bounds(in: 3)?.offsets == offsets, "\(text)")
    }

    @Test func `a quoted time bounds the timestamps`() throws {
        let filter = try Filter("timestamp >= 'noon' and timestamp < 20") { _ in 12 }
        #expect(filter.bounds(in: 0)?.times == 12...19)
    }
}
