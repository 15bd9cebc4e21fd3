import Avro
import Fields
import SchemaCore

/// A date or a time as a file writes it: by ISO 8601, as `2026/04/03` or `03.04.2026`, or in an order that the user has named.
struct DateText {
    /// Nanoseconds since 1970; a time without a zone counts as one in UTC.
    let instant: Int128
    let hasTime: Bool
    let hasZone: Bool

    init?(_ text: String, order: FileOptions.DateOrder?) {
        guard 8...64 ~= text.utf8.count, 0x30...0x39 ~= text.utf8.first ?? 0 else { return nil }
        let bytes: [UInt8] = Self.standard(Array(text.utf8), order)
        guard let instant = unsafe TimeText.instant(bytes.span.bytes) else { return nil }
        self.instant = instant
        hasTime = bytes.count > 15 && bytes[13] == UInt8(ascii: ":")
        // Only digits, the colon behind them in ASCII, and a decimal mark belong to the time.
        hasZone =
            hasTime && bytes[16...].contains { !(0x30...0x3a ~= $0 || $0 == 0x2c || $0 == 0x2e) }
    }

    /// Brings the date into the order and the widths of ISO 8601, unless its order is not known.
    private static func standard(_ bytes: [UInt8], _ order: FileOptions.DateOrder?) -> [UInt8] {
        guard
            bytes[4] != UInt8(ascii: "-") || bytes[7] != UInt8(ascii: "-")
                || bytes[0...3].contains(UInt8(ascii: "-"))
        else { return bytes }
        let date: ArraySlice<UInt8> = bytes.prefix { $0 != 0x20 && $0 != UInt8(ascii: "T") }
        guard let separator = date.first(where: "-/.".utf8.contains),
            case var parts = date.split(separator: separator, omittingEmptySubsequences: false),
            parts.count == 3
        else { return bytes }
        if parts[0].count != 4 {
            // Wherever dates have dots, the day comes first.
            guard let order = order ?? (separator == UInt8(ascii: ".") ? .dmy : nil) else {
                return bytes
            }
            parts = order == .dmy ? parts.reversed() : [parts[2], parts[0], parts[1]]
        }
        var time: ArraySlice<UInt8> = bytes[date.endIndex...]
        if time.dropFirst(2).first == UInt8(ascii: ":") {
            time.insert(0x30, at: time.startIndex + 1)
        }
        return Array(
            parts.map { $0.count == 1 ? [0x30] + $0 : $0 }.joined(separator: [UInt8(ascii: "-")]))
            + time
    }

    /// Whether it has digits that a time in microseconds would lose.
    var hasNanoseconds: Bool { !instant.isMultiple(of: 1000) }

    /// Its date; nil unless it is midnight.
    var date: String? {
        let (days, rest) = instant.quotientAndRemainder(dividingBy: 86_400_000_000_000)
        return rest == 0 ? Self.text(of: Int64(days), as: .date) : nil
    }

    /// Its text by ISO 8601, without zeros that a field of a coarser unit would refuse; nil if it is out of range.
    func time(withZone: Bool) -> String? {
        guard let number = Int64(exactly: hasNanoseconds ? instant : instant / 1000) else {
            return nil
        }
        var text: String = Self.text(of: number, as: hasNanoseconds ? .localNanos : .localMicros)
        while text.utf8.last == 0x30 { text.removeLast() }
        if text.utf8.last == UInt8(ascii: ".") { text.removeLast() }
        return withZone ? text + "Z" : text
    }

    private static func text(of number: Int64, as format: TimeFormat) -> String {
        var writer: JSONWriter = JSONWriter()
        format.write(number, to: &writer)
        return String(decoding: writer.text.utf8.dropFirst().dropLast(), as: UTF8.self)
    }
}
