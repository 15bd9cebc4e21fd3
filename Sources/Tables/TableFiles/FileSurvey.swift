import Encoding
import Syscalls
import TableWriting

/// The first pass through a file: what its columns hold, and how it writes numbers and dates.
///
/// A file has one decimal mark and one order of day and month. The first and the last row of CSV are held back, and compared
/// with the others, because a spreadsheet has its units and its totals there.
struct FileSurvey {
    private(set) var names: [String]
    private(set) var guesses: [ColumnGuess]
    private(set) var rowCount: Int = 0
    /// The user's options, with the decimal mark and the order of dates that the file has shown.
    private(set) var options: FileOptions
    /// What the user should know of how the file was read.
    private(set) var notes: [String] = []
    let isCSV: Bool
    /// The lines of the first and the last row of CSV.
    private(set) var lines: (first: Int?, last: Int?) = (nil, nil)
    /// For each name, the column that the table or the user has fixed for it.
    private var fixed: [DeclaredColumn?] = []

    /// `fixedColumn` returns the column of a name whose type does not follow from its values.
    init(
        of start: FileRows, _ options: FileOptions, fixedColumn: (String) -> DeclaredColumn?,
        progress: (Int) throws -> Void
    ) throws {
        var rows: FileRows = start
        self.options = options
        names = rows.names
        guesses = names.map { _ in ColumnGuess() }
        isCSV = rows.csv != nil
        var (first, last, trimmedLine): (FileRow?, FileRow, Int?) = (nil, FileRow(), nil)
        var row: FileRow = FileRow()
        while try rows.read(into: &row) {
            if row.isTrimmed, trimmedLine == nil { trimmedLine = row.line }
            if !isCSV {
                while guesses.count < row.values.count { guesses.append(ColumnGuess()) }
                for (index, value) in row.values.enumerated() { guesses[index].add(value, options) }
            } else if rowCount == 0 {
                first = row
            } else {
                swap(&row, &last)
                if rowCount > 1 { add(row) }
            }
            rowCount += 1
            try progress(rowCount)
        }
        names = rows.names
        guard !names.isEmpty else { throw Failure("the file has no columns") }
        fixed = names.map(fixedColumn)
        lines = (first?.line, isCSV && rowCount > 1 ? last.line : nil)
        if let first {
            if options.skipFirstRows == nil { try refuseUnits(in: first) }
            add(first)
        }
        if lines.last != nil {
            if options.skipLastRows == nil { try refuseTotals(in: last) }
            add(last)
        }
        try refuseStrays()
        if let trimmedLine {
            notes.append(
                "blanks around cells are removed, as in line \(trimmedLine); --keep-blanks keeps them"
            )
        }
        if let note = rows.csv?.header.note { notes.append(note) }
        self.options.dates = options.dates ?? DateGuess.order(of: guesses.flatMap(\.allDates))
        self.options.decimal =
            try rows.csv.map { try options.decimal ?? decimalMark(beside: $0.delimiter) } ?? .point
    }

    private mutating func add(_ row: FileRow) {
        let bytes: [UInt8] = row.text
        let text: RawSpan = unsafe bytes.span.bytes
        for index in guesses.indices {
            guard let cell = row.cells[index] else { continue }
            guesses[index].add(cell: text.extracting(cell), at: row.line, options.dates)
        }
    }

    // MARK: Rows and cells that are no data

    /// Returns what each cell of a row is by itself.
    private func guesses(of row: FileRow) -> [ColumnGuess] {
        row.strings.map { ColumnGuess.of(cell: $0, options.dates) }
    }

    /// Whether a row has a word that would turn a column of numbers or dates into text.
    private func spoils(_ index: Int, _ row: FileRow, _ own: [ColumnGuess]) -> Bool {
        fixed[index] == nil && own[index].hasWords && !guesses[index].hasWords
            && (guesses[index].hasNumbers || guesses[index].hasDates)
            && row.strings[index]?.utf8.first.map("+0123456789".utf8.contains) == false
    }

    private func refuseUnits(in row: FileRow) throws(Failure) {
        let own: [ColumnGuess] = guesses(of: row)
        guard !own.contains(where: { $0.hasNumbers || $0.hasDates }),
            let index = own.indices.first(where: { spoils($0, row, own) })
        else { return }
        throw Failure(
            "line \(row.line) looks like a row of units or a second header: its column \(names[index]) has \(row.value(at: index).text(escaping: .minimal).prefix(100))",
            advice: "--skip-first-rows 1 passes over it, and --skip-first-rows 0 loads it.")
    }

