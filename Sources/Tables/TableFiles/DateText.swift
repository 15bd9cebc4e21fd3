import Avro
import Fields
import SchemaCore

/// A date or a time as a file writes it: by ISO 8601, as `2026/04/03`, `03.04.2026` or `3 Apr 2026`, or in a known order of day and month.
struct DateText {
    /// What decides which of its numbers is the day.
    enum Layout {
        /// The year comes first, or the month has a name.
        case evident
        /// Wherever dates have dots, the day comes first, unless an order is given.
        case dotted
        case ordered
    }

    /// Nanoseconds since 1970; a time without a zone counts as one in UTC.
    let instant: Int128
    let hasTime: Bool
    let hasZone: Bool
    private(set) var layout: Layout = .evident

    private static let months: [[UInt8]] =
        "january february march april may june july august september october november december"
        .utf8.split(separator: 0x20).map(Array.init)

    init?(_ text: String, order: FileOptions.DateOrder?) {
        guard 8...64 ~= text.utf8.count else { return nil }
        var bytes: [UInt8] = Array(text.utf8)
        if bytes[4] != UInt8(ascii: "-") || bytes[7] != UInt8(ascii: "-")
            || bytes[0...3].contains(UInt8(ascii: "-"))
        {
            guard let (date, rest) = Self.date(in: bytes[...], order, &layout) else { return nil }
            bytes = date + Self.time(in: rest)
        }
        guard let instant = unsafe TimeText.instant(bytes.span.bytes) else { return nil }
        self.instant = instant
        hasTime = bytes.count > 15 && bytes[13] == UInt8(ascii: ":")
        // Only digits, the colon behind them in ASCII, and a decimal mark belong to the time.
        hasZone =
            hasTime && bytes[16...].contains { !(0x30...0x3a ~= $0 || $0 == 0x2c || $0 == 0x2e) }
    }

    /// Brings the date at the front of a text into the order and the widths of ISO 8601; nil if its order is not known.
    private static func date(
        in text: ArraySlice<UInt8>, _ order: FileOptions.DateOrder?, _ layout: inout Layout
    ) -> (date: [UInt8], rest: ArraySlice<UInt8>)? {
        var rest: ArraySlice<UInt8> = text
        func take(while isPart: (UInt8) -> Bool) -> ArraySlice<UInt8> {
            let part: ArraySlice<UInt8> = rest.prefix(while: isPart)
            rest = rest[part.endIndex...]
            return part
        }
        var parts: [ArraySlice<UInt8>] = []
        var separators: [ArraySlice<UInt8>] = []
        var namePosition: Int?
        for position in 0..<3 {
            if position > 0 { separators.append(take(while: " ,-./".utf8.contains)) }
            parts.append(take { $0 &- 0x30 < 10 })
            guard parts[position].isEmpty else { continue }
            let name: [UInt8] = take { ($0 | 0x20) &- 0x61 < 26 }.map { $0 | 0x20 }
            guard name.count >= 3, position < 2, namePosition == nil,
                let month = months.firstIndex(where: { $0.starts(with: name) })
            else { return nil }
            parts[position] = ArraySlice(String(month + 1).utf8)
            namePosition = position
        }
        guard
            namePosition != nil
                || separators[0] == separators[1] && separators[0].count == 1
                    && separators[0].allSatisfy("-./".utf8.contains)
        else { return nil }
        if parts[0].count != 4 {
            let isDotted: Bool = separators[0].first == UInt8(ascii: ".")
            if namePosition == nil { layout = isDotted ? .dotted : .ordered }
            guard
                let order = namePosition.map({ $0 == 0 ? .mdy : .dmy }) ?? order
                    ?? (isDotted ? .dmy : nil)
            else { return nil }
            parts = order == .dmy ? parts.reversed() : [parts[2], parts[0], parts[1]]
        }
        let padded: [ArraySlice<UInt8>] = parts.map { $0.count == 1 ? [0x30] + $0 : $0 }
        return (Array(padded.joined(separator: [UInt8(ascii: "-")])), rest)
    }

    /// Brings what follows a date, such as `, 5:30 PM`, into the form of ISO 8601.
    private static func time(in text: ArraySlice<UInt8>) -> [UInt8] {
        var time: [UInt8] = Array(text.dropFirst(text.first == UInt8(ascii: ",") ? 1 : 0))
        if time.dropFirst(2).first == UInt8(ascii: ":") { time.insert(0x30, at: 1) }
        guard time.count > 7,
            let half = ["am", "pm"].firstIndex(where: {
                $0.utf8.elementsEqual(time.suffix(2).lazy.map { $0 | 0x20 })
            }), let hour = UInt8(String(decoding: time[1...2], as: UTF8.self)), 1...12 ~= hour
        else { return time }
        time.removeLast(time[time.count - 3] == 0x20 ? 3 : 2)
        let whole: UInt8 = hour % 12 + 12 * UInt8(half)
        time[1...2] = [0x30 + whole / 10, 0x30 + whole % 10]
        return time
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
