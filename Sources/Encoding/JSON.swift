/// A value that is written as JSON (RFC 8259).
package enum JSON: Equatable, Sendable {
    case null
    case bool(Bool)
    case int(Int64)
    case double(Double)
    case string(String)
    case array([JSON])
    /// Members in the order in which they are written.
    case object([(String, JSON)])

    package static func == (left: JSON, right: JSON) -> Bool {
        left.text == right.text
    }

    /// Which characters of strings are escaped, beside quotation marks and backslashes.
    package enum Escaping: Sendable {
        /// All that a terminal or a viewer of logs would obey.
        case controls
        /// Only those below U+0020, each in its shortest form (RFC 8785, section 3.2.2.2).
        case minimal
    }

    /// On one line, without blanks, and safe to print.
    package var text: String { text(escaping: .controls) }

    /// On one line, without blanks.
    package func text(escaping: Escaping) -> String {
        var text = ""
        write(to: &text, escaping)
        return text
    }

    private func write(to text: inout String, _ escaping: Escaping) {
        switch self {
        case .null: text += "null"
        case .bool(let value): text += value ? "true" : "false"
        case .int(let value): text += String(value)
        case .double(let value): text += value.isFinite ? String(value) : "null"
        case .string(let value): Self.quote(value, to: &text, escaping)
        case .array(let items):
            text += "["
            for (index, item) in items.enumerated() {
                if index > 0 { text += "," }
                item.write(to: &text, escaping)
            }
            text += "]"
        case .object(let members):
            text += "{"
            for (index, member) in members.enumerated() {
                if index > 0 { text += "," }
                Self.quote(member.0, to: &text, escaping)
                text += ":"
                member.1.write(to: &text, escaping)
            }
            text += "}"
        }
    }

    /// The text in quotation marks, with control characters escaped.
    private static func quote(_ value: String, to text: inout String, _ escaping: Escaping) {
        text += "\""
        for scalar in value.unicodeScalars {
            switch scalar {
            case "\"": text += "\\\""
            case "\\": text += "\\\\"
            case "\n": text += "\\n"
            case "\r": text += "\\r"
            case "\t": text += "\\t"
            case "\u{8}" where escaping == .minimal: text += "\\b"
            case "\u{c}" where escaping == .minimal: text += "\\f"
            case _ where escaping == .minimal ? scalar.value < 0x20 : scalar.isControl:
                let digits = String(scalar.value, radix: 16)
                text += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            default: text.unicodeScalars.append(scalar)
            }
        }
        text += "\""
    }
}

extension JSON: ExpressibleByStringLiteral, ExpressibleByStringInterpolation {
    package init(stringLiteral value: String) {
        self = .string(value)
    }
}

extension JSON {
    /// A number of any whole type.
    package init(_ value: some BinaryInteger) {
        self = .int(Int64(clamping: value))
    }

    /// A text, or null where there is none.
    package init(_ value: String?) {
        self = value.map(JSON.string) ?? .null
    }
}
