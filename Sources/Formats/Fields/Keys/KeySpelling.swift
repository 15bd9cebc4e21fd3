import Avro
package import Encoding
import SchemaCore

/// A way to write the times and the numbers of a key in JSON, which has several texts for one value.
package struct KeySpelling: Equatable, Sendable {
    private let separator: String
    /// A bit for each length that the time of day may have, such as 5 for `10:00`; the shortest that holds it is taken.
    private let lengths: UInt32
    private var decimalMark: String = "."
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

    /// The length of `10:00:00.000000000`.
    private static let maxLength: Int = 18

    /// `places` are the numbers of digits that the fraction of a second may have.
    private init(separator: String, places: [Int], zone: String, hasPoint: Bool) {
        (self.separator, self.zone, self.hasPoint) = (separator, zone, hasPoint)
        lengths = places.reduce(0) { $0 | 1 << ($1 == 0 ? 8 : 9 + $1) }
    }

    /// Finds the spelling of a time, and allocates only for the name of a zone; nil if the text is no time.
    init?(of text: RawSpan) {
        guard TimeText.instant(text) != nil else { return nil }
        let hasClock: Bool = text[at: 13] == UInt8(ascii: ":") && text[at: 11] &- 0x30 < 10
        let start: Int = hasClock ? 11 : 10
        var end: Int = start
        // The digits, the colon, the point and the comma.
        while hasClock, 0x30...0x3a ~= text[at: end] || text[at: end] | 2 == 0x2e { end += 1 }
        guard end - start <= Self.maxLength else { return nil }
        separator = text.extracting(10..<start).string
        lengths = 1 << (end - start)
        zone = text.extracting(droppingFirst: end).string
        hasPoint = false
        if end > 19 { decimalMark = text.extracting(19..<20).string }
    }

    /// Tells without allocating that ``usual`` leaves a plain value as it is; it may miss some.
    static func isUsual(_ value: RawSpan, as kind: Column.Kind?) -> Bool {
        let zone: Int = value.byteCount - 2
        switch kind {
        case .date: return value.byteCount == 12
        case .double: return false
        case .timestamptz:
            // The positions count the quotation mark, and a leap second is written as the next one.
            guard value.has("T", at: 11), value.has(":", at: 17), !value.has("6", at: 18),
                value.has("Z", at: zone)
            else { return false }
            return zone == 20
                || value.has(".", at: 20) && value.endOfDigits(from: 21) == zone && zone <= 30
                    && zone % 3 == 0 && !value.extracting(zone - 3..<zone).spells("000")
        default: return true
        }
    }

    /// Nil if the text is no time, or if this spelling cannot hold it.
    fileprivate func time(_ text: String, isDate: Bool) -> String? {
        let bytes: [UInt8] = Array(text.utf8)
        let epoch: [UInt8] = Array("1970-01-01T00:00\(isDate ? "" : zone)".utf8)
        guard let utc = unsafe TimeText.instant(bytes.span.bytes),
            let shift = unsafe TimeText.instant(epoch.span.bytes)
        else { return nil }
        let instant: Int128 = utc - shift
        let second: Int128 = Int128(TimeText.second)
        let nanos: Int128 = (instant % second + second) % second
        var writer: JSONWriter = JSONWriter()
        TimeFormat.localMillis.write(Int64((instant - nanos) / 1_000_000), to: &writer)
        let parts: [Substring] = writer.text.dropFirst().prefix(19).split(separator: "T")
        let digits: Substring = String(second + nanos).dropFirst()
        guard parts.count == 2 else { return nil }
        let clock: String = "\(parts[1])\(decimalMark)\(digits)"
        let needed: Int = clock.utf8.reversed().drop { !(0x31...0x39 ~= $0) }.count
        guard let length = (needed...Self.maxLength).first(where: { lengths >> $0 & 1 == 1 })
        else { return nil }
        return isDate ? String(parts[0]) : "\(parts[0])\(separator)\(clock.prefix(length))\(zone)"
    }

    fileprivate func number(_ text: String, isWhole: Bool) -> JSON? {
        guard !isWhole else { return DecimalNumber(text)?.integer.map(JSON.int) }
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
