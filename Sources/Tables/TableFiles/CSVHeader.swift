import Encoding
import Syscalls
import TableWriting

/// The front of a CSV file: its delimiter, its title and the names of its columns.
///
/// Lines above the header are passed over only if they cannot be rows: each is a comment or one text, and numbers or dates
/// below the header show that it is one. In any other doubt the user says where the header is.
struct CSVHeader {
    let names: [String]
    /// Its line; without cells if the user has given the names.
    var row: FileRow = FileRow()
    /// What was passed over above it.
    var note: String?

    private static let delimiters: [UInt8] = Array(",;\t|".utf8)
    /// So many rows decide about the delimiter and the title.
    private static let sampleCount: Int = 50
    /// More lines with one text each are rather the rows of a column.
    private static let maxTitleLines: Int = 5

    /// Whether a row has the same cells.
    func isRepeated(by other: FileRow) -> Bool {
        guard row.cells.count >= 2 else { return false }
        for index in 0..<min(row.cells.count, other.cells.count) {
            guard row.cells[index]?.count == other.cells[index]?.count else { return false }
            guard let own = row.cells[index], let cell = other.cells[index] else { continue }
            guard row.text[own] == other.text[cell] else { return false }
        }
        return true
    }

    /// Returns the header, and the reader of the rows below it.
    static func read(_ text: FileText, _ options: FileOptions) throws -> (CSVHeader, CSV) {
        var lines: CSV = CSV(text: text, delimiter: 0, hasQuotes: false)
        for _ in 0..<(options.skipLines ?? 0) { _ = try lines.next() }
        var delimiter: UInt8? = options.delimiter
        // Excel names the delimiter in a first line of this form.
        let front: [UInt8] = Array(lines.text.bytes[lines.text.position...].prefix(6))
        if front.starts(with: "sep=".utf8), front.count == 6, front[5] == 0x0a || front[5] == 0x0d {
            delimiter = delimiter ?? front[4]
            _ = try lines.next()
        }
        let hasQuotes: Bool = options.quotes ?? true
        let samples: [(delimiter: UInt8, rows: [FileRow])] =
            (delimiter.map { [$0] } ?? delimiters).map {
                (
                    $0,
                    sample(
                        of: CSV(text: lines.text.buffered(), delimiter: $0, hasQuotes: hasQuotes))
                )
            }
        // Of delimiters that fit equally many rows, a comma is the likeliest to stand inside the cells.
        func rank(_ sample: (delimiter: UInt8, rows: [FileRow])) -> (Int, Int, Int, Int) {
            let (count, width): (Int, Int) = score(sample.rows)
            let isRare: Bool = count > 0 && ";\t".utf8.contains(sample.delimiter)
            return (count, width == options.header.count ? 1 : 0, isRare ? 1 : 0, width)
        }
        let best: (delimiter: UInt8, rows: [FileRow]) = samples.reduce(samples[0]) {
            rank($1) > rank($0) ? $1 : $0
        }
        // A header without the delimiter is that of a single column, unless it may be a title.
        let isSingle: Bool =
            delimiter == nil && best.rows.first?.cells.count == 1
            && (options.skipLines != nil
                || options.decimal == .comma && best.delimiter == UInt8(ascii: ","))
        var csv: CSV = CSV(
            text: lines.text, delimiter: isSingle ? 0 : best.delimiter,
            keepsBlanks: options.keepsBlanks, hasQuotes: hasQuotes)
        guard options.header.isEmpty else { return (CSVHeader(names: options.header), csv) }
        let width: Int =
            isSingle
            ? 1 : min(best.rows.map(filledWidth).max() ?? 0, max(score(best.rows).width, 1))
        let title: [FileRow]
        do {
            title = options.skipLines == nil ? try Self.title(in: best.rows, ofWidth: width) : []
        } catch {
            // A malformed row may have cut the sample short, and is then the cause.
            for _ in 0..<sampleCount { _ = try nextWithText(in: &csv) }
            throw error
        }
        for _ in title { _ = try nextWithText(in: &csv) }
        guard let row = try nextWithText(in: &csv) else { throw Failure("the file has no header") }
        let names: [String] = try names(
            in: row.strings.prefix(max(width, filledWidth(of: row))), at: row.line)
        let note: String? = title.last.map {
            "the text up to line \($0.line) was taken for \(title.allSatisfy(isComment) ? "a comment" : "a title"); --skip-lines overrides that"
        }
        return (CSVHeader(names: names, row: row, note: note), csv)
    }

