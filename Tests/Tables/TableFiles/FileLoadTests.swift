import Encoding
import Syscalls
import Testing

@testable import TableFiles

struct FileLoadTests {
    private func load(_ text: String, pieceSize: Int = .max) throws -> FileLoad {
        let open: FileLoad.Opener = {
            var rest = Array(text.utf8)[...]
            return {
                defer { rest = rest.dropFirst(pieceSize) }
                return rest.isEmpty ? nil : Array(rest.prefix(pieceSize))
            }
        }
        return try FileLoad(open, FileOptions(), into: nil) { _ in }
    }

    @Test(arguments: [
        ("1 -2 NA", "long"), ("1 02", "string"), ("+49301234", "string"),
        ("99999999999999999999", "string"),
        ("1 2.5", "decimal(18,2)"), ("0.123456 1", "double"), ("1e5 NaN", "double"),
        ("0.12345678901234567890", "decimal(38,20)"),
        ("true FALSE", "boolean"), ("true 1", "string"), ("2026-02-28 01.03.2026", "date"),
        ("2026-02-30", "string"),
        ("03/04/2026", "string"), ("2026-01-01T10:00:00", "timestamp"),
        ("2026-01-01T10:00:00+02:00", "timestamptz"),
    ])
    func `a column gets the narrowest type that loses nothing`(values: String, type: String) throws
    {
        let rows = values.split(separator: " ").map { "x,\($0)\n" }.joined()
        #expect(try load("a,b\n" + rows).columns[1].typeName == type)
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
            rows.append(row.text)
            lines.append(line)
        }
        #expect(rows == objects)
        #expect(lines == numbers.map { 2 + 2 * $0 })
    }
}
