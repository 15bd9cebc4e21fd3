/// Turns a Kerberos principal into the name of a user (`sasl.kerberos.principal.to.local.rules`).
package struct KerberosRules: Equatable, Sendable {
    private let texts: [String]
    /// Nil stands for `DEFAULT`.
    private var rules: [Rule?] = []

    /// Reads rules of the forms `DEFAULT` and `RULE:[n:format](condition)s/pattern/replacement/g/L`.
    package init(_ texts: [String]) throws(KerberosError) {
        self.texts = texts
        for text in texts { rules.append(text == "DEFAULT" ? nil : try Rule(text)) }
    }

    package static func == (left: Self, right: Self) -> Bool { left.texts == right.texts }

    /// Whether one of them is `DEFAULT`, which needs a default realm.
    package var hasDefault: Bool { texts.contains("DEFAULT") }

    private static let principal: CompiledPattern? = CompiledPattern(
        #"^([^/@\\]+)(?:/([^/@\\]+))?@([^/@\\]+)$"#)

    /// The name by the first rule that applies to `name@REALM` or `name/host@REALM`.
    package func shortName(of principal: String, defaultRealm: String) throws(KerberosError)
        -> String
    {
        // Backslashes are refused: an escaped slash is part of the name, which could be mistaken for another principal.
        guard let found = Self.principal?.captures(in: principal) else {
            throw KerberosError("\(principal) is neither NAME@REALM nor NAME/HOST@REALM")
        }
        let parts = [found[3], found[1]] + (found[2].isEmpty ? [] : [found[2]])
        for rule in rules {
            if rule == nil, ExactName(parts[0]) == ExactName(defaultRealm) { return parts[1] }
            guard let name = rule?.name(of: parts) else { continue }
            guard !name.utf8.contains(where: "/@".utf8.contains) else {
                throw KerberosError(
                    "a rule turns \(principal) into \(name), which still has / or @")
            }
            return name
        }
        let cause: String =
            hasDefault && defaultRealm.isEmpty ? ", because krb5.conf gives no default realm" : ""
        throw KerberosError(
            "no rule of sasl.kerberos.principal.to.local.rules applies to \(principal)\(cause)")
    }
}

private struct Rule: Sendable {
    private let componentCount: Int
    /// The parsed format: each piece is a `$n` reference, nil in the first piece, and the literal text after it.
    private var pieces: [(part: Int?, text: String)] = []
    private let condition: CompiledPattern?
    private let pattern: MappingPattern?
    private let replacement: String
    private let repeats: Bool
    /// `L`, `U` or nothing.
    private let letters: String

    private static let syntax: CompiledPattern? = CompiledPattern(
        #"^RULE:\[(\d+):([^\]]*)\](\([^)]*\))?(s/([^/]*)/([^/]*)/(g?))?/?([LU]?)$"#)

    init(_ text: String) throws(KerberosError) {
        guard let found = Self.syntax?.captures(in: text), let count = Int(found[1]) else {
            throw KerberosError(
                "\(text) is neither DEFAULT nor RULE:[n:format](condition)s/pattern/replacement/")
        }
        componentCount = count
        condition = found[3].isEmpty ? nil : CompiledPattern(found[3])
        pattern = found[4].isEmpty ? nil : MappingPattern(found[5])
        replacement = found[6]
        repeats = found[7] == "g"
        letters = found[8]
        guard (condition == nil) == found[3].isEmpty, (pattern == nil) == found[4].isEmpty else {
            throw KerberosError("\(text) has an expression that RE2 cannot read")
        }
        let format = found[2].split(separator: "$", omittingEmptySubsequences: false)
        pieces = [(nil, String(format[0]))]
        for piece in format.dropFirst() {
            let digits = piece.prefix { $0.isASCII && $0.isNumber }
            guard let part = Int(digits), part <= count else {
                throw KerberosError("the format of \(text) may have only $0 to $\(count)")
            }
            pieces.append((part, String(piece.dropFirst(digits.count))))
        }
    }

    /// `parts` are the realm and the components; nil if the rule does not apply.
    func name(of parts: [String]) -> String? {
        guard parts.count - 1 == componentCount else { return nil }
        var base = ""
        for (part, text) in pieces { base += (part.map { parts[$0] } ?? "") + text }
        guard condition?.matches(base) ?? true else { return nil }
        let name = pattern?.substitute(in: base, with: replacement, repeats: repeats) ?? base
        return letters == "L" ? name.lowercased() : letters == "U" ? name.uppercased() : name
    }
}

extension CompiledPattern {
    /// The first match and its groups.
    fileprivate func captures(in text: String) -> [String]? {
        let bytes = Array(text.utf8)
        return find(in: text, from: 0)?.map { String(decoding: bytes[$0], as: UTF8.self) }
    }
}
