/// Rewrites a regular expression from the syntax of RE2/J, which Kafka uses, to that of RE2.
///
/// The two differ in little. RE2/J also accepts `(?<name>…)` and a backslash before a letter outside ASCII. It
/// refuses `\C`, and names of groups that occur twice or have letters outside ASCII.
struct PatternSyntax {
    private let source: [Unicode.Scalar]
    private var position = 0
    private var output = String.UnicodeScalarView()
    private var groupNames: Set<String> = []
    private var unicodeClassCount: Int = 0

    /// The length of `:^xdigit:]`; a search beyond it for each `[:` would take quadratic time.
    private static let maxClassNameLength: Int = 10
    /// RE2 takes up to 0.7 ms to read a class such as `\pL`.
    private static let maxUnicodeClasses: Int = 100

    /// The pattern for RE2; nil if RE2/J refuses it, or if it has too many Unicode classes.
    static func translated(_ pattern: String) -> String? {
        var syntax = PatternSyntax(source: Array(pattern.unicodeScalars))
        guard syntax.translate(), syntax.unicodeClassCount <= maxUnicodeClasses else { return nil }
        return String(syntax.output)
    }

    private init(source: [Unicode.Scalar]) {
        self.source = source
    }

    private mutating func translate() -> Bool {
        while let scalar = next() {
            switch scalar {
            case "\\":
                guard translateEscape() else { return false }
            case "(" where isAhead("?<") || isAhead("?P<"):
                guard translateNamedGroup() else { return false }
            case "[": translateClass()
            default: output.append(scalar)
            }
        }
        return true
    }

    private mutating func translateEscape() -> Bool {
        switch peek() {
        case "C": return false
        case "Q":
            output.append("\\")
            copy(to: end(of: "\\E", from: position) ?? source.count)
        default: copyEscape()
        }
        return true
    }

    /// A letter outside ASCII needs no backslash, and RE2 accepts none.
    private mutating func copyEscape() {
        let escaped = next()
        if escaped == "p" || escaped == "P" { unicodeClassCount += 1 }
        if escaped?.isASCII ?? true { output.append("\\") }
        if let escaped { output.append(escaped) }
    }

    private mutating func translateNamedGroup() -> Bool {
        position += isAhead("?P") ? 3 : 2
        output.append(contentsOf: "(?P<".unicodeScalars)
        var name = String.UnicodeScalarView()
        while let scalar = next(), scalar != ">" {
            guard Self.isWord(scalar) else { return false }
            name.append(scalar)
        }
        output.append(contentsOf: name)
        output.append(">")
        return !name.isEmpty && groupNames.insert(String(name)).inserted
    }

    /// Copies `[…]`: a `]` at its beginning is a member of the class, and so is one in `[:alpha:]`.
    private mutating func translateClass() {
        output.append("[")
        if peek() == "^" { copy(to: position + 1) }
        if peek() == "]" { copy(to: position + 1) }
        while let scalar = next() {
            switch scalar {
            case "\\": copyEscape()
            case "[" where peek() == ":":
                output.append("[")
                let limit: Int = position + Self.maxClassNameLength
                copy(to: end(of: ":]", from: position + 1, before: limit) ?? position)
            default:
                output.append(scalar)
                if scalar == "]" { return }
            }
        }
    }

    private static func isWord(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "a"..."z", "A"..."Z", "0"..."9", "_": true
        default: false
        }
    }

    // MARK: Reading

    private func peek() -> Unicode.Scalar? {
        source.indices.contains(position) ? source[position] : nil
    }

    private mutating func next() -> Unicode.Scalar? {
        defer { position += 1 }
        return peek()
    }

    private func isAhead(_ text: String) -> Bool {
        source[min(position, source.count)...].starts(with: text.unicodeScalars)
    }

    /// The position behind the next `mark` that ends by `limit`.
    private func end(of mark: String, from start: Int, before limit: Int = .max) -> Int? {
        let mark = Array(mark.unicodeScalars)
        return (start..<max(start, min(limit, source.count) - mark.count + 1))
            .first { source[$0..<$0 + mark.count].elementsEqual(mark) }
            .map { $0 + mark.count }
    }

    private mutating func copy(to end: Int) {
        output.append(contentsOf: source[position..<end])
        position = end
    }
}
