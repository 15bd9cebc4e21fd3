/// Turns the name in a client's certificate into the name of its principal (`ssl.principal.mapping.rules`, KIP-371).
package struct PrincipalMapping: Sendable {
    private enum Rule: Sendable {
        case whole
        case replace(MappingPattern, with: String, LetterCase)
    }

    private enum LetterCase: Sendable {
        case asTheyAre
        case lower
        case upper
    }

    private let rules: [Rule]

    /// A rule that cannot be read.
    package struct InvalidRule: Error, Equatable {
        package let text: String
    }

    /// Takes the whole name.
    package static let whole = PrincipalMapping(rules: [.whole])

    private init(rules: [Rule]) { self.rules = rules }

    /// Reads a list of `DEFAULT` and `RULE:pattern/replacement/[LU]`.
    package init(_ text: String) throws(InvalidRule) {
        var rules: [Rule] = []
        var rest = text[...]
        while true {
            rest = rest.drop { $0.isWhitespace || $0 == "," }
            guard !rest.isEmpty else { break }
            rules.append(try Self.takeRule(from: &rest))
        }
        self.rules = rules
    }

    /// The principal's name by the first rule that applies; nil if there is none.
    package func name(for distinguishedName: String) -> String? {
        for rule in rules {
            guard case .replace(let pattern, let replacement, let letters) = rule else {
                return distinguishedName
            }
            guard let name = pattern.replace(distinguishedName, with: replacement) else { continue }
            return switch letters {
            case .asTheyAre: name
            case .lower: name.lowercased()
            case .upper: name.uppercased()
            }
        }
        return nil
    }

    private static func takeRule(from rest: inout Substring) throws(InvalidRule) -> Rule {
        let begin = rest
        func invalid() -> InvalidRule { InvalidRule(text: String(begin)) }
        var rule = Rule.whole
        if rest.hasPrefix("DEFAULT") {
            rest = rest.dropFirst("DEFAULT".count)
        } else {
            guard rest.hasPrefix("RULE:") else { throw invalid() }
            rest = rest.dropFirst("RULE:".count)
            guard let pattern = takePart(from: &rest), let replacement = takePart(from: &rest),
                let expression = MappingPattern(pattern)
            else { throw invalid() }
            let letters: LetterCase =
                rest.first == "L" ? .lower : rest.first == "U" ? .upper : .asTheyAre
            if letters != .asTheyAre { rest = rest.dropFirst() }
            rule = .replace(expression, with: replacement, letters)
        }
        let next = rest.drop(while: \.isWhitespace).first
        guard next == nil || next == "," else { throw invalid() }
        return rule
    }

    /// Consumes and returns the text up to the next slash that is not escaped by a backslash.
    private static func takePart(from rest: inout Substring) -> String? {
        var isEscaped = false
        for index in rest.indices {
            let letter = rest[index]
            if letter == "/", !isEscaped {
                defer { rest = rest[rest.index(after: index)...] }
                return String(rest[..<index])
            }
            isEscaped = letter == "\\" && !isEscaped
        }
        return nil
    }
}
