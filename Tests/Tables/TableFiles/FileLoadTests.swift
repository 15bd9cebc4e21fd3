import Encoding
import Syscalls
import Testing
import TableWriting

@testable import TableFiles

struct FileLoadTests {
    private func load(
        _ text: String, _ options: FileOptions = FileOptions(), into table: JSON? = nil,
        pieceSize: Int = .max
    ) throws -> FileLoad {
        let open: FileLoad.Opener = {
            var rest = Array(text.utf8)[...]
            return {
                defer { rest = rest.dropFirst(pieceSize) }
                return rest.isEmpty ? nil : Array(rest.prefix(pieceSize))
            }
        }
        return try FileLoad(open, options, into: table.map(TableColumnList.init)) { _ in }
    }

    private func rows(of load: FileLoad) throws -> [String] {
        var rows: [String] = []
        try load.forEachRow { row, _ in rows.append(row.string) }
        return rows
    }

    /// The description of a table whose one column `v` has this type.
    private func table(_ type: String) throws -> JSON {
        let column = try DeclaredColumn("v", ofType: type).declaration.members ?? []
        let kind = JSON.string(type == "int" ? "long" : String(type.prefix { $0 != "(" }))
        return .object([
            ("format", .string("avro")),
            ("columns", .array([.object(column + [("part", .string("value")), ("kind", kind)])])),
        ])
    }

