import Encoding

/// The properties of a valid JSON text, found in one pass.
package struct JSONText {
    /// Whether it is an object or an array.
    package let isContainer: Bool
    package let isNull: Bool
    /// Whether it has neither blanks nor needless escapes, so that reading and writing it gives the same bytes.
    package let isCompact: Bool

    /// Nil unless the bytes are one value, in UTF-8.
    package init?(_ bytes: RawSpan) {
        var scanner = JSONScanner(bytes)
        isContainer = scanner.peek() == "{" || scanner.peek() == "["
        isNull = scanner.peek() == "n"
        scanner.value()
        guard scanner.finish() else { return nil }
        isCompact = !scanner.isLoose
    }

    /// The ranges of at most `limit` consecutive JSON values; after a syntax error, the last one extends to the end.
    package static func values(in bytes: RawSpan, limit: Int) -> [Range<Int>] {
        var scanner = JSONScanner(bytes)
        var places: [Range<Int>] = []
        while places.count < limit, !scanner.isAtEnd() {
            places.append(scanner.value())
        }
        return places
    }

    /// Calls `body` with the pieces of valid JSON between its white space; together they are the compact form.
    package static func forEachPiece(of json: RawSpan, _ body: (RawSpan) -> Void) {
        var start = json.endOfByteOrderMark
        var index = start
        var isInString = false
        while index < json.byteCount {
            if isInString { index = json.endOfPlainText(from: index) }
            if json.has("\"", at: index) {
                isInString.toggle()
            } else if isInString {
                if json.has("\\", at: index) { index += 1 }
            } else if json[at: index] <= 0x20 {
                body(json.extracting(start..<index))
                start = index + 1
            }
            index += 1
        }
        body(json.extracting(droppingFirst: start))
    }
}

extension RawSpan {
    /// Whether it contains a zero byte, which is common in binary numbers but not in text.
    package var looksBinary: Bool { contains("\0") }

    /// The longest prefix of at most `limit` bytes that does not split a UTF-8 character.
    @_lifetime(copy self)
    package func characters(upTo limit: Int) -> RawSpan {
        var end = min(limit, byteCount)
        while end > max(0, limit - 3), self[at: end] & 0xc0 == 0x80 { end -= 1 }
        return extracting(first: end)
    }

    /// An upper bound on the size of the text as a JSON string with its control characters escaped.
    package var quotedCount: Int {
        var count = byteCount + 2
        for index in 0..<byteCount {
            switch self[at: index] {
            case 0x09, 0x0a, 0x0d, 0x22, 0x5c: count &+= 1
            case ..<0x20, 0x7f, 0xc2, 0xe2: count &+= 5
            default: break
            }
        }
        return count
    }
}
