import Encoding
import Syscalls
import TableWriting

/// The objects of a JSON array, or those that follow each other in a file, as in JSON Lines.
struct JSONRows {
    /// The members of the objects so far, in the order in which they first came.
    private(set) var names: [String] = []
    private var positions: [String: Int] = [:]
    private var text: FileText
    /// Whether an array is open, and whether its last item has had no comma yet.
    private var array: (isOpen: Bool, needsComma: Bool) = (false, false)

    /// Nil if the text does not begin like JSON.
    init?(_ text: FileText) {
        var rest: ArraySlice<UInt8> = text.bytes[text.position...]
        while FileText.isComment(rest) { rest = rest.drop { $0 != 0x0a }.drop { $0 <= 0x20 } }
        let front: [UInt8] = Array(rest.lazy.filter { $0 > 0x20 }.prefix(2))
        guard front.count == 2,
            front[0] == UInt8(ascii: "{")
                || front[0] == UInt8(ascii: "[") && "{[]\"-0123456789".utf8.contains(front[1])
        else { return nil }
        self.text = text
    }

    /// The next byte that is no white space.
    private mutating func peek() throws -> UInt8? {
        while true {
            while text.position < text.bytes.count, text.bytes[text.position] <= 0x20 {
                if text.bytes[text.position] == 0x0a { text.line += 1 }
                text.position += 1
            }
            if text.position < text.bytes.count { return text.bytes[text.position] }
            guard !text.isAtEnd else { return nil }
            try text.fill()
        }
    }

    mutating func next() throws -> FileRow? {
        while let byte = try peek() {
            switch Unicode.Scalar(byte) {
            case "{" where !array.needsComma:
                array.needsComma = array.isOpen
                return try row()
            case "[" where !array.isOpen: array.isOpen = true
            case "]" where array.isOpen: array = (false, false)
            case "," where array.needsComma: array.needsComma = false
            case _ where FileText.isComment(text.bytes[text.position...]):
                throw Failure(
                    "line \(text.line) is a comment, which JSON does not have", advice: "Remove it."
                )
            default:
                throw Failure(
                    "line \(text.line): \(array.needsComma ? "a comma is missing" : "this is not the beginning of a JSON object")",
                    advice: "Each row must be an object, in an array or on a line of its own.")
            }
            text.position += 1
        }
        guard !array.isOpen else {
            throw Failure("line \(text.line): the file ends inside its array")
        }
        return nil
    }

    /// The bytes of the next value, or all that could belong to it if it is malformed.
    private mutating func valueBytes() throws -> [UInt8] {
        while true {
            let bytes: [UInt8] = text.bytes
            var scanner: JSONScanner = JSONScanner(unsafe bytes.span.bytes, maxDepth: JSON.maxDepth)
            scanner.position = text.position
            let range: Range<Int> = scanner.value()
            guard let failure = scanner.failure else { return Array(bytes[range]) }
            guard failure.flaw != .tooDeep else {
                throw Failure(
                    "line \(text.line): objects and arrays can be nested \(JSON.maxDepth) deep")
            }
            // A value that is cut off fails within its last escape or word.
            guard !text.isAtEnd, failure.position + 16 >= bytes.count else {
                return Array(bytes[text.position...])
            }
            try text.fill()
        }
    }

    private mutating func row() throws -> FileRow {
        let bytes: [UInt8] = try valueBytes()
        let object: JSON
        do { object = try JSON.read(bytes, numbers: .exact) } catch {
            let lines: [ArraySlice<UInt8>] = bytes.split(
                separator: 0x0a, maxSplits: error.line, omittingEmptySubsequences: false)
            let line: Int = text.line + error.line - 1
            guard String(validating: lines[error.line - 1], as: UTF8.self) != nil else {
                throw FileText.notUTF8(at: line)
            }
            throw Failure(
                "line \(line): the row is not valid JSON, at its character \(error.column) in that line",
                advice: String(decoding: lines[error.line - 1], as: UTF8.self).split {
                    ":,[]} \r".contains($0)
                }.contains("NaN") ? #"JSON has no NaN. Write null or "NaN"."# : nil)
        }
        var row: FileRow = FileRow(line: text.line, values: names.map { _ in .null })
        for (name, value) in object.members ?? [] {
            if value.isNull { row.givenNulls.append(positions[name] ?? names.count) }
            if let position = positions[name] {
                row.values[position] = value
                continue
            }
            guard names.count < DeclaredColumn.maxLeaves else {
                throw FileText.tooWide(at: text.line)
            }
            try FileText.checkLength(ofName: name, at: text.line)
            positions[name] = names.count
            names.append(name)
            row.values.append(value)
        }
        text.position += bytes.count
        text.line += bytes.count { $0 == 0x0a }
        return row
    }
}
