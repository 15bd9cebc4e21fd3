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

    /// The limit on nested conditions and on the levels of a path, which bounds the recursion.
    package static let maxDepth: Int = 32
    /// The limit on the fields of a filter or a list, which bounds the work for each record.
    package static let maxFields: Int = 64
    /// The limit on the text of a filter, which bounds the work of parsing it.
    private static let maxTextBytes: Int = 4096
    /// The limit on patterns in one filter, which bounds the memory of their compiled programs.
    private static let maxPatterns: Int = 16

    package init(_ text: String) throws(FilterError) {
        bytes = Array(text.utf8)
        guard bytes.count <= Self.maxTextBytes else {
            throw error("the limit is \(Self.maxTextBytes) bytes", at: Self.maxTextBytes)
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
        let isWord = token.utf8.allSatisfy(Self.isInWord)
        let rest = bytes[position...]
        let next = isWord ? rest.prefix(while: Self.isInWord) : rest.prefix(token.utf8.count)
        guard next.map(\.lowercased).elementsEqual(token.utf8) else { return false }
        advance(to: next.endIndex)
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
        advance(to: position + word.count)
        return word
    }

    /// Reads a text in one of the quotation `marks`, where a doubled mark stands for itself; nil if none comes next.
    package mutating func quoted(by marks: String = "'\"") throws(FilterError) -> [UInt8]? {
        guard !isAtEnd, marks.utf8.contains(bytes[position]) else { return nil }
        let mark = bytes[position]
        var text: [UInt8] = []
        var rest = bytes[(position + 1)...]
        while let byte = rest.popFirst() {
            if byte == mark, rest.first != mark {
                advance(to: rest.startIndex)
                return text
            }
            if byte == mark { rest.removeFirst() }
            text.append(byte)
        }
        throw error("this quote is not closed")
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
    package mutating func numberText() -> [UInt8]? { number()?.bytes }

    mutating func number() -> Literal? {
        let text = bytes[position...].prefix { Self.isInWord($0) || "+-.".utf8.contains($0) }
        let number = Literal(number: Array(text))
        if number != nil { advance(to: text.endIndex) }
        return number
    }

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
