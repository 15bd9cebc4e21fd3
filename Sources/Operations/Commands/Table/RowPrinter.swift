import Encoding
import Syscalls
import TableFiles

/// Prints the rows of a table.
struct RowPrinter {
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

    /// So many rows are aligned together, under one heading.
    private static let blockRows: Int = 10_000

    init(_ style: Style, _ columns: [FileColumn]) {
        self.style = style
        jsonNames = Set(columns.filter(\.isJSON).map(\.name))
    }

    /// Whether it has had no page yet, not even an empty one that names the columns.
    var isEmpty: Bool { names == nil }

    mutating func add(_ rows: [JSON], named given: [String]) throws {
        guard names ?? given == given || style == .json else {
            throw Failure(
                "the table has got other columns while it was read",
                advice: "Run the command again.")
        }
        if names == nil, style == .csv || style == .exactCSV {
            try Output.print(verbatim: [CSV.line(given.map { guarded($0) })])
        }
        names = given
        rowCount += rows.count
        switch style {
        case .json:
            try Output.print(
                verbatim: rows.map { JSON.object(Array(zip(given, $0.items ?? []))).text })
        case .csv, .exactCSV:
            try Output.print(
                verbatim: rows.map { CSV.line(zip(given, $0.items ?? []).map { cell(in: $0, $1) }) }
            )
        case .aligned:
            waiting += rows.map { $0.items ?? [] }
            if waiting.count >= Self.blockRows { try printWaiting() }
        }
    }

    /// Prints the rows that still wait.
    mutating func finish() throws {
        if style == .aligned, !waiting.isEmpty || rowCount == 0 { try printWaiting() }
    }

    private mutating func cell(in name: String, _ value: JSON) -> String? {
        if case .null = value { return nil }
        guard let text = value.string, !jsonNames.contains(name) else { return value.text }
        return text == "-Infinity" ? text : guarded(text)
    }

    private mutating func guarded(_ text: String) -> String {
        guard style == .csv else { return text }
        let harmless: String = CSV.harmless(text)
        if harmless.utf8.count > text.utf8.count { guardedCount += 1 }
        return harmless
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
