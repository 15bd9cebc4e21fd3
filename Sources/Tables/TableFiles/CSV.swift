import Encoding
package import SchemaCore
import Syscalls

/// Rows of comma-separated values (RFC 4180), which end with LF, CRLF or CR.
///
/// The libraries for CSV in Swift need Foundation, and hold a whole file in memory.
package struct CSV {
    var text: FileText
    let delimiter: UInt8
    var keepsBlanks: Bool = false
    var hasQuotes: Bool = true
    /// The first lines that a quoted cell joins to one row, although they look like rows of their own.
    private(set) var joinedLines: ClosedRange<Int>?
    /// Whether a row could not be read without its quotation marks, so that the file's writer knows them.
    private(set) var needsQuotes: Bool = false

    private static let quote: UInt8 = UInt8(ascii: "\"")
    /// A spreadsheet can end each row with so many empty cells; each takes far more memory than its delimiter.
    private static let maxCells: Int = 1 << 14
    static let unclosedAdvice: String =
        "Close each quotation mark. If the marks in a file of CSV are ordinary characters, use --no-quotes."

    /// The lines that a stray quotation mark may have joined, by the rows so far.
    ///
    /// Many writers of tabs know no quoting, and a real cell hardly has as many tabs as a row, so other rows prove nothing there.
    var doubtfulLines: ClosedRange<Int>? { needsQuotes && delimiter != 0x09 ? nil : joinedLines }

    /// Reads the next row; false at the end.
    ///
    /// A cell is null if it is empty, and loses the blanks around it, unless it is quoted.
    mutating func read(into row: inout FileRow) throws -> Bool {
        while true {
            if text.position == text.bytes.count, text.isAtEnd { return false }
            if try take(into: &row) { return true }
            try text.fill()
        }
    }

    /// Returns the next row.
    mutating func next() throws -> FileRow? {
        var row: FileRow = FileRow()
        return try read(into: &row) ? row : nil
    }

    /// False if the text does not have the whole row yet.
    private mutating func take(into row: inout FileRow) throws(Failure) -> Bool {
        let all: [UInt8] = text.bytes
        let bytes: RawSpan = unsafe all.span.bytes.extracting(droppingFirst: text.position)
        var (index, line): (Int, Int) = (0, text.line)
        var (hasDelimiters, hasPairs): (Bool, Bool) = (false, false)
        row.cells.removeAll(keepingCapacity: true)
        (row.line, row.isTrimmed) = (line, false)
        while true {
            let front: Int = index
            while bytes.has(" ", at: index) { index &+= 1 }
            if hasQuotes, bytes.has("\"", at: index) {
                let start: Int = index + 1
                index = bytes.index(of: "\"", from: start)
                while bytes.has("\"", at: index + 1) {
                    hasPairs = true
                    index = bytes.index(of: "\"", from: index + 2)
                }
                guard index < bytes.byteCount else {
                    guard text.isAtEnd else { return false }
                    throw Failure(
                        "line \(line), column \(row.cells.count + 1): the quotation mark is not closed",
                        advice: Self.unclosedAdvice)
                }
                row.cells.append(start..<index)
                if endOfCell(in: bytes, from: start) < index {
                    let content: RawSpan = bytes.extracting(start..<index)
                    let before: Int = line
                    for place in 0..<content.byteCount where content.has("\n", at: place) {
                        line += 1
                    }
                    if line == before, content.contains(Unicode.Scalar(delimiter)) {
                        hasDelimiters = true
                    }
                }
                repeat { index += 1 } while bytes.has(" ", at: index)
            } else {
                let start: Int = keepsBlanks ? front : index
                index = endOfCell(in: bytes, from: index)
                var end: Int = index
                while !keepsBlanks, end > start, bytes.has(" ", at: end &- 1) { end &-= 1 }
                if end &- start < index &- front { row.isTrimmed = true }
                row.cells.append(start < end ? start..<end : nil)
            }
            // A CR may be half of a CRLF.
            guard index &+ 1 < bytes.byteCount || text.isAtEnd else { return false }
            guard index < bytes.byteCount, bytes[at: index] == delimiter else { break }
            guard row.cells.count < Self.maxCells else { throw FileText.tooWide(at: row.line) }
            index &+= 1
        }
        guard index == bytes.byteCount || bytes.has("\n", at: index) || bytes.has("\r", at: index)
        else {
            throw Failure(
                "line \(line), column \(row.cells.count): the cell goes on behind its closing quotation mark",
                advice:
                    "Inside a quoted cell, write a quotation mark twice. If the marks are ordinary characters, use --no-quotes."
            )
        }
        let own: RawSpan = bytes.extracting(first: index)
        row.text.removeAll(keepingCapacity: true)
        unsafe own.withUnsafeBytes { unsafe row.text.append(contentsOf: $0) }
        guard own.isUTF8 else {
            let goodLines: Int = row.text.split(separator: 0x0a, omittingEmptySubsequences: false)
                .prefix { String(validating: $0, as: UTF8.self) != nil }.count
            throw FileText.notUTF8(at: row.line + goodLines)
        }
        if hasDelimiters || hasPairs { needsQuotes = true }
        if line > row.line { weigh(row, upTo: line) }
        if hasPairs { Self.joinPairs(in: &row) }
        let isCRLF: Bool = bytes.has("\r", at: index) && bytes.has("\n", at: index + 1)
        text.position += min(index + (isCRLF ? 2 : 1), bytes.byteCount)
        text.line = line + 1
        return true
    }

    /// Returns the index of the next delimiter, LF or CR, or else the end.
    ///
    /// It tests eight bytes at a time.
    @inline(always) private func endOfCell(in bytes: RawSpan, from start: Int) -> Int {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var index: Int = start
        while index < bytes.byteCount {
            let word: UInt64 = bytes.word(at: index)
            @inline(always) func marks(of byte: UInt8) -> UInt64 {
                let rest: UInt64 = word ^ (ones &* UInt64(byte))
                return (rest &- ones) & ~rest & (ones &* 0x80)
            }
            let found: UInt64 = marks(of: delimiter) | marks(of: 0x0a) | marks(of: 0x0d)
            if found != 0 { return index &+ found.trailingZeroBitCount / 8 }
            index &+= 8
        }
        return bytes.byteCount
    }

    /// Notes whether a row of several lines would also be several rows.
    private mutating func weigh(_ row: FileRow, upTo line: Int) {
        let fullCount: Int = row.text.split(separator: 0x0a).count { [delimiter] in
            $0.count { $0 == delimiter } == row.cells.count - 1
        }
        if fullCount < 2 {
            needsQuotes = true
        } else {
            joinedLines = joinedLines ?? row.line...line
        }
    }

    /// Inside a quoted cell, two quotation marks stand for one.
    private static func joinPairs(in row: inout FileRow) {
        for position in row.cells.indices {
            guard let cell = row.cells[position], cell.lowerBound > 0,
                row.text[cell.lowerBound - 1] == quote
            else { continue }
            var (index, end): (Int, Int) = (cell.lowerBound, cell.lowerBound)
            while index < cell.upperBound {
                row.text[end] = row.text[index]
                index += row.text[end] == quote ? 2 : 1
                end += 1
            }
            row.cells[position] = cell.lowerBound..<end
        }
    }

    /// The cells of one line; a line that is malformed is one cell.
    package static func fields(of line: String, separator: Character) -> [String] {
        var rest: [UInt8]? = Array(line.utf8)
        var csv: CSV? = (try? FileText { rest.take() }).map {
            CSV(text: $0, delimiter: separator.asciiValue ?? 0)
        }
        return (try? csv?.next())?.strings.map { $0 ?? "" } ?? [line]
    }

    /// The cells as a line.
    package static func line(_ cells: [String]) -> String {
        var line: JSONWriter = JSONWriter()
        for (index, cell) in cells.enumerated() {
            if index > 0 { line.write(",") }
            cell.withBytes { write(cell: $0, to: &line) }
        }
        return line.text
    }

    /// Appends a cell, in quotation marks if it would be read otherwise without them.
    ///
    /// With `isGuarded`, an apostrophe comes before its text.
    package static func write(cell: RawSpan, isGuarded: Bool = false, to line: inout JSONWriter) {
        // One bit for each of the tab, LF, CR, the quotation mark, the comma and the semicolon.
        let special: UInt64 = 1 << 0x09 | 1 << 0x0a | 1 << 0x0d | 1 << 0x22 | 1 << 0x2c | 1 << 0x3b
        var isQuoted: Bool =
            cell.byteCount == 0 || cell.has(" ", at: 0) || cell.has(" ", at: cell.byteCount - 1)
        for index in 0..<cell.byteCount
        where special >> UInt64(cell[at: index]) & 1 != 0 || cell.has("|", at: index) {
            isQuoted = true
        }
        if isQuoted { line.write("\"") }
        if isGuarded { line.write("'") }
        var start: Int = 0
        while isQuoted, case let end = cell.index(of: "\"", from: start), end < cell.byteCount {
            line.write(verbatim: cell.extracting(start...end))
            line.write("\"")
            start = end + 1
        }
        line.write(verbatim: cell.extracting(droppingFirst: start))
        if isQuoted { line.write("\"") }
    }

    /// Whether a spreadsheet would run a text as a formula, or would once it has lost the apostrophes in front.
    package static func isLikeFormula(_ text: RawSpan) -> Bool {
        var index: Int = 0
        while text.has("'", at: index) { index += 1 }
        switch Unicode.Scalar(text[at: index]) {
        case "=", "+", "-", "@", "\t", "\r": return true
        default: return false
        }
    }

    /// Returns a cell without the apostrophe that guards it.
    @_lifetime(copy text) @inline(always) static func original(of text: RawSpan) -> RawSpan {
        text.extracting(droppingFirst: text.has("'", at: 0) && isLikeFormula(text) ? 1 : 0)
    }
}
