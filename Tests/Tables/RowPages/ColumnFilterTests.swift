import Arrow
import Filtering
import Parquet
import Testing

@testable import RowPages

@Suite struct ColumnFilterTests {
    private struct Refusal: Error {}

    /// The rows that pass; row N has N in `n`, `not` and `day`, and its word in `s`, or else only nulls.
    private func passing(
        _ text: String, words: [String?] = ["tea", "té", "5%\n", nil],
        proceed: () throws -> Void = {}
    ) throws -> [Int] {
        let fields: [Field] = [
            Field(id: 1, name: "n", type: .long), Field(id: 2, name: "not", type: .double),
            Field(id: 3, name: "day", type: .date), Field(id: 4, name: "s", type: .string),
        ]
        var rows = RowGroup(fields: fields)
        for (row, word) in words.enumerated() {
            if let word {
                let bytes = Array(word.utf8)
                rows.append(Int64(row), to: 0)
                rows.append(Double(row), to: 1)
                rows.append(Int32(row), to: 2)
                unsafe rows.append(bytes.span.bytes, to: 3)
            } else {
                rows.appendNull(to: 0..<4)
            }
            rows.endRow()
        }
        let filter = try ColumnFilter(text) { name in
            guard let index = fields.firstIndex(where: { $0.name == name.description }) else {
                throw Refusal()
            }
            return LeveledField.all(of: fields)[index]
        }
        let results: [Bool] = try filter.results(in: rows, proceed: proceed)
        return results.indices.filter { results[$0] }
    }

    static let cases: [(String, [Int])] = [
        ("", [0, 1, 2, 3]), ("n != 1", [0, 2]), ("not n < 1", [1, 2]), ("n > 0.5", [1, 2]),
        ("n = 0.5", []),
        ("n is null", [3]), ("not n is not null", [3]), ("n not in (0, 2)", [1]),
        ("not (n = 0 or s = 'té')", [2]), ("n = 0 or n = 1 and s = ''", [0]), ("not not >= 1", [0]),
        ("n in (0.5, 1.0, 7)", [1]), ("n not in (0.5, 1.5)", [0, 1, 2]),
        ("n >= 0 and \"not\" in (-0.0, 2e0)", [0, 2]), ("day in ('1970-01-02', '1970-01-09')", [1]),
        ("s in ('té', 'te', 'teas', 'té')", [1]), ("s not in ('tea', '')", [1, 2]),
        ("n between 1 and 2", [1, 2]), ("n between 2 and 1", []),
        ("n not between 0.5 and 1.5", [0, 2]),
        ("day between '1970-01-01' and '1970-01-02' and n > 0", [1]),
        ("s LIKE 't%'", [0, 1]), ("s like 'T%'", []), ("s like 't_'", [1]), ("s like 't.a'", []),
        (#"s like '%\%_'"#, [2]), ("s not like 't%'", [2]), ("not s not like '%'", [0, 1, 2]),
    ]

    @Test(arguments: cases)
    func `a filter keeps the rows that SQL keeps`(text: String, rows: [Int]) throws {
        #expect(try passing(text) == rows)
    }

    static let mistakes: [(String, Int)] = [
        ("n = null", 5), ("n = 'a'", 5), (#"s = "a""#, 5), ("n like '1'", 8), (#"s like "a""#, 8),
        ("n between 1 or 2", 13), ("s matches 'a'", 3),
        (String(repeating: "s like '' or ", count: 17), 216),
        (String(repeating: "n=1 or ", count: 1025), 7169),
    ]

    @Test(arguments: mistakes)
    func `a mistake has its position`(text: String, position: Int) {
        let error = #expect(throws: FilterError.self) { try passing(text) }
        #expect(error?.position == position)
    }

    @Test func `a list of ten thousand constants finds its rows`() throws {
        let words: [String?] = (0..<3000).map { "word number \($0)" }
        let wanted = Array(stride(from: 0, to: 3000, by: 7))
        let numbers = (0..<10_000).map { 7 * $0 }
        let texts = numbers.map { "'word number \($0)'" }.joined(separator: ",")
        #expect(try passing("s in (\(texts))", words: words) == wanted)
        let digits = numbers.map { "\($0)" }.joined(separator: ",")
        #expect(try passing("n in (\(digits))", words: words) == wanted)
    }

    @Test func `the error for an unknown column passes through`() {
        #expect(throws: Refusal.self) { try passing("m = 1") }
    }

    @Test func `a long pattern refuses a large value, and can be stopped between small ones`()
        throws
    {
        let text: String = "s like '\(String(repeating: "_", count: 1000))'"
        #expect(throws: ColumnFilter.TooCostly.self) {
            try passing(text, words: [String(repeating: "x", count: 1 << 20)])
        }
        var chances: Int = 0
        _ = try passing(
            text, words: Array(repeating: String(repeating: "x", count: 1 << 13), count: 128)
        ) { chances += 1 }
        #expect(chances > 1)
    }
}
