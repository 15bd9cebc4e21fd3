/// Reads a login configuration word by word, as Java's `StreamTokenizer` does for Kafka.
struct JaasReader {
    enum Token: Equatable {
        /// A word, or a text in quotes.
        case word(String)
        /// One of `= ; { }`.
        case symbol(Unicode.Scalar)
    }

    private let text: [Unicode.Scalar]
    private var position = 0
    private var line = 1
    private var peeked: Token??

    init(_ text: String) {
        self.text = Array(text.unicodeScalars)
    }

    func error(_ reason: String) -> JaasError {
        JaasError(line > 1 ? "line \(line): \(reason)" : reason)
    }

    /// Returns the next token without consuming it; nil at the end.
    mutating func peek() throws(JaasError) -> Token? {
        if let peeked { return peeked }
        let token = try read()
        peeked = .some(token)
        return token
    }

    /// Takes the next token; nil at the end.
    mutating func next() throws(JaasError) -> Token? {
        let token = try peek()
        peeked = nil
        return token
    }

    /// Reads `module flag key=value ... ;`.
    mutating func entry() throws(JaasError) -> JaasEntry {
        guard case .word(let module) = try next() else { throw error("a login module is missing") }
        let first = line
        guard case .word(let flag) = try next(),
            ["required", "requisite", "sufficient", "optional"].contains(flag.lowercased())
        else { throw error("the word \"required\" must follow the login module") }
        var options: [String: String] = [:]
        while true {
            guard let token = try next() else { throw error("; must end the entry") }
            guard token != .symbol(";") else { break }
            guard case .word(let key) = token, try next() == .symbol("="),
                case .word(let value) = try next()
            else { throw error("an option must be key=\"value\", and ; must end the entry") }
            if let same = options.index(forKey: key), ExactName(options[same].key) != ExactName(key)
            {
                throw error("two options differ only in their Unicode spelling")
            }
            options[key] = value
        }
        return JaasEntry(module: module, options: options, line: first)
    }

    private mutating func read() throws(JaasError) -> Token? {
        try skipBlanks()
        guard position < text.count else { return nil }
        let first = text[position]
        if "=;{}".unicodeScalars.contains(first) {
            position += 1
            return .symbol(first)
        }
        if first == "\"" || first == "'" { return .word(try quoted(until: first)) }
        let word = text[position...].prefix(while: Self.isOfWord)
        guard !word.isEmpty else { throw error("a value with special characters needs quotes") }
        position += word.count
        return .word(String(String.UnicodeScalarView(word)))
    }

    private static func isOfWord(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "a"..."z", "A"..."Z", "0"..."9", "-", "_", "$", ".": true
        default: scalar.value >= 0xA0
        }
    }

    /// Skips blanks, and comments as in Java.
    private mutating func skipBlanks() throws(JaasError) {
        while position < text.count {
            if text[position] == "\n" { line += 1 }
            if text[position].properties.isWhitespace {
                position += 1
            } else if starts(with: "//") {
                position += text[position...].prefix { $0 != "\n" }.count
            } else if starts(with: "/*") {
                position += 2
                while position < text.count, !starts(with: "*/") {
                    if text[position] == "\n" { line += 1 }
                    position += 1
                }
                guard position < text.count else { throw error("a comment does not end") }
                position += 2
            } else {
                return
            }
        }
    }

    private func starts(with mark: String) -> Bool {
        text[position...].starts(with: mark.unicodeScalars)
    }

    /// Reads the text up to the quote at its end; a backslash makes the next character part of it.
    private mutating func quoted(until quote: Unicode.Scalar) throws(JaasError) -> String {
        position += 1
        var value = String.UnicodeScalarView()
        while position < text.count, text[position] != quote, text[position] != "\n" {
            if text[position] == "\\" {
                position += 1
                value.append(try escaped())
            } else {
                value.append(text[position])
                position += 1
            }
        }
        guard position < text.count, text[position] == quote else {
            throw error("a text in quotes does not end")
        }
        position += 1
        return String(value)
    }

    /// Reads what follows a backslash: a letter such as n, up to three octal digits, or any character.
    private mutating func escaped() throws(JaasError) -> Unicode.Scalar {
        guard position < text.count else { throw error("a text in quotes does not end") }
        let limit = "0"..."3" ~= text[position] ? 3 : 2
        let digits = text[position...].prefix(limit).prefix { "0"..."7" ~= $0 }
        if let code = UInt8(String(String.UnicodeScalarView(digits)), radix: 8) {
            position += digits.count
            return Unicode.Scalar(code)
        }
        defer { position += 1 }
        switch text[position] {
        case "n": return "\n"
        case "t": return "\t"
        case "r": return "\r"
        default: return text[position]
        }
    }
}
