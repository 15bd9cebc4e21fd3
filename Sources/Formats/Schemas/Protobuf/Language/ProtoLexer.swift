import SchemaCore

/// Cuts the text of a .proto file into tokens, and drops its comments.
struct ProtoLexer {
    struct Token {
        enum Kind { case word, number, string, symbol, end }

        var kind: Kind = .end
        /// Empty for a string.
        var text: String = ""
        /// What a string stands for.
        var bytes: [UInt8] = []
        var location: SchemaError.TextPosition = .init(line: 1, column: 1)
    }

    private let bytes: [UInt8]
    private(set) var position: Int
    private var line: Int = 1
    private var column: Int = 1

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        position = bytes.starts(with: [0xef, 0xbb, 0xbf]) ? 3 : 0
    }

    mutating func next() throws(SchemaError) -> Token {
        try skipBlanks()
        var token = Token(location: location)
        guard position < bytes.count else { return token }
        let start = position
        let first = byte()
        if first == UInt8(ascii: "\"") || first == UInt8(ascii: "'") {
            token.kind = .string
            token.bytes = try string()
            return token
        }
        if first.isDigit || first == UInt8(ascii: ".") && byte(1).isDigit {
            token.kind = .number
            skipNumber()
        } else if first.isInWord {
            token.kind = .word
            while byte().isInWord { advance() }
        } else {
            guard first > 0x20, first < 0x7f else {
                throw SchemaError(
                    "this character may be only in a string or a comment", at: location)
            }
            token.kind = .symbol
            advance()
        }
        token.text = String(utf8: bytes[start..<position])
        if token.kind == .number, FieldType.double.bits(ofLiteral: token.text) == nil {
            throw SchemaError("\(token.text.prefix(40)) is not a number", at: token.location)
        }
        return token
    }

    private var location: SchemaError.TextPosition { .init(line: line, column: column) }

    /// Returns a byte ahead of the position, or 0 past the end.
    private func byte(_ ahead: Int = 0) -> UInt8 {
        position + ahead < bytes.count ? bytes[position + ahead] : 0
    }

    private func isAt(_ first: Unicode.Scalar, _ second: Unicode.Scalar) -> Bool {
        byte() == UInt8(ascii: first) && byte(1) == UInt8(ascii: second)
    }

    private mutating func advance(_ count: Int = 1) {
        for _ in 0..<count {
            if byte() == UInt8(ascii: "\n") {
                line = line + 1
                column = 1
            } else if byte() & 0xc0 != 0x80 {
                column += 1
            }
            position += 1
        }
    }

    private mutating func skipBlanks() throws(SchemaError) {
        while true {
            if byte() == 0x20 || byte() >= 9 && byte() <= 13 {
                advance()
            } else if isAt("/", "/") {
                while position < bytes.count, byte() != UInt8(ascii: "\n") { advance() }
            } else if isAt("/", "*") {
                let start = location
                advance(2)
                while position < bytes.count, !isAt("*", "/") { advance() }
                guard position < bytes.count else {
                    throw SchemaError("the comment has no end", at: start)
                }
                advance(2)
            } else {
                return
            }
        }
    }

    private mutating func skipNumber() {
        let isHexadecimal = isAt("0", "x") || isAt("0", "X")
        while byte().isInWord || byte() == UInt8(ascii: ".") {
            let isExponent = !isHexadecimal && byte() | 0x20 == UInt8(ascii: "e")
            advance()
            if isExponent, byte() == UInt8(ascii: "+") || byte() == UInt8(ascii: "-") { advance() }
        }
    }

    private mutating func string() throws(SchemaError) -> [UInt8] {
        let quote = byte()
        let start = location
        var value: [UInt8] = []
        advance()
        while byte() != quote {
            guard byte() != 0, byte() != UInt8(ascii: "\n") else {
                throw SchemaError("the string has no end", at: start)
            }
            if byte() == UInt8(ascii: "\\") {
                let backslash = location
                advance()
                guard let escaped = escape() else {
                    throw SchemaError("this is not an escape sequence", at: backslash)
                }
                value += escaped
            } else {
                value.append(byte())
                advance()
            }
        }
        advance()
        return value
    }

    /// What follows a backslash.
    private mutating func escape() -> [UInt8]? {
        let letter = byte()
        if letter.isDigit { return digits(1...3, radix: 8).map { [UInt8(truncatingIfNeeded: $0)] } }
        advance()
        if letter | 0x20 == UInt8(ascii: "x") {
            return digits(1...2, radix: 16).map { [UInt8($0)] }
        }
        if letter | 0x20 == UInt8(ascii: "u") {
            guard var code = digits(letter.isCapital ? 8...8 : 4...4, radix: 16) else { return nil }
            if code >> 10 == 0x36, isAt("\\", "u") {
                advance(2)
                guard let low = digits(4...4, radix: 16), low >> 10 == 0x37 else { return nil }
                code = 0x10000 + (code & 0x3ff) << 10 + low & 0x3ff
            }
            return Unicode.Scalar(code).map { Array(String($0).utf8) }
        }
        if let index = Array("abtnvfr".utf8).firstIndex(of: letter) { return [UInt8(7 + index)] }
        return "\\'\"?".utf8.contains(letter) ? [letter] : nil
    }

    private mutating func digits(_ counts: ClosedRange<Int>, radix: Int) -> UInt32? {
        var value = UInt32(0)
        var count = 0
        while count < counts.upperBound,
            let digit = Character(Unicode.Scalar(byte())).hexDigitValue, digit < radix
        {
            value = value * UInt32(radix) + UInt32(digit)
            count = count + 1
            advance()
        }
        return counts.contains(count) ? value : nil
    }
}
