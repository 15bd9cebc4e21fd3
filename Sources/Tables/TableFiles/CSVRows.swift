import Syscalls

/// The rows of a CSV file as people save it: with any usual delimiter, and perhaps with a title and empty rows.
struct CSVRows {
    let header: CSVHeader
    private var csv: CSV
    private let options: FileOptions
    /// A ring of the rows that were read ahead, because the last ones are passed over.
    private var waiting: [FileRow] = []
    private var oldest: Int = 0
    private let nulls: [[UInt8]]

    /// So many rows at the end of a file can be a footer.
    private static let maxFooterRows: Int = 20

    init(_ text: FileText, _ options: FileOptions) throws {
        self.options = options
        (header, csv) = try CSVHeader.read(text, options)
        nulls = options.nulls.map { Array($0.utf8) }
        var row: FileRow = FileRow()
        for _ in 0..<(options.skipFirstRows ?? 0) { _ = try readWithCells(into: &row) }
        while waiting.count < options.skipLastRows ?? 0, try readWithCells(into: &row) {
            waiting.append(row)
        }
    }

    var delimiter: UInt8 { csv.delimiter }

    private mutating func readWithCells(into row: inout FileRow) throws -> Bool {
        while try csv.read(into: &row) {
            if row.cells.contains(where: { $0 != nil }) { return true }
        }
        return false
    }

    /// Reads the next row; false at the end.
    mutating func read(into row: inout FileRow) throws -> Bool {
        guard try readWithCells(into: &row) else {
            guard options.quotes == nil, let lines = csv.doubtfulLines else { return false }
            throw Failure(
                "quotation marks join the lines \(lines.lowerBound) to \(lines.upperBound) to one row, although they look like rows of their own",
                advice:
                    "If the marks are ordinary characters, use --no-quotes. If they enclose a cell, use --quotes."
            )
        }
        if !waiting.isEmpty {
            swap(&row, &waiting[oldest])
            oldest = (oldest + 1) % waiting.count
        }
        let width: Int = header.names.count
        while row.cells.count > width, !row.hasText(at: row.cells.count - 1) {
            row.cells.removeLast()
        }
        guard row.cells.count == width else { throw misshapen(row) }
        guard !header.isRepeated(by: row) else {
            throw Failure(
                "line \(row.line): the header is repeated",
                advice: "Remove that line, or load the parts one by one.")
        }
        guard !nulls.isEmpty else { return true }
        for index in 0..<width {
            guard let cell = row.cells[index],
                nulls.contains(where: { $0.count == cell.count && $0[...] == row.text[cell] })
            else { continue }
            row.cells[index] = nil
        }
        return true
    }

    /// Returns the error for a row that has not as many cells as the header; it reads on to see whether a footer begins there.
    private mutating func misshapen(_ row: FileRow) -> Failure {
        let (count, width): (Int, Int) = (row.cells.count, header.names.count)
        var restCount: Int = 1 + waiting.count
        var isFooter: Bool = options.skipLastRows == nil
        var next: FileRow = FileRow()
        while isFooter, (try? readWithCells(into: &next)) == true {
            restCount += 1
            isFooter = restCount <= Self.maxFooterRows && next.cells.count < width
        }
        let footer: String =
            isFooter ? " If the table ends above it, use --skip-last-rows \(restCount)." : ""
        let first: String = row.strings[0] ?? ""
        guard !FileText.isComment(first.utf8), !first.hasPrefix("```") else {
            return Failure(
                "line \(row.line) is \(first.hasPrefix("```") ? "a Markdown fence" : "a comment"), and no row",
                advice: "Remove it.\(footer)")
        }
        let hasLines: Bool = row.text.contains(0x0a)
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
