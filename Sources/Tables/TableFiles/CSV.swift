import Encoding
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
    static let unclosedAdvice: String =
        "Close each quotation mark. If the marks in a file of CSV are ordinary characters, use --no-quotes."

    /// The lines that a stray quotation mark may have joined, by the rows so far.
    ///
    /// Many writers of tabs know no quoting, and a real cell hardly has as many tabs as a row, so other rows prove nothing there.
    var doubtfulLines: ClosedRange<Int>? { needsQuotes && delimiter != 0x09 ? nil : joinedLines }

    /// Returns the next row.
    ///
    /// A cell is null if it is empty, and loses the blanks around it, unless it is quoted.
    mutating func next() throws -> FileRow? {
        while true {
            if text.position == text.bytes.count, text.isAtEnd { return nil }
            if let row = try takeRow() { return row }
            try text.fill()
        }
    }

    /// Nil if the text does not have the whole row yet.
    private mutating func takeRow() throws(Failure) -> FileRow? {
        let bytes: [UInt8] = text.bytes
        var (index, line): (Int, Int) = (text.position, text.line)
        var row: FileRow = FileRow(values: [], line: line)
        var hasEscapes: Bool = false
        row.values.reserveCapacity(16)
        func skipBlanks() { while index < bytes.count, bytes[index] == 0x20 { index += 1 } }
        func isEnd(_ byte: UInt8) -> Bool { byte == delimiter || byte == 0x0a || byte == 0x0d }
        while true {
            let front: Int = index
            skipBlanks()
            let isQuoted: Bool = hasQuotes && index < bytes.count && bytes[index] == Self.quote
            var content: ArraySlice<UInt8>
            if isQuoted {
                guard let quoted = Self.quoted(in: bytes, at: &index) else {
                    guard text.isAtEnd else { return nil }
                    throw Failure(
                        "line \(line), column \(row.values.count + 1): the quotation mark is not closed",
                        advice: Self.unclosedAdvice)
                }
                content = quoted
                let feeds: Int = content.count { $0 == 0x0a }
                if feeds == 0, !needsQuotes, content.contains(delimiter) { hasEscapes = true }
                if !needsQuotes, content.contains(Self.quote) { hasEscapes = true }
                line += feeds
                skipBlanks()
            } else {
                let start: Int = index
                while index < bytes.count, !isEnd(bytes[index]) { index += 1 }
                content = bytes[(keepsBlanks ? front : start)..<index]
                while !keepsBlanks, content.last == 0x20 { content.removeLast() }
                if content.count < index - front { row.isTrimmed = true }
            }
            // A CR may be half of a CRLF.
            guard index + 1 < bytes.count || text.isAtEnd else { return nil }
            guard index == bytes.count || isEnd(bytes[index]) else {
                throw Failure(
                    "line \(line), column \(row.values.count + 1): the cell goes on behind its closing quotation mark",
                    advice:
                        "Inside a quoted cell, write a quotation mark twice. If the marks are ordinary characters, use --no-quotes."
                )
            }
            // Decoding is much faster than validating, and leaves valid text as it is.
            let cell: String = String(decoding: content, as: UTF8.self)
            guard cell.utf8Span.isKnownASCII || cell.utf8.elementsEqual(content) else {
                throw FileText.notUTF8(at: line)
            }
            row.values.append(isQuoted || !content.isEmpty ? .string(cell) : .null)
            guard index < bytes.count, bytes[index] == delimiter else { break }
            index += 1
        }
        if hasEscapes { needsQuotes = true }
        if line > row.line { weigh(bytes[text.position..<index], of: row, upTo: line) }
        text.position = min(
            index + (bytes[index...].starts(with: [0x0d, 0x0a]) ? 2 : 1), bytes.count)
        text.line = line + 1
        return row
    }

    /// Notes whether a row of several lines would also be several rows.
    private mutating func weigh(_ bytes: ArraySlice<UInt8>, of row: FileRow, upTo line: Int) {
        let fullCount: Int = bytes.split(separator: 0x0a).count { [delimiter] in
            $0.count { $0 == delimiter } == row.values.count - 1
        }
        if fullCount < 2 {
            needsQuotes = true
        } else {
            joinedLines = joinedLines ?? row.line...line
        }
    }

    /// Takes a cell in quotation marks, inside which two of them stand for one; nil if it is not closed.
    private static func quoted(in bytes: [UInt8], at index: inout Int) -> ArraySlice<UInt8>? {
        var content: ArraySlice<UInt8> = []
        while let end = bytes[(index + 1)...].firstIndex(of: quote) {
            let isDoubled: Bool = end + 1 < bytes.count && bytes[end + 1] == quote
            content += bytes[(index + 1)..<(isDoubled ? end + 1 : end)]
            index = end + 1
            if !isDoubled { return content }
        }
        return nil
    }

    /// The cells of one line; a line that is malformed is one cell.
    package static func fields(of line: String, separator: Character) -> [String] {
        var rest: [UInt8]? = Array(line.utf8)
        var csv: CSV? = (try? FileText { rest.take() }).map {
            CSV(text: $0, delimiter: separator.asciiValue ?? 0)
        }
        return (try? csv?.next())?.values.map { $0.string ?? "" } ?? [line]
    }

    /// The cells as a line; nil is an empty cell, and a text is quoted if it would be read otherwise without that.
    package static func line(_ cells: [String?]) -> String {
        cells.map { cell in
            guard let cell else { return "" }
            guard
                cell.isEmpty || cell.utf8.first == 0x20 || cell.utf8.last == 0x20
                    || cell.utf8.contains(where: "\",;\t|\n\r".utf8.contains)
            else { return cell }
            let doubled: [UInt8] = cell.utf8.flatMap { $0 == quote ? [quote, quote] : [$0] }
            return "\"\(String(decoding: doubled, as: UTF8.self))\""
        }.joined(separator: ",")
    }

    /// Puts an apostrophe before a text that a spreadsheet would run as a formula.
    package static func harmless(_ text: String) -> String {
        isLikeFormula(text) ? "'" + text : text
    }

    /// Undoes ``harmless(_:)``.
    static func original(of text: String) -> String {
        text.utf8.first == UInt8(ascii: "'") && isLikeFormula(text)
            ? String(text.unicodeScalars.dropFirst()) : text
    }

    private static func isLikeFormula(_ text: String) -> Bool {
        text.utf8.first { $0 != UInt8(ascii: "'") }.map("=+-@\t\r".utf8.contains) ?? false
    }
}
