import CRE2

/// A regular expression in the syntax of RE2, which matches in linear time.
@safe package final class CompiledPattern: @unchecked Sendable {
    /// RE2 allows concurrent matching, which makes the class safe to share between threads.
    private let expression: OpaquePointer
    /// How many groups capture.
    let groups: Int

    /// nil if RE2 cannot read the pattern, such as one that looks ahead, or if it takes more than 1 MiB.
    package init?(_ pattern: String) {
        var isTooLarge: CInt = 0
        let count = pattern.utf8.count
        guard let expression = unsafe cre2_compile(pattern, count, 0, &isTooLarge) else {
            return nil
        }
        unsafe self.expression = expression
        unsafe groups = Int(cre2_groups(expression))
    }

    deinit {
        unsafe cre2_free(expression)
    }

    /// Whether any part of the text matches.
    package func occurs(in text: String) -> Bool {
        unsafe cre2_find(expression, text, text.utf8.count, 0, nil, 0) != 0
    }

    /// Whether any part of the bytes matches; they need not be UTF-8.
    package func occurs(in bytes: RawSpan) -> Bool {
        unsafe bytes.withUnsafeBytes { bytes in
            let start = unsafe bytes.baseAddress?.assumingMemoryBound(to: CChar.self)
            return unsafe cre2_find(expression, start, bytes.count, 0, nil, 0) != 0
        }
    }

    /// The size of the compiled program, which bounds the matching steps for each byte of text.
    package var size: Int { unsafe Int(cre2_size(expression)) }

    /// Whether the whole text matches.
    package func matches(_ text: String) -> Bool {
        unsafe cre2_matches(expression, text, text.utf8.count) != 0
    }

    /// The bytes of the next match and of its groups; empty ranges for groups without a match.
    func find(in text: String, from start: Int) -> [Range<Int>]? {
        var places = [Int](repeating: 0, count: 2 * (groups + 1))
        let count = text.utf8.count
        guard unsafe cre2_find(expression, text, count, start, &places, CInt(groups + 1)) != 0
        else {
            return nil
        }
        return (0...groups).map { places[2 * $0]..<places[2 * $0 + 1] }
    }
}
