import Encoding
import Syscalls

/// The front of a CSV file: its delimiter, its title and the names of its columns.
///
/// Lines above the header are passed over only if they cannot be rows: each is a comment or one text, and numbers or dates
/// below the header show that it is one. In any other doubt the user says where the header is.
struct CSVHeader {
    let names: [String]
    /// The cells of its line; empty if the user has given the names.
    var cells: [JSON] = []
    /// What was passed over above it.
    var note: String?

    private static let delimiters: [UInt8] = Array(",;\t|".utf8)
    /// So many rows decide about the delimiter and the title.
    private static let sampleCount: Int = 50
    /// More lines with one text each are rather the rows of a column.
    private static let maxTitleLines: Int = 5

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
            delimiter == nil && best.rows.first?.values.count == 1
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
            in: row.values.prefix(max(width, filledWidth(of: row))), at: row.line)
        let note: String? = title.last.map {
            "the text up to line \($0.line) was taken for \(title.allSatisfy(isComment) ? "a comment" : "a title"); --skip-lines overrides that"
        }
        return (CSVHeader(names: names, cells: row.values, note: note), csv)
    }

    /// Returns the rows above the header; it throws unless they are surely no part of the table.
    private static func title(in rows: [FileRow], ofWidth width: Int) throws(Failure) -> [FileRow] {
        let title: [FileRow] = rows.prefix { row in
            row.values[0].hasText && row.values.count(where: \.hasText) <= width / 2
                || isComment(row) && row.values.count != width && filledWidth(of: row) != width
        }
        guard !title.isEmpty, title.count < rows.count else { return [] }
        let (header, below): (FileRow, ArraySlice<FileRow>) = (
            rows[title.count], rows.dropFirst(title.count + 1)
        )
        let texts: [FileRow] = title.filter { !isComment($0) }
        let hasValues: Bool = header.values.indices.contains { index in
            let cells: [String] = below.compactMap { $0.values.dropFirst(index).first?.string }
                .filter { !FileColumn.isNull($0) }
            return 2 * cells.count(where: isLikeValue) > cells.count
        }
        guard hasValues, texts.count <= maxTitleLines,
            texts.allSatisfy({ filledWidth(of: $0) == 1 && !isLikeValue($0.values[0].string ?? "") }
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
        FileText.isComment((row.values[0].string ?? "").utf8)
    }

    private static func isLikeValue(_ text: String) -> Bool {
        FileOptions.DecimalMark.allCases.contains { NumberText(text, $0) != nil }
            || FileOptions.DateOrder.allCases.contains { DateText(text, order: $0) != nil }
    }

    private static func filledWidth(of row: FileRow) -> Int {
        row.values.lastIndex(where: \.hasText).map { $0 + 1 } ?? 0
    }

    private static func nextWithText(in csv: inout CSV) throws -> FileRow? {
        while let row = try csv.next() { if row.values.contains(where: \.hasText) { return row } }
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
            rows.filter { $0.values.count > 1 }.map { ($0.values.count, 1) }, uniquingKeysWith: +)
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
                        "Name the columns with --header\(line > 1 ? ", and add --skip-lines \(line - 1)" : ""). If this line is no row, add --skip-lines \(line)\(line > 1 ? " instead" : ""). If it was cut wrongly, use --delimiter."
                )
            }
            return CSV.original(of: name)
        }
    }
}
