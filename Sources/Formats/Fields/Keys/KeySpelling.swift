import Avro
package import Encoding
import SchemaCore

/// A way to write the times and the numbers of a key in JSON, which has several texts for one value.
package struct KeySpelling: Sendable {
    private let separator: String
    /// How many digits the fraction of a second may have; the fewest that hold it are taken.
    private let places: [Int]
    private let zone: String
    /// Whether a whole double ends with `.0`.
    private let hasPoint: Bool

    /// That of Strom's writers, and of Java's `Instant`: `2026-01-01T10:00:00Z` and `2026-01-01T10:00:00.500Z`.
    package static let usual: KeySpelling = KeySpelling(
        separator: "T", places: [0, 3, 6, 9], zone: "Z", hasPoint: true)

    /// The usual one, and those that stored keys may have from loads, `strom.write`, readers of rows, JavaScript and Python.
    package static let all: [KeySpelling] =
        [usual]
        + [
            ("T", Array(0...9), "Z"), ("T", [3], "Z"), ("T", [6], "Z"), ("T", [0, 6], "+00:00"),
            (" ", [0], "Z"), (" ", [3], "Z"), (" ", [6], "Z"), (" ", [9], "Z"),
        ].map { KeySpelling(separator: $0, places: $1, zone: $2, hasPoint: false) }

    /// Nil if the text is no time, or if this spelling cannot hold it.
    fileprivate func time(_ text: String, isDate: Bool) -> String? {
        let bytes: [UInt8] = Array(text.utf8)
        guard let instant = unsafe TimeText.instant(bytes.span.bytes) else { return nil }
        let second: Int128 = Int128(TimeText.second)
        let nanos: Int128 = (instant % second + second) % second
        var writer: JSONWriter = JSONWriter()
        TimeFormat.localMillis.write(Int64((instant - nanos) / 1_000_000), to: &writer)
        let parts: [Substring] = writer.text.dropFirst().prefix(19).split(separator: "T")
        let digits: Substring = String(second + nanos).dropFirst()
        guard parts.count == 2,
            let count = places.first(where: { digits.dropFirst($0).allSatisfy { $0 == "0" } })
        else { return nil }
        guard !isDate else { return String(parts[0]) }
        let fraction: String = count == 0 ? "" : ".\(digits.prefix(count))"
        return "\(parts[0])\(separator)\(parts[1])\(fraction)\(zone)"
    }

    fileprivate func number(_ text: String, isWhole: Bool) -> JSON? {
        guard !isWhole else { return Int64(wholeNumber: text).map(JSON.int) }
        guard let number = Double(text), number.isFinite else { return nil }
        return (hasPoint ? nil : Int64(exactly: number).map(JSON.int)) ?? .decimal("\(number + 0)")
    }
}

extension JSON {
    /// Writes the values of a key in one way; without a column, each text that reads as a time counts as one.
    ///
    /// The fields of a struct get the order of its columns and lose their nulls, and the entries of a map are sorted.
    package func spelled(as column: Column?, _ spelling: KeySpelling = .usual) -> JSON {
        switch (self, column?.kind) {
        case (.string(let text), .date), (.string(let text), .timestamptz),
            (.string(let text), nil):
            let isDate: Bool = column.map { $0.kind == .date } ?? (text.utf8.count == 10)
            return spelling.time(text, isDate: isDate).map(JSON.string) ?? self
        case (.decimal, .long), (.decimal, .double), (.int, .double):
            return spelling.number(text, isWhole: column?.kind == .long) ?? self
        case (.array(let items), .list), (.array(let items), nil):
            return .array(items.map { $0.spelled(as: column?.parts[0], spelling) })
        case (.object(let members), nil):
            return .object(members.map { ($0, $1.spelled(as: nil, spelling)) })
        case (.object(let members), .map):
            return .object(
                members.map { ($0, $1.spelled(as: column?.parts[1], spelling)) }
                    .sorted { $0.0.utf8.lexicographicallyPrecedes($1.0.utf8) })
        case (.object(let members), .record):
            let parts: [Column] = column?.parts ?? []
            let placed: [(Int, String, JSON)] = members.filter { $1 != .null }.map { name, member in
                guard let index = parts.firstIndex(where: { $0.sourceNames.contains(name) }) else {
                    return (parts.count, name, member)
                }
                return (index, name, member.spelled(as: parts[index], spelling))
            }
            return .object(placed.sorted { $0.0 < $1.0 }.map { ($1, $2) })
        default: return self
        }
    }
}

extension Column {
    /// Whether it has a time or a double at any depth, to which writers give different texts.
    package var hasSpellings: Bool {
        [.date, .timestamptz, .double].contains(kind) || parts.contains(where: \.hasSpellings)
    }
}

extension Int64 {
    /// Reads any number of JSON, such as `1.0` or `1e3`; nil if it has a fraction, or needs more than 64 bits.
    package init?(wholeNumber text: String) {
        let bytes: [UInt8] = Array(text.utf8)
        guard let (number, isExact) = unsafe Int128.floor(of: bytes.span.bytes, scale: 0), isExact
        else { return nil }
        self.init(exactly: number)
    }
}
