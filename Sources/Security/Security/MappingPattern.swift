/// A regular expression with the replacement for what it matches, as Java's `replaceAll` has them.
struct MappingPattern: Sendable {
    private let expression: CompiledPattern

    /// nil if RE2 cannot read the pattern, such as one that looks ahead.
    init?(_ pattern: String) {
        guard let expression = CompiledPattern(pattern) else { return nil }
        self.expression = expression
    }

    /// Replaces each match; nil if the pattern does not match the whole text.
    func replace(_ text: String, with replacement: String) -> String? {
        expression.matches(text) ? substitute(in: text, with: replacement, repeats: true) : nil
    }

    /// Replaces the first match, or each one.
    func substitute(in text: String, with replacement: String, repeats: Bool) -> String {
        let bytes = Array(text.utf8)
        var result: [UInt8] = []
        var copied = 0
        var start = 0
        while start <= bytes.count, let ranges = expression.find(in: text, from: start) {
            result += bytes[copied..<ranges[0].lowerBound]
            result += expanded(Array(replacement.utf8), ranges, bytes)
            copied = ranges[0].upperBound
            guard repeats else { break }
            // As in Java, an empty match may follow a match that is not empty.
            start = ranges[0].isEmpty ? copied + 1 : copied
        }
        result += bytes[copied...]
        return String(decoding: result, as: UTF8.self)
    }

    /// Puts groups in the place of `$1`; a number that no group has stays as it is.
    private func expanded(
        _ replacement: [UInt8], _ ranges: [Range<Int>], _ bytes: [UInt8]
    ) -> [UInt8] {
        var result: [UInt8] = []
        var rest = replacement[...]
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "\\"), let next = rest.popFirst() {
                result.append(next)
            } else if byte == UInt8(ascii: "$"), let group = takeGroup(from: &rest) {
                result += bytes[ranges[group]]
            } else {
                result.append(byte)
            }
        }
        return result
    }

    /// Reads as many digits as still name a group.
    private func takeGroup(from rest: inout ArraySlice<UInt8>) -> Int? {
        var group: Int?
        while let digit = rest.first, 48...57 ~= digit {
            let next = (group ?? 0) * 10 + Int(digit - 48)
            guard next <= expression.groups else { break }
            group = next
            rest.removeFirst()
        }
        return group
    }
}
