import Encoding
import Syscalls

/// Rows of comma-separated values (RFC 4180), which end with LF, CRLF or CR.
///
/// The libraries for CSV in Swift need Foundation, and hold a whole file in memory.
package struct CSV {
    var text: FileText
    let delimiter: UInt8
    var keepsBlanks: Bool = false
    /// The first line in which a cell has lost blanks.
    private(set) var firstTrimmedLine: Int?

    private static let quote: UInt8 = UInt8(ascii: "\"")

    /// Returns the next row with its line.
    ///
    /// A cell is null if it is empty, and loses the blanks around it, unless it is quoted.
    mutating func next() throws -> (cells: [JSON], line: Int)? {
        while true {
            if text.position == text.bytes.count, text.isAtEnd { return nil }
            let line: Int = text.line
            if let cells = try takeRow() { return (cells, line) }
            try text.fill()
        }
    }

    /// Nil if the text does not have the whole row yet.
    private mutating func takeRow() throws(Failure) -> [JSON]? {
        let bytes: [UInt8] = text.bytes
        var (index, line): (Int, Int) = (text.position, text.line)
        var cells: [JSON] = []
        cells.reserveCapacity(16)
        func skipBlanks() { while index < bytes.count, bytes[index] == 0x20 { index += 1 } }
        func isEnd(_ byte: UInt8) -> Bool { byte == delimiter || byte == 0x0a || byte == 0x0d }
        while true {
            let front: Int = index
            skipBlanks()
            let isQuoted: Bool = index < bytes.count && bytes[index] == Self.quote
            var content: ArraySlice<UInt8>
            if isQuoted {
                guard let quoted = Self.quoted(in: bytes, at: &index) else {
                    guard text.isAtEnd else { return nil }
                    throw Failure(
                        "line \(line), column \(cells.count + 1): the quotation mark is not closed")
                }
                content = quoted
                line += content.count { $0 == 0x0a }
                skipBlanks()
            } else {
                let start: Int = index
                while index < bytes.count, !isEnd(bytes[index]) { index += 1 }
                content = bytes[(keepsBlanks ? front : start)..<index]
                while !keepsBlanks, content.last == 0x20 { content.removeLast() }
                if firstTrimmedLine == nil, content.count < index - front {
                    firstTrimmedLine = line
                }
            }
            // A CR may be half of a CRLF.
            guard index + 1 < bytes.count || text.isAtEnd else { return nil }
            guard index == bytes.count || isEnd(bytes[index]) else {
                throw Failure(
                    "line \(line), column \(cells.count + 1): the cell goes on behind its closing quotation mark",
                    advice: "Inside a quoted cell, write a quotation mark twice.")
            }
            // Decoding is much faster than validating, and leaves valid text as it is.
            let cell: String = String(decoding: content, as: UTF8.self)
            guard cell.utf8.elementsEqual(content) else { throw FileText.notUTF8(at: line) }
            cells.append(isQuoted || !cell.isEmpty ? .string(cell) : .null)
            guard index < bytes.count, bytes[index] == delimiter else { break }
            index += 1
        }
        text.position = min(
            index + (bytes[index...].starts(with: [0x0d, 0x0a]) ? 2 : 1), bytes.count)
        text.line = line + 1
        return cells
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
        return (try? csv?.next())?.cells.map { $0.string ?? "" } ?? [line]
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
