import Encoding

extension JSON {
    /// Nil for a value that is no number.
    var number: DecimalNumber? {
        switch self {
        case .int(let number): DecimalNumber(Int128(number))
        case .double(let number): DecimalNumber(String(number))
        case .decimal(let text): DecimalNumber(text)
        default: nil
        }
    }

    /// Bytes that two values share if JSON Schema calls them equal: 1 is 1.0, and members have no order.
    var identity: [UInt8] {
        var bytes: [UInt8] = []
        appendIdentity(to: &bytes)
        return bytes
    }

    /// Appends the value's identity, terminated by 0xff, which never occurs in UTF-8.
    private func appendIdentity(to bytes: inout [UInt8]) {
        switch self {
        case .null, .bool: bytes += text.utf8
        case .int, .double, .decimal: bytes += number?.identity ?? []
        case .string(let text):
            bytes.append(UInt8(ascii: "\""))
            bytes += text.utf8
        case .array(let items):
            bytes.append(UInt8(ascii: "["))
            for item in items { item.appendIdentity(to: &bytes) }
        case .object(let members):
            bytes.append(UInt8(ascii: "{"))
            for (name, value) in Self.distinct(members, sorted: true) {
                JSON.string(name).appendIdentity(to: &bytes)
                value.appendIdentity(to: &bytes)
            }
        }
        bytes.append(0xff)
    }

    /// The value with each name once in each object: in its first position, with its last value.
    func withDistinctMembers(sorted: Bool) -> JSON {
        switch self {
        case .array(let items): .array(items.map { $0.withDistinctMembers(sorted: sorted) })
        case .object(let members):
            .object(
                Self.distinct(members, sorted: sorted).map {
                    ($0.0, $0.1.withDistinctMembers(sorted: sorted))
                })
        default: self
        }
    }

    /// The value with its numbers as Java's `BigDecimal` prints them: `1e-2` is `0.01`, and `1e3` is `1E+3`.
    var withNumbersOfJava: JSON {
        switch self {
        case .array(let items): .array(items.map(\.withNumbersOfJava))
        case .object(let members): .object(members.map { ($0.0, $0.1.withNumbersOfJava) })
        case .decimal(let text): .decimal(Self.bigDecimal(text))
        default: self
        }
    }

    private static func bigDecimal(_ text: String) -> String {
        let parts = text.split { $0 == "e" || $0 == "E" }
        guard let power = parts.count > 1 ? Int32(parts[1]) : 0 else { return text }
        let scale = parts[0].drop { $0 != "." }.dropFirst().count - Int(power)
        let significant = String(parts[0].filter(\.isNumber).drop { $0 == "0" })
        let sign = text.hasPrefix("-") && !significant.isEmpty ? "-" : ""
        var digits = significant.isEmpty ? "0" : significant
        let exponent = digits.count - 1 - scale
        let isPlain = scale >= 0 && exponent >= -6
        if isPlain, exponent < 0 { digits = String(repeating: "0", count: -exponent) + digits }
        let places = isPlain ? scale : digits.count - 1
        if places > 0 { digits = "\(digits.dropLast(places)).\(digits.suffix(places))" }
        return sign + digits + (isPlain ? "" : "E\(exponent > 0 ? "+" : "")\(exponent)")
    }

    private static func distinct(_ members: [(String, JSON)], sorted: Bool) -> [(String, JSON)] {
        var values: [Name: JSON] = [:]
        var names: [Name] = []
        for (name, value) in members where values.updateValue(value, forKey: Name(name)) == nil {
            names.append(Name(name))
        }
        if sorted { names.sort() }
        return names.map { ($0.text, values[$0] ?? .null) }
    }

    /// Whether it has at most so many levels of arrays and objects.
    func nests(within levels: Int) -> Bool {
        switch self {
        case .array(let items): levels > 0 && items.allSatisfy { $0.nests(within: levels - 1) }
        case .object(let members):
            levels > 0 && members.allSatisfy { $0.1.nests(within: levels - 1) }
        default: true
        }
    }

    /// The number of items or members.
    var childCount: Int { items?.count ?? members?.count ?? 0 }

    /// For a message: a short value itself, else its beginning or its type.
    var brief: String {
        switch self {
        case .array: "an array"
        case .object: "an object"
        case .string(let text): Name(text).description
        case .decimal(let digits): Name(digits).printable
        default: text
        }
    }
}
