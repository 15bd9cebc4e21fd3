import CRE2

/// A regular expression of a user in the syntax of RE2/J, as Kafka reads it.
///
/// It has no look-ahead and no back-reference, and matches in linear time. RE2 does the work; unlike RE2/J it accepts
/// at most 1,000 repetitions, nested ones multiplied, and 100 Unicode classes.
@safe package struct RegularExpression: ~Copyable {
    private let expression: OpaquePointer
    private let isLatin1: Bool

    /// Compiles the pattern; nil if it is invalid or too large.
    package init?(_ pattern: String) {
        guard let translated = PatternSyntax.translated(pattern) else { return nil }
        var isTooLarge: Int32 = 0
        if let compiled = unsafe Self.compile(Array(translated.utf8), 0, &isTooLarge) {
            unsafe expression = compiled
            isLatin1 = false
            return
        }
        // Classes such as \pL take hundreds of steps in UTF-8, and a few in Latin-1. Names of topics are ASCII.
        guard isTooLarge != 0,
            let compiled = unsafe Self.compile(translated.latin1Pattern, 1, &isTooLarge)
        else { return nil }
        unsafe expression = compiled
        isLatin1 = true
    }

    private static func compile(
        _ pattern: [UInt8], _ latin1: Int32, _ isTooLarge: inout Int32
    ) -> OpaquePointer? {
        unsafe pattern.withUnsafeBytes { bytes in
            unsafe cre2_compile(
                bytes.baseAddress?.assumingMemoryBound(to: CChar.self), bytes.count, latin1,
                &isTooLarge)
        }
    }

    deinit {
        unsafe cre2_free(expression)
    }

    /// The number of its instructions; a match takes at most so many steps for each byte of the text.
    package var size: Int { unsafe Int(cre2_size(expression)) }

    /// Whether the whole text matches.
    package func matches(_ text: String) -> Bool {
        guard isLatin1, !text.utf8.allSatisfy({ $0 < 0x80 }) else { return matchesBytes(of: text) }
        return unsafe text.latin1.withUnsafeBytes { bytes in
            unsafe cre2_matches(
                expression, bytes.baseAddress?.assumingMemoryBound(to: CChar.self), bytes.count)
                != 0
        }
    }

    private func matchesBytes(of text: String) -> Bool {
        var text = text
        return text.withUTF8 { bytes in
            unsafe bytes.withMemoryRebound(to: CChar.self) {
                unsafe cre2_matches(expression, $0.baseAddress, $0.count) != 0
            }
        }
    }
}

extension String {
    /// The text in Latin-1; characters outside Latin-1 become 0xFF.
    fileprivate var latin1: [UInt8] {
        unicodeScalars.map { UInt8(clamping: $0.value) }
    }

    /// A pattern in Latin-1, where a character may also be written as `\x{1F600}`.
    fileprivate var latin1Pattern: [UInt8] {
        var pattern: [UInt8] = []
        var rest = latin1[...]
        while let byte = rest.popFirst() {
            pattern.append(byte)
            guard byte == UInt8(ascii: "\\"), let escaped = rest.popFirst() else { continue }
            pattern.append(escaped)
            guard escaped == UInt8(ascii: "x"), rest.first == UInt8(ascii: "{"),
                let end = rest.firstIndex(where: {
                    $0 == UInt8(ascii: "}") || $0 == UInt8(ascii: "\\")
                }),
                rest[end] == UInt8(ascii: "}"),
                let value = UInt32(
                    String(decoding: rest[..<end].dropFirst(), as: UTF8.self), radix: 16),
                value > 0xFF
            else { continue }
            pattern += Array("{FF}".utf8)
            rest = rest[(end + 1)...]
        }
        return pattern
    }
}