    /// Returns the rows above the header; it throws unless they are surely no part of the table.
    private static func title(in rows: [FileRow], ofWidth width: Int) throws(Failure) -> [FileRow] {
        let title: [FileRow] = rows.prefix { row in
            row.hasText(at: 0) && row.cells.indices.count(where: row.hasText) <= width / 2
                || isComment(row) && row.cells.count != width && filledWidth(of: row) != width
        }
        guard !title.isEmpty, title.count < rows.count else { return [] }
        let (header, below): (FileRow, ArraySlice<FileRow>) = (
            rows[title.count], rows.dropFirst(title.count + 1)
        )
        let texts: [FileRow] = title.filter { !isComment($0) }
        let lower: [[String?]] = below.map(\.strings)
        let hasValues: Bool = header.cells.indices.contains { index in
            let cells: [String] = lower.compactMap { $0.dropFirst(index).first ?? nil }
                .filter { !$0.withBytes { $0.spellsNull } }
            return 2 * cells.count(where: isLikeValue) > cells.count
        }
        guard hasValues, texts.count <= maxTitleLines,
            texts.allSatisfy({ filledWidth(of: $0) == 1 && !isLikeValue($0.strings[0] ?? "") }
            )
        else {
            throw Failure(
                "line \(header.line) may be the header\(texts.isEmpty ? " below a comment" : ""), or a row below a header with fewer names",
                advice:
                    "Say with --skip-lines \(header.line - 1) that it is the header, or with --skip-lines \(title[0].line - 1) that line \(title[0].line) is."
            )
        }
        return title
    }

    private static func isComment(_ row: FileRow) -> Bool {
        FileText.isComment((row.strings[0] ?? "").utf8)
    }

    private static func isLikeValue(_ text: String) -> Bool {
        !NumberText.marks(of: text).isEmpty
            || FileOptions.DateOrder.allCases.contains { order in
                text.withBytes { DateText($0, order: order) != nil }
            }
    }

    private static func filledWidth(of row: FileRow) -> Int {
        row.cells.indices.last(where: row.hasText).map { $0 + 1 } ?? 0
    }

    private static func nextWithText(in csv: inout CSV) throws -> FileRow? {
        while let row = try csv.next() { if filledWidth(of: row) > 0 { return row } }
        return nil
    }

    /// The rows before the first that is malformed by this delimiter.
    private static func sample(of start: CSV) -> [FileRow] {
        var csv: CSV = start
        var rows: [FileRow] = []
        while rows.count < sampleCount, let row = try? nextWithText(in: &csv) { rows.append(row) }
        return rows
    }

    /// The right delimiter gives the most rows of one width.
    private static func score(_ rows: [FileRow]) -> (count: Int, width: Int) {
        let counts: [Int: Int] = Dictionary(
            rows.filter { $0.cells.count > 1 }.map { ($0.cells.count, 1) }, uniquingKeysWith: +)
        return counts.map { ($1, $0) }.max(by: <) ?? (0, 0)
    }

    private static func names(in cells: ArraySlice<String?>, at line: Int) throws(Failure)
        -> [String]
    {
        guard cells.count <= DeclaredColumn.maxLeaves else { throw FileText.tooWide(at: line) }
        return try cells.enumerated().map { index, cell throws(Failure) in
            guard let name = cell, !name.isEmpty else { return "column_\(index + 1)" }
            try FileText.checkLength(ofName: name, at: line)
            // A year can name a column.
            let isYear: Bool = Int(name).map((1900...2100).contains) ?? false
            guard isYear || !isLikeValue(name) else {
                throw Failure(
                    "line \(line), column \(index + 1): \(JSON.string(name).text) looks like a value, and not like the name of a column",
                    advice:
                        "Name the columns with --header\(line > 1 ? ", and add --skip-lines \(line - 1)" : ""). If this line is no row, add --skip-lines \(line)\(line > 1 ? " instead" : ""). If it was cut wrongly, use --delimiter."
                )
            }
            return name.withBytes { CSV.original(of: $0).string }
        }
    }
}