    @Test(arguments: ["a,NAME\n1,2\n", #"{"a": 1, "NAME": 2}"#])
    func `the name of a column can have 1,000 bytes`(text: String) throws {
        func load(length: Int) throws -> FileLoad {
            try self.load(text.replacing("NAME", with: String(repeating: "x", count: length)))
        }
        #expect(try load(length: 1000).names.count == 2)
        let failure = #expect(throws: Failure.self) { try load(length: 1001) }
        #expect(failure?.sentence == "line 1: the name of a column can have 1000 bytes")
    }

    @Test(arguments: [
        ("1 -2 NA", "long"), ("1 02", "string"), ("+49301234", "string"),
        ("99999999999999999999", "string"),
        ("1 2.5", "decimal(18,2)"), ("0.123456 1", "double"), ("1e5 NaN", "double"),
        ("0.12345678901234567890", "decimal(38,20)"),
        ("true FALSE", "boolean"), ("true 1", "string"), ("2026-02-28 01.03.2026", "date"),
        ("2026-02-30", "string"),
        ("03/04/2026 13/04/2026", "date"), ("13/04/2026 04/13/2026", "string"),
        ("2026-02-28 NaN", "date"), ("9007199254740993 NaN", "long"), ("1 2 X 3 Y 4", "string"),
        ("03/04/2026", "string"), ("2026-01-01T10:00:00", "timestamp"),
        ("2026-01-01T10:00:00+02:00", "timestamptz"),
    ])
    func `a column gets the narrowest type that loses nothing`(values: String, type: String) throws
    {
        let rows = values.split(separator: " ").map { "x,\($0)\n" }.joined()
        #expect(try load("a,b\n" + rows).columns[1].typeName == type)
    }

    @Test(arguments: [
        ("14/03/2026|02/04/2026", "2026-04-02"), ("3/14/2026|2/4/2026", "2026-02-04"),
        ("03.14.2026|02.04.2026", "2026-02-04"), ("02.04.2026", "2026-04-02"),
        ("2 Apr 2026", "2026-04-02"), ("02-APR-2026", "2026-04-02"),
        ("September 2, 2026", "2026-09-02"), ("Apr 2, 2026, 5:30 PM", "2026-04-02T17:30:00"),
        ("3/14/2026 12:05:09 AM", "2026-03-14T00:05:09"),
        ("3/14/2026 12:05pm", "2026-03-14T12:05:00"),
        ("1 250,50", "1250.50"), ("1\u{202f}250\u{202f}000", "1250000"), ("1’250.50", "1250.50"),
        ("−4,25", "-4.25"), ("4,25|1.200", "1200"), ("4.25|1,200", "1200"),
    ])
    func `a spreadsheet's spelling gives the value that it means`(cells: String, last: String)
        throws
    {
        let lines = cells.split(separator: "|").map { "x\t\($0)\n" }.joined()
        let row = try rows(of: load("a\tb\n" + lines)).last
        #expect(row?.filter { $0 != "\"" } == "{a:x,b:\(last)}")
    }

    @Test(arguments: [
        ("long", "1.0", "1"), ("long", "-1.2E+3", "-1200"), ("int", "0e0", "0"),
        ("decimal(4,2)", "12.500", "12.5"), ("decimal(4,2)", "5e-02", "0.05"),
        ("decimal(2,2)", "-.50", "-0.50"), ("decimal(4,2)", "0.00125E4", "12.5"),
        ("date", "2026-04-02 00:00:00", #""2026-04-02""#),
    ])
    func `a value that fits without loss is taken in any spelling`(
        type: String, cell: String, value: String
    ) throws {
        #expect(try rows(of: load("v\n\(cell)\n", into: table(type))) == [#"{"v":\#(value)}"#])
    }

    @Test(arguments: [
        ("int", "2147483648", "long"), ("long", "77.5", "decimal(21,2)"),
        ("long", "1e-7", "double"),
        ("long", "9223372036854775808", "decimal(21,2)"),
        ("decimal(18,2)", "2.9380", "decimal(19,3)"),
        ("decimal(4,2)", "100", "decimal(5,2)"), ("decimal(18,2)", "1e-7", "decimal(23,7)"),
    ])
    func `a value that does not fit names the widening that holds it`(
        type: String, cell: String, wider: String
    ) throws {
        let failure = #expect(throws: Failure.self) {
            try load("v\n1\n\(cell)\n", into: table(type))
        }
        #expect(failure?.advice?.hasPrefix("--widen") == true)
        var options = FileOptions()
        options.widens = true
        let widened = try load("v\n1\n\(cell)\n", options, into: table(type))
        #expect(widened.neededColumns.map(\.typeName) == [wider])
        #expect(try load("v\n1\n", options, into: table(type)).neededColumns.isEmpty)
    }

    @Test(arguments: [
        ("1.5", "1.50"), ("1000", "1 000"), ("1e3", "1000"), ("2026-04-02", "2 Apr 2026"),
        ("2026-01-01T10:00Z", "2026-01-01 11:00:00+01:00"), ("true", "TRUE"), ("a", #""a""#),
    ])
    func `two spellings of a key are a repeated key`(first: String, second: String) throws {
        var options = FileOptions()
        options.key = ["k", "n"]
        let text = "k,n\n\(first),1\n\(first),2\n\(second),1\n"
        let failure = #expect(throws: Failure.self) { try load(text, options) }
        #expect(failure?.sentence.hasPrefix("line 4 repeats the primary key of line 2") == true)
    }

    @Test(arguments: [1, 7, 4096], [true, false])
    func `rows are the same wherever the pieces of their file end`(pieceSize: Int, isCSV: Bool)
        throws
    {
        let numbers = 0..<4000
        let objects = numbers.map { #"{"n":\#($0),"text":"a \"b\"\nc, d"}"# }
        let text =
            isCSV
            ? "n,text\r\n" + numbers.map { "\($0),\"a \"\"b\"\"\nc, d\"\r\n" }.joined()
            : "[\n" + objects.joined(separator: ",\n\n") + "]"
        var (rows, lines): ([String], [Int]) = ([], [])
        try load(text, pieceSize: pieceSize).forEachRow { row, line in
            rows.append(row.string)
            lines.append(line)
        }
        #expect(rows == objects)
        #expect(lines == numbers.map { 2 + 2 * $0 })
    }

    @Test func `a piece that ends behind a blank gives no note about blanks`() throws {
        let text = "id,text\n" + String(repeating: "1,a b c\n", count: 10_000)
        #expect(try load(text, pieceSize: 7).notes.isEmpty)
    }
}
