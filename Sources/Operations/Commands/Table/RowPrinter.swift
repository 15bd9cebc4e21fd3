import Bytes
import Encoding
import KafkaProtocol
import SchemaCore
import Syscalls
import TableFiles
import TableWriting

/// Prints the rows of a table, straight from the JSON text of their pages.
struct RowPrinter: ~Copyable {
    enum Style {
        case aligned, csv, json
        /// CSV without apostrophes before formulas.
        case exactCSV
    }

    private(set) var rowCount: Int = 0
    /// How many cells have got an apostrophe.
    private(set) var guardedCount: Int = 0
    private let style: Style
    /// The columns whose cells in CSV are JSON text, so that the text "7" and the number 7 stay apart.
    private let jsonNames: Set<String>
    private var names: [String]?
    /// The aligned rows that wait for the widths of their columns.
    private var waiting: [[JSON]] = []
    /// The lines of a page.
    private var lines: JSONWriter = JSONWriter()

    /// So many rows are aligned together, under one heading.
    private static let blockRows: Int = 10_000

    init(_ style: Style, _ columns: [DeclaredColumn]) {
        self.style = style
        jsonNames = Set(columns.filter(\.isJSON).map(\.name))
    }

    /// Whether it has had no page yet, not even an empty one that names the columns.
    var isEmpty: Bool { names == nil }

    /// Prints the rows of a page, which names its columns before them, and returns its other members.
    mutating func add(page: [UInt8]) throws -> JSON {
        var scanner: JSONScanner = JSONScanner(unsafe page.span.bytes, maxDepth: JSON.maxDepth)
        var members: [(String, JSON)] = []
        var hasMore: Bool = scanner.enter("{")
        while hasMore {
            let name: String = String(decoding: page[scanner.name()], as: UTF8.self)
            if name == "rows" {
                try begin(JSON.object(members)["columns"]?.items?.compactMap(\.string) ?? [])
                addRows(from: &scanner)
            } else {
                members.append((name, scanner.tree(.exact)))
            }
            hasMore = scanner.hasMore(before: "}")
        }
        guard scanner.finish(), !isEmpty else {
            throw Failure("the broker has answered with no page of rows")
        }
        var output: ByteOutput = ByteOutput()
        try output.add(Output.isTerminal ? lines.bytes.array.printable : lines.bytes.array)
        try output.flush()
        lines.removeAll()
        if waiting.count >= Self.blockRows { try printWaiting() }
        return .object(members)
    }

    /// Prints the rows that still wait.
    mutating func finish() throws {
        if style == .aligned, !waiting.isEmpty || rowCount == 0 { try printWaiting() }
    }

    private mutating func begin(_ given: [String]) throws(Failure) {
        guard names ?? given == given || style == .json else {
            throw Failure(
                "the table has got other columns while it was read",
                advice: "Run the command again.")
        }
        guard exchange(&names, with: given) == nil, style == .csv || style == .exactCSV else {
            return
        }
        for (index, name) in given.enumerated() {
            if index > 0 { lines.write(",") }
            name.withBytes { write(text: $0) }
        }
        lines.write("\n")
    }

    private mutating func addRows(from scanner: inout JSONScanner) {
        let isJSON: [Bool] = (names ?? []).map(jsonNames.contains)
        let labels: [String] = (names ?? []).map { JSON.string($0).text + ":" }
        var unescaped: ByteBuffer = ByteBuffer()
        guard scanner.enter("[") else { return }
        repeat {
            rowCount += 1
            guard style != .aligned else {
                waiting.append(scanner.tree(.exact).items ?? [])
                continue
            }
            if style == .json { lines.write("{") }
            var hasMore: Bool = scanner.enter("[")
            for index in labels.indices where hasMore {
                if index > 0 { lines.write(",") }
                if style == .json { lines.write(verbatim: labels[index]) }
                addCell(from: &scanner, isJSON: isJSON[index], &unescaped)
                hasMore = scanner.hasMore(before: "]")
            }
            if style == .json { lines.write("}") }
            lines.write("\n")
        } while scanner.hasMore(before: "]")
    }

    @inline(always) private mutating func addCell(
        from scanner: inout JSONScanner, isJSON: Bool, _ unescaped: inout ByteBuffer
    ) {
        let first: Unicode.Scalar = scanner.peek()
        // Stored JSON may have white space and control characters.
        guard first != "{", first != "[", !isJSON || first == "n" else {
            let text: String = scanner.tree(.exact).text
            guard style != .json else { return lines.write(verbatim: text) }
            return text.withBytes { CSV.write(cell: $0, to: &lines) }
        }
        guard first == "\"", style != .json else {
            let value: Range<Int> = scanner.value()
            if first != "n" || style == .json {
                lines.write(verbatim: scanner.bytes.extracting(value))
            }
            return
        }
        let range: Range<Int> = scanner.string()
        let text: RawSpan = scanner.bytes.extracting(range)
        guard scanner.hadEscape else { return write(text: text) }
        unescaped.assign(unescaping: text)
        write(text: unescaped.bytes)
    }

    private mutating func write(text: RawSpan) {
        let isGuarded: Bool = style == .csv && CSV.isLikeFormula(text) && text.string != "-Infinity"
        if isGuarded { guardedCount += 1 }
        CSV.write(cell: text, isGuarded: isGuarded, to: &lines)
    }

    private mutating func printWaiting() throws {
        let rows: [[JSON]] = exchange(&waiting, with: [])
        // Most rows of plain JSON have no members beside their columns.
        let shown: [(offset: Int, element: String)] = (names ?? []).enumerated().filter {
            index, name in
            name != "__extra" || rows.contains { $0[index] != .null }
        }
        var table: Table = Table(shown.map(\.element.printableLine))
        for row in rows {
            table.add(
                shown.map { index, name in
                    guard let text = row[index].string else {
                        return row[index] == .null ? "NULL" : row[index].text
                    }
                    let bytes: [UInt8]? =
                        name == "__key" || name == "__value" ? Base64.bytes(text) : nil
                    return bytes.map { String(decoding: $0.printable, as: UTF8.self) } ?? text
                })
        }
        try Output.print(table.lines)
    }
}
