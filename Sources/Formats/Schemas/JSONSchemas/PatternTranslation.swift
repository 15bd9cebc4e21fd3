/// An ECMAScript regular expression, translated for RE2.
///
/// JSON Schema prescribes ECMAScript's syntax, but Strom matches with RE2, whose time is linear in the
/// input. Syntax that both share is copied. RE2 refuses what it lacks, such as lookahead, and such a
/// pattern goes to `PatternParser`.
struct PatternTranslation {
    private static let blanks: String =
        #"\t-\r \xa0\x{1680}\x{2000}-\x{200a}\x{2028}\x{2029}\x{202f}\x{205f}\x{3000}\x{feff}"#
    private static let otherThanBlanks: String =
        #"\x00-\x08\x0e-\x1f!-\x9f\xa1-\x{167f}\x{1681}-\x{1fff}\x{200b}-\x{2027}\x{202a}-\x{202e}"#
        + #"\x{2030}-\x{205e}\x{2060}-\x{2fff}\x{3001}-\x{fefe}\x{ff00}-\x{10ffff}"#
    /// RE2 has only the short names of Unicode's categories.
    private static let categories: [String: String] = [
        "Letter": "L", "Lowercase_Letter": "Ll", "Uppercase_Letter": "Lu", "Mark": "M",
        "Number": "N", "Decimal_Number": "Nd", "digit": "Nd", "Punctuation": "P", "Symbol": "S",
        "Separator": "Z",
    ]

    private(set) var text: String = ""
    /// An estimate of the compiled size: the characters and classes, with repetitions expanded.
    ///
    /// A long class counts more than one, and a Unicode category counts 100.
    private(set) var size: Int = 0

    var rest: ArraySlice<Unicode.Scalar>
    /// The size before each open group.
    private var groups: [Int] = []
    /// The size before the part that a repetition would repeat.
    private var sizeBeforeLast: Int = 0

    /// Translates nothing yet, for a caller that takes the atoms one by one.
    init(unread pattern: String) { rest = Array(pattern.unicodeScalars)[...] }

    /// nil for a back-reference or a broken escape.
    init?(_ pattern: String) {
        self.init(unread: pattern)
        while let next = rest.popFirst() {
            switch next {
            case "(": openGroup()
            case ")":
                sizeBeforeLast = groups.popLast() ?? 0
                text += ")"
            case "{": repetition()
            case "*", "+", "?", "|": text.unicodeScalars.append(next)
            default:
                sizeBeforeLast = size
                size += 1
                guard let atom = atom(next) else { return nil }
                text += atom
            }
        }
    }

    mutating func take(_ start: String) -> Bool {
        guard rest.starts(with: start.unicodeScalars) else { return false }
        rest = rest.dropFirst(start.unicodeScalars.count)
        return true
    }

    /// Takes a name or a number with the character that ends it.
    mutating func take(through end: Unicode.Scalar) -> String? {
        guard let index = rest.prefix(100).firstIndex(of: end) else { return nil }
        defer { rest = rest[(index + 1)...] }
        return String(String.UnicodeScalarView(rest[..<index]))
    }

    private mutating func openGroup() {
        groups.append(size)
        text += "("
        let looksBehind = rest.starts(with: ["?", "<", "="]) || rest.starts(with: ["?", "<", "!"])
        if !looksBehind, take("?<") { _ = take(through: ">") }
    }

    private mutating func repetition() {
        let start = rest
        let counts = (take(through: "}") ?? "").split(separator: ",").map { Int($0) ?? -1 }
        rest = start
        text += "{"
        guard let most = counts.max(), !counts.contains(-1) else { return size += 1 }
        text += (take(through: "}") ?? "") + "}"
        let repeated = (size - sizeBeforeLast) * min(max(most, 1), 1_000)
        size = min(sizeBeforeLast + repeated, 1 << 30)
        sizeBeforeLast = min(sizeBeforeLast, size)
    }

    /// Translates the character, the class or the escape that begins with `first`.
    mutating func atom(_ first: Unicode.Scalar) -> String? {
        switch first {
        case ".": #"[^\n\r\x{2028}\x{2029}]"#
        case "[": characterClass()
        case "\\": escape(isInClass: false)
        default: String(first)
        }
    }

    private mutating func characterClass() -> String? {
        if take("]") { return #"[^\x00-\x{10ffff}]"# }
        if take("^]") { return #"[\x00-\x{10ffff}]"# }
        var text = "["
        let length = rest.count
        defer { size += (length - rest.count) / 16 }
        while let next = rest.popFirst() {
            if !next.isASCII { size += 1 }
            switch next {
            case "]": return text + "]"
            case "[": text += #"\["#
            case "\\":
                let isSet = rest.first.map { "dDsSwW".unicodeScalars.contains($0) } ?? false
                guard let escape = escape(isInClass: true) else { return nil }
                // A hyphen after a set of characters begins no range.
                text += isSet && take("-") ? escape + #"\-"# : escape
            default: text.unicodeScalars.append(next)
            }
        }
        return nil
    }

    private mutating func escape(isInClass: Bool) -> String? {
        guard let letter = rest.popFirst() else { return nil }
        switch letter {
        case "s", "S":
            let set = letter == "s" ? Self.blanks : Self.otherThanBlanks
            return isInClass ? set : "[\(set)]"
        case "b" where isInClass: return Self.spelled(8)
        case "0": return rest.first.map { "0"..."9" ~= $0 } == true ? nil : Self.spelled(0)
        case "c": return rest.popFirst().map { Self.spelled($0.value % 32) }
        case "u": return codePoint().map { Self.spelled($0) }
        case "p", "P":
            size += 99
            guard take("{") else { return "\\\(letter)" }
            guard let name = take(through: "}")?.split(separator: "=").last else { return nil }
            return "\\\(letter){\(Self.categories[String(name)] ?? String(name))}"
        case "1"..."9", "Q": return nil
        default: return letter.isASCII ? "\\\(letter)" : String(letter)
        }
    }

    /// What follows `\u`: digits in braces, four digits, or a pair of surrogates.
    private mutating func codePoint() -> UInt32? {
        if take("{") { return take(through: "}").flatMap { Self.number(hexadecimal: String($0)) } }
        guard let unit = codeUnit() else { return nil }
        guard 0xd800..<0xe000 ~= unit else { return unit }
        guard unit < 0xdc00, take("\\u"), let low = codeUnit(), 0xdc00..<0xe000 ~= low else {
            return nil
        }
        return 0x10000 + (unit - 0xd800) << 10 + (low - 0xdc00)
    }

    private mutating func codeUnit() -> UInt32? {
        guard rest.count >= 4 else { return nil }
        defer { rest = rest.dropFirst(4) }
        return Self.number(hexadecimal: String(String.UnicodeScalarView(rest.prefix(4))))
    }

    /// Parses hexadecimal digits; unlike Swift's initializer, it refuses a sign.
    private static func number(hexadecimal digits: String) -> UInt32? {
        digits.allSatisfy(\.isHexDigit) ? UInt32(digits, radix: 16) : nil
    }

    private static func spelled(_ codePoint: UInt32) -> String {
        "\\x{\(String(codePoint, radix: 16))}"
    }
}
