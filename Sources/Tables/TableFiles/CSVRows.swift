import Encoding
import Syscalls

/// The rows of a CSV file as people save it: with any usual delimiter, and perhaps with a title and empty rows.
struct CSVRows {
    let header: CSVHeader
    private var csv: CSV
    private let options: FileOptions
    /// The rows that were read ahead, because the last ones are passed over.
    private var waiting: ArraySlice<FileRow> = []

    /// So many rows at the end of a file can be a footer.
    private static let maxFooterRows: Int = 20

    init(_ text: FileText, _ options: FileOptions) throws {
        self.options = options
        (header, csv) = try CSVHeader.read(text, options)
        for _ in 0..<(options.skipFirstRows ?? 0) { _ = try nextWithCells() }
    }

    var delimiter: UInt8 { csv.delimiter }

    private mutating func nextWithCells() throws -> FileRow? {
        while let row = try csv.next() {
            if row.values.contains(where: { !$0.isNull }) { return row }
        }
        return nil
    }

    private mutating func nextAboveFooter() throws -> FileRow? {
        guard let footerCount = options.skipLastRows else { return try nextWithCells() }
        while waiting.count <= footerCount, let row = try nextWithCells() { waiting.append(row) }
        return waiting.count > footerCount ? waiting.popFirst() : nil
    }

    mutating func next() throws -> FileRow? {
        guard var row = try nextAboveFooter() else {
            guard options.quotes == nil, let lines = csv.doubtfulLines else { return nil }
            throw Failure(
                "quotation marks join the lines \(lines.lowerBound) to \(lines.upperBound) to one row, although they look like rows of their own",
                advice:
                    "If the marks are ordinary characters, use --no-quotes. If they enclose a cell, use --quotes."
            )
        }
        let width: Int = header.names.count
        while row.values.count > width, !row.values[row.values.count - 1].hasText {
            row.values.removeLast()
        }
        guard row.values.count == width else { throw misshapen(row) }
        guard
            header.cells.count < 2
                || !zip(row.values, header.cells).allSatisfy({ $0.string == $1.string })
        else {
            throw Failure(
                "line \(row.line): the header is repeated",
                advice: "Remove that line, or load the parts one by one.")
        }
        guard !options.nulls.isEmpty else { return row }
        row.values = row.values.map { $0.string.map(options.nulls.contains) == true ? .null : $0 }
        return row
    }

    /// Returns the error for a row that has not as many cells as the header; it reads on to see whether a footer begins there.
    private mutating func misshapen(_ row: FileRow) -> Failure {
        let (count, width): (Int, Int) = (row.values.count, header.names.count)
        var restCount: Int = 1 + waiting.count
        var isFooter: Bool = options.skipLastRows == nil
        while isFooter, let next = try? nextWithCells() {
            restCount += 1
            isFooter = restCount <= Self.maxFooterRows && next.values.count < width
        }
        let footer: String =
            isFooter ? " If the table ends above it, use --skip-last-rows \(restCount)." : ""
        let first: String = row.values[0].string ?? ""
        guard !FileText.isComment(first.utf8), !first.hasPrefix("```") else {
            return Failure(
                "line \(row.line) is \(first.hasPrefix("```") ? "a Markdown fence" : "a comment"), and no row",
                advice: "Remove it.\(footer)")
        }
        let hasLines: Bool = row.values.contains { $0.string?.utf8.contains(0x0a) == true }
        let remedy: String =
            hasLines
            ? "If its quotation marks are ordinary characters, use --no-quotes."
            : count > width
                ? "Put a cell that has the delimiter into quotation marks."
                : "Give the row a delimiter for each empty cell."
        return Failure(
            "line \(row.line), column \(min(count, width) + 1): the row has \(count) cell(s), and the header has \(width)",
            advice:
                "\(remedy)\(footer) If the header or the delimiter was mistaken, use --skip-lines or --delimiter."
        )
    }
}

extension JSON {
    /// Whether a cell of CSV is neither null nor empty.
    var hasText: Bool { string?.isEmpty == false }
}
