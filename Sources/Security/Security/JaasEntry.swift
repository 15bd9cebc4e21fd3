/// A login module with its options, as Java's login configuration (JAAS) writes them:
/// `org.example.Module required username="alice" password="secret";`.
package struct JaasEntry: Equatable, Sendable {
    /// The Java class of the login module.
    package let module: String
    package let options: [String: String]
    /// The number of the line in which the entry begins, from 1.
    package let line: Int

    /// Reads the value of `sasl.jaas.config`, which has one entry.
    package init(_ text: String) throws(JaasError) {
        var reader = JaasReader(text)
        self = try reader.entry()
        guard try reader.next() == nil else { throw JaasError("it has more than one login module") }
    }

    init(module: String, options: [String: String], line: Int) {
        self.module = module
        self.options = options
        self.line = line
    }

    /// The entry as text that ``init(_:)`` reads.
    package var text: String {
        let options = options.sorted { $0.key < $1.key }.map { key, value in
            "\(Self.word(key))=\(Self.quoted(value))"
        }
        return ([Self.word(module), "required"] + options).joined(separator: " ") + ";"
    }

    private static func word(_ text: String) -> String {
        let isPlain = text.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "-_$.".contains($0))
        }
        return isPlain && !text.isEmpty ? text : quoted(text)
    }

    /// Quotes and escapes a text.
    ///
    /// It works on Unicode scalars, as the reader does, because a quote and a combining accent form one `Character`.
    private static func quoted(_ text: String) -> String {
        let escaped = text.unicodeScalars.map { scalar in
            switch scalar {
            case "\n": "\\n"
            case "\\", "\"": "\\\(scalar)"
            default: "\(scalar)"
            }
        }
        return "\"\(escaped.joined())\""
    }
}

/// A file of login configurations: `Name { entry; entry; };`.
package struct JaasFile: Equatable, Sendable {
    /// The entries of each section.
    package private(set) var sections: [String: [JaasEntry]] = [:]

    /// Reads the text of a file.
    package init(_ text: String) throws(JaasError) {
        var reader = JaasReader(text)
        while let token = try reader.next() {
            guard case .word(let name) = token, try reader.next() == .symbol("{") else {
                throw reader.error("a name and { must begin a section")
            }
            guard sections[name] == nil else {
                throw reader.error("the section \(name) is there twice")
            }
            var entries: [JaasEntry] = []
            while try reader.peek() != .symbol("}") { entries.append(try reader.entry()) }
            _ = try reader.next()
            guard try reader.next() == .symbol(";") else {
                throw reader.error("the section \(name) must end with };")
            }
            sections[name] = entries
        }
    }
}

/// Why a text is no login configuration; it contains nothing of the text that may be secret.
package struct JaasError: Error, Equatable, Sendable {
    package let reason: String

    init(_ reason: String) {
        self.reason = reason
    }
}
