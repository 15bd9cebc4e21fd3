import Encoding

/// A mistake in a filter or in a list of fields.
package struct FilterError: Error, Equatable, CustomStringConvertible {
    package let reason: String
    /// Counts code points from 1.
    package let position: Int

    package var description: String { "at position \(position): \(reason)" }
}

/// The tokenizer of the filter language; it skips the white space after each token.
package struct FilterReader {
    private let bytes: [UInt8]
    package private(set) var position: Int = 0
    /// The position after the last token, before its white space.
    private var end: Int = 0
    private var patternCount: Int = 0
    private var listedCount: Int = 0

    /// The limit on nested conditions and on the levels of a path, which bounds the recursion.
    package static let maxDepth: Int = 32
    /// The limit on the fields of a filter or a list, which bounds the work for each record.
    package static let maxFields: Int = 64
    /// The limit on the text of a filter, which bounds the work of parsing it.
    package static let maxTextBytes: Int = 1 << 20
    /// The limit on a name, a constant, a pattern, a search and a list of fields, which bounds the work for each record.
    static let maxTokenBytes: Int = 4096
    /// The limit on the constants in all lists of a filter, which bounds their memory.
    private static let maxListed: Int = 50_000
    /// The limit on patterns in one filter, which bounds the memory of their compiled programs.
    private static let maxPatterns: Int = 16

    package init(_ text: String, maxBytes: Int = maxTextBytes) throws(FilterError) {
        bytes = Array(text.utf8)
        guard bytes.count <= maxBytes else {
            throw error("the limit is \(maxBytes) bytes", at: maxBytes)
        }
        advance(to: 0)
    }

    package var isAtEnd: Bool { position == bytes.count }

    /// The letters and digits that come next.
    var nextWord: String {
        String(decoding: bytes[position...].prefix(while: Self.isInWord), as: UTF8.self)
    }

    /// The text of the tokens read since `start`.
    package func text(from start: Int) -> String {
        String(decoding: bytes[start..<end], as: UTF8.self)
    }

    /// A mistake at a byte of the text, by default the next one.
    package func error(_ reason: String, at place: Int? = nil) -> FilterError {
        let before = bytes.prefix(place ?? position).count { $0 & 0xc0 != 0x80 }
        return FilterError(reason: reason, position: before + 1)
    }

    /// The mistake that something else must come next.
    package func expected(_ what: String) -> FilterError { error("expected \(what)") }

    /// Consumes the token if it comes next; a word must match as a whole, in upper or lower case.
    package mutating func take(_ token: String) -> Bool {
        var next: Int = position
        for byte in token.utf8 {
            guard next < bytes.count, bytes[next].lowercased == byte else { return false }
            next += 1
        }
        guard next == bytes.count || !Self.isInWord(bytes[next]) || !Self.isInWord(bytes[next - 1])
        else { return false }
        advance(to: next)
        return true
    }

    /// Consumes a token that must come next.
    package mutating func require(_ token: String) throws(FilterError) {
        guard take(token) else { throw expected(token) }
    }

    /// Reads a word, or a name in double quotes or backticks.
    package mutating func name() throws(FilterError) -> [UInt8] {
        if let name = try quoted(by: "\"`") { return name }
        let word = Array(nextWord.utf8)
        guard !word.isEmpty else { throw expected("a field") }
        guard word.count <= Self.maxTokenBytes else { throw longToken }
        advance(to: position + word.count)
        return word
    }

    /// Reads a text in one of the quotation `marks`, where a doubled mark stands for itself; nil if none comes next.
    package mutating func quoted(by marks: String = "'\"") throws(FilterError) -> [UInt8]? {
        guard !isAtEnd, marks.utf8.contains(bytes[position]) else { return nil }
        let mark = bytes[position]
        var text: [UInt8] = []
        var start: Int = position + 1
        while let close = bytes[start...].firstIndex(of: mark) {
            let isDoubled: Bool = close + 1 < bytes.count && bytes[close + 1] == mark
            text += bytes[start..<(isDoubled ? close + 1 : close)]
            guard text.count <= Self.maxTokenBytes else { throw longToken }
            guard isDoubled else {
                advance(to: close + 1)
                return text
            }
            start = close + 2
        }
        throw error("this quote is not closed")
    }

    private var longToken: FilterError {
        error("a name or a text has at most \(Self.maxTokenBytes) bytes")
    }

    /// Counts the constant of a list that comes next.
    mutating func countListed() throws(FilterError) {
        listedCount += 1
        guard listedCount <= Self.maxListed else {
            throw error("the lists of a filter have at most \(Self.maxListed) constants")
        }
    }

    /// Reads a text in quotes, and compiles it.
    package mutating func pattern(
        inSingleQuotes: Bool = false, _ compile: ([UInt8]) -> TextPattern?
    ) throws(FilterError) -> TextPattern {
        let start = position
        patternCount += 1
        guard patternCount <= Self.maxPatterns else {
            throw error("a filter has at most \(Self.maxPatterns) patterns")
        }
        guard let text = try inSingleQuotes ? quoted(by: "'") : quoted() else {
            throw expected(inSingleQuotes ? "a text in single quotes" : "a text in quotes")
        }
        guard let pattern = compile(text) else {
            throw error("this is no expression of RE2, or it is too large", at: start)
        }
        return pattern
    }

    /// Reads a number, as its text; nil if none comes next.
    package mutating func numberText() -> [UInt8]? {
        var next: Int = position
        // Of the four characters from `+` to `.`, only the comma is in no number.
        while next < bytes.count,
            Self.isInWord(bytes[next]) || bytes[next] &- 0x2b < 4 && bytes[next] != 0x2c
        {
            next += 1
        }
        let text: [UInt8] = Array(bytes[position..<next])
        guard text.count <= Self.maxTokenBytes, DecimalNumber(unsafe text.span.bytes) != nil else {
            return nil
        }
        advance(to: next)
        return text
    }

    mutating func number() -> Literal? { numberText().flatMap(Literal.init(number:)) }

    private mutating func advance(to place: Int) {
        end = place
        position = place
        while !isAtEnd, bytes[position] <= 0x20 { position += 1 }
    }

    private static func isInWord(_ byte: UInt8) -> Bool {
        byte >= 0x80 || byte &- 0x30 < 10 || byte.lowercased &- 0x61 < 26 || byte == 0x5f
    }
}

extension UInt8 {
    /// The small letter for a capital of ASCII.
    var lowercased: UInt8 { self &- 0x41 < 26 ? self | 0x20 : self }
}