    private func refuseTotals(in row: FileRow) throws(Failure) {
        let own: [ColumnGuess] = guesses(of: row)
        let label: String = row.strings.compactMap { $0 }.first ?? ""
        let hasSum: Bool =
            rowCount > 2 && row.cells[0] == nil && guesses[0].valueCount == rowCount - 1
            && zip(guesses, row.strings).contains { $0.numbers.isSum($1 ?? "") }
        guard
            hasSum || StrayCells.isTotal(label) && own.contains(where: \.hasNumbers)
                || own.count > 1 && spoils(0, row, own)
        else { return }
        throw Failure(
            "line \(row.line) looks like a row of totals or a footer: it begins with \(Cell(text: label, line: row.line).quoted)",
            advice: "--skip-last-rows 1 passes over it, and --skip-last-rows 0 loads it.")
    }

    private func refuseStrays() throws(Failure) {
        for index in names.indices where fixed[index] == nil {
            guard let cell = guesses[index].stray, !isAccepted(cell) else { continue }
            let values: String =
                guesses[index].hasNumbers
                ? "numbers" : guesses[index].hasDates ? "dates" : "booleans"
            let remedy: String =
                StrayCells.isNegative(cell.text)
                ? "Write a negative number with a minus sign before it."
                : FileText.isComment(cell.text.utf8) && cell.text.contains(" ")
                    ? "If the line is a comment, remove it."
                    : StrayCells.isTotal(cell.text)
                        ? "If the line is a row of totals, remove it."
                        : "If it stands for no value, use --null \(cell.text.shellWord)."
            throw Failure(
                "line \(cell.line), column \(names[index]): \(cell.quoted) stands among \(values)",
                advice:
                    "\(remedy) With --type \("\(names[index])=string".shellWord) the column is text."
            )
        }
    }

    /// Whether the user has said that the cell's row is data.
    private func isAccepted(_ cell: Cell) -> Bool {
        options.skipFirstRows == 0 && cell.line == lines.first
            || options.skipLastRows == 0 && cell.line == lines.last
    }

    // MARK: The decimal mark

    /// Returns the mark that the file's numbers prove; it throws if a number could be read in two ways.
    private func decimalMark(beside delimiter: UInt8) throws(Failure) -> FileOptions.DecimalMark {
        let columns: [Int] = names.indices.filter {
            guesses[$0].numbers.example != nil
                && (fixed[$0]?.isNumber ?? (guesses[$0].hasNumbers && !guesses[$0].hasWords))
        }
        func having(_ marks: FileOptions.DecimalMark...) -> [Int] {
            columns.filter { guesses[$0].numbers.marks == marks }
        }
        func example(_ index: Int) -> String {
            let cell: Cell = guesses[index].numbers.example ?? Cell(text: "", line: 0)
            return "line \(cell.line), column \(names[index]): \(cell.quoted)"
        }
        func doubt(_ sentence: String) -> Failure {
            Failure(
                sentence, advice: "Name the file's decimal mark with --decimal . or --decimal ,")
        }
        let hasCommas: Bool = delimiter == UInt8(ascii: ",") || delimiter == 0
        let points: [Int] = having(.point)
        // Where commas separate the cells, "1,2" is as likely a list as a number.
        let commas: [Int] = having(.comma).filter {
            !hasCommas || fixed[$0] != nil || guesses[$0].numbers.isCertain
        }
        if let point = points.first, let comma = commas.first {
            throw doubt(
                "\(example(point)) has a decimal point, but \(example(comma)) has a decimal comma")
        }
        guard commas.isEmpty else { return .comma }
        if points.isEmpty, let list = having(.comma).first {
            throw doubt("\(example(list)) can be a text, or a number with a decimal comma")
        }
        // Semicolons suggest decimal commas, beside which 1.5 may be a version.
        let isProven: Bool = points.contains {
            delimiter != UInt8(ascii: ";") || guesses[$0].numbers.isCertain
        }
        if !isProven,
            let index = having(.point, .comma).first(where: {
                !hasCommas || guesses[$0].numbers.example?.hasComma == true
            })
        {
            throw doubt("\(example(index)) can have a decimal mark or a separator of thousands")
        }
        return .point
    }
}
