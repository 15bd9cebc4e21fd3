/// Reads the parts of a date from left to right.
struct DateScanner {
    private(set) var rest: Substring

    init(_ text: String) {
        rest = text[...]
    }

    /// A number of at most so many digits.
    mutating func number(_ maxDigits: Int) -> Int? {
        let digits = rest.prefix(maxDigits).prefix { Self.isDigit($0) }
        rest = rest.dropFirst(digits.count)
        return Int(digits)
    }

    /// All digits that follow.
    mutating func digits() -> Substring {
        let digits = rest.prefix { Self.isDigit($0) }
        rest = rest.dropFirst(digits.count)
        return digits
    }

    /// Consumes and returns a run of letters and of the characters in `more`.
    mutating func word(and more: String = "") -> String {
        let word = rest.prefix { Self.isLetter($0) || more.contains($0) }
        rest = rest.dropFirst(word.count)
        return String(word)
    }

    /// The next character, if it is one of these.
    mutating func any(of characters: String) -> Character? {
        guard let next = rest.first, characters.contains(next) else { return nil }
        return rest.removeFirst()
    }

    /// Whether the next character was this one.
    mutating func skip(_ character: Character) -> Bool {
        any(of: String(character)) != nil
    }

    var isAtDigit: Bool { rest.first.map(Self.isDigit) ?? false }
    var isAtLetter: Bool { rest.first.map(Self.isLetter) ?? false }

    private static func isDigit(_ character: Character) -> Bool {
        "0"..."9" ~= character
    }

    private static func isLetter(_ character: Character) -> Bool {
        "a"..."z" ~= character || "A"..."Z" ~= character
    }
}
