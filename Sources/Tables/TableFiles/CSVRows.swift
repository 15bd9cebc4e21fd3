import Encoding
import Syscalls

/// The rows of a CSV file as people save it: with any usual delimiter, and perhaps with a title and empty rows.
struct CSVRows {
    let names: [String]
    /// The last line above the header that was taken for a title; nil if there was none.
    private(set) var titleLine: Int?
    private var csv: CSV
    private let header: [JSON]

    private static let delimiters: [UInt8] = Array(",;\t|".utf8)
    /// So many rows decide about the delimiter and the title.
    private static let sampleCount: Int = 50

    init(_ text: FileText, _ options: FileOptions) throws {
        var lines: CSV = CSV(text: text, delimiter: 0)
        for _ in 0..<(options.skipLines ?? 0) { _ = try lines.next() }
        var delimiter: UInt8? = options.delimiter
        // Excel names the delimiter in a first line of this form.
        let front: [UInt8] = Array(lines.text.bytes[lines.text.position...].prefix(6))
        if front.starts(with: "sep=".utf8), front.count == 6, front[5] == 0x0a || front[5] == 0x0d {
            delimiter = delimiter ?? front[4]
            _ = try lines.next()
        }
        let samples: [(delimiter: UInt8, rows: [[JSON]])] =
            (delimiter.map { [$0] } ?? Self.delimiters).map {
                ($0, Self.sample(of: CSV(text: lines.text.buffered(), delimiter: $0)))
            }
        let best = samples.reversed().reduce(samples[0]) {
            Self.score($1.rows) >= Self.score($0.rows) ? $1 : $0
        }
        // A header without the delimiter is that of a single column, unless it may be a title.
        let isSingle: Bool =
            delimiter == nil && best.rows.first?.count == 1
            && (options.skipLines != nil
                || options.decimal == .comma && best.delimiter == UInt8(ascii: ","))
        csv = CSV(text: lines.text, delimiter: isSingle ? 0 : best.delimiter)
        csv.keepsBlanks = options.keepsBlanks
        guard options.header.isEmpty else {
            (names, header) = (options.header, [])
            return
        }
        let width: Int =
            isSingle
            ? 1 : best.rows.map { $0.lastIndex(where: Self.hasText).map { $0 + 1 } ?? 0 }.max() ?? 0
        var row = try Self.nextWithText(in: &csv)
        var below: ArraySlice<[JSON]> = best.rows.dropFirst()
        while let title = row, options.skipLines == nil, Self.hasText(title.cells[0]),
            title.cells.count(where: Self.hasText) <= width / 2
        {
            titleLine = title.line
            below = below.dropFirst()
            row = try Self.nextWithText(in: &csv)
        }
        guard let (cells, line) = row else {
            throw Failure(
                "the file has no header",
                advice: titleLine.map { _ in "If its first line is one, use --skip-lines 0." })
        }
        // A header is told from its rows by their numbers and dates.
        guard
            titleLine == nil || below.isEmpty
                || best.rows.joined().contains(where: { $0.string.map(Self.isLikeValue) == true })
        else {
            throw Failure(
                "line \(line) may be the header, or a row below a header with fewer names",
                advice:
                    "Say with --skip-lines \(line - 1) that it is the header, or with --skip-lines 0 that the first line is."
            )
        }
        header = cells
        names = try Self.names(
            in: cells.prefix(max(width, cells.lastIndex(where: Self.hasText).map { $0 + 1 } ?? 0)),
            at: line)
    }

    var delimiter: UInt8 { csv.delimiter }

    /// The first line in which a cell has lost the blanks around it.
    var firstTrimmedLine: Int? { csv.firstTrimmedLine }

    private static func isLikeValue(_ text: String) -> Bool {
        FileOptions.DecimalMark.allCases.contains { NumberText(text, $0) != nil }
            || DateText(text, order: nil) != nil
    }

    private static func hasText(_ cell: JSON) -> Bool { cell.string?.isEmpty == false }

    private static func nextWithText(in csv: inout CSV) throws -> (cells: [JSON], line: Int)? {
        while let row = try csv.next() { if row.cells.contains(where: hasText) { return row } }
        return nil
    }

    /// The rows before the first that is malformed by this delimiter.
    private static func sample(of start: CSV) -> [[JSON]] {
        var csv: CSV = start
        var rows: [[JSON]] = []
        while rows.count < sampleCount, let row = try? nextWithText(in: &csv) {
            rows.append(row.cells)
        }
        return rows
    }

    /// The right delimiter gives the most rows of one width, and of two such the wider rows.
    private static func score(_ rows: [[JSON]]) -> (Int, Int) {
        let counts: [Int: Int] = Dictionary(
            rows.filter { $0.count > 1 }.map { ($0.count, 1) }, uniquingKeysWith: +)
        return counts.map { ($1, $0) }.max(by: <) ?? (0, 0)
    }

    private static func names(in cells: ArraySlice<JSON>, at line: Int) throws(Failure) -> [String]
    {
        try cells.enumerated().map { index, cell throws(Failure) in
            guard let name = cell.string, !name.isEmpty else { return "column_\(index + 1)" }
            // A year can name a column.
            let isYear: Bool = Int(name).map((1900...2100).contains) ?? false
            guard isYear || !isLikeValue(name) else {
                throw Failure(
                    "line \(line), column \(index + 1): \(JSON.string(name).text) looks like a value, and not like the name of a column",
                    advice:
                        "If the file has no header, name its columns with --header. Otherwise use --skip-lines or --delimiter."
                )
            }
            return CSV.original(of: name)
        }
    }

    mutating func next() throws -> FileRow? {
        var row = try csv.next()
        while row?.cells.allSatisfy({ $0.string == nil }) == true { row = try csv.next() }
        guard let (given, line) = row else { return nil }
        var cells: [JSON] = given
        while cells.count > names.count, !Self.hasText(cells[cells.count - 1]) {
            cells.removeLast()
        }
        guard cells.count == names.count else {
            throw Failure(
                "line \(line), column \(min(cells.count, names.count) + 1): the row has \(cells.count) cell(s), and the header has \(names.count)",
                advice:
                    "Put a cell that has the delimiter into quotation marks. If the header or the delimiter was mistaken, use --skip-lines or --delimiter."
            )
        }
        guard header.count < 2 || !zip(cells, header).allSatisfy({ $0.string == $1.string }) else {
            throw Failure(
                "line \(line): the header is repeated",
                advice: "Remove that line, or load the parts one by one.")
        }
        return FileRow(values: cells, line: line)
    }
}
