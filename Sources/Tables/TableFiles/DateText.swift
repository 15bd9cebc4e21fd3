import Avro
import Encoding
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

    /// The microseconds since 1970, and the nanoseconds beyond them; a time without a zone counts as one in UTC.
    private let instant: (micros: Int, nanos: Int)
    let hasTime: Bool
    let hasZone: Bool
    private(set) var layout: Layout = .evident

    private static let months: [[UInt8]] =
        "january february march april may june july august september october november december"
        .utf8.split(separator: 0x20).map(Array.init)

    init?(_ text: RawSpan, order: FileOptions.DateOrder?) {
        guard 8...64 ~= text.byteCount else { return nil }
        guard text.index(of: "-") != 4 || !text.has("-", at: 7) else {
            self.init(iso: text)
            return
        }
        var layout: Layout = .evident
        var iso: JSONWriter = JSONWriter()
        guard let end = Self.date(in: text, order, &layout, to: &iso) else { return nil }
        Self.time(in: text.extracting(droppingFirst: end), to: &iso)
        self.init(iso: iso.bytes)
        self.layout = layout
    }

    private init?(iso text: RawSpan) {
        guard let nanos = TimeText.instant(text) else { return nil }
        // Dividing 128 bits is slow, and only years far from ours need them.
        if let small = Int(exactly: nanos) {
            instant = (small / 1000, small % 1000)
        } else {
            instant = (Int(nanos / 1000), Int(nanos % 1000))
        }
        hasTime = text.byteCount > 15 && text.has(":", at: 13)
        // Only digits, the colon behind them in ASCII, and a decimal mark belong to the time.
        var end: Int = 16
        while text[at: end] &- 0x30 <= 10 || text[at: end] | 2 == 0x2e { end += 1 }
        hasZone = hasTime && end < text.byteCount
    }

    /// Writes the date at the front of a text as ISO 8601 has it, and returns its end; nil if its order is not known.
    private static func date(
        in text: RawSpan, _ order: FileOptions.DateOrder?, _ layout: inout Layout,
        to iso: inout JSONWriter
    ) -> Int? {
        var parts: InlineArray<3, (number: Int, width: Int)> = .init(repeating: (0, 0))
        var (index, namePosition): (Int, Int?) = (0, nil)
        // The character between the numbers; zero unless it is the same single one.
        var separator: UInt8 = 0
        for position in 0..<3 {
            let gap: Int = index
            while position > 0, text[at: index] == 0x20 || 0x2c...0x2f ~= text[at: index] {
                index += 1
            }
            let isSame: Bool = index == gap + 1 && (position == 1 || text[at: gap] == separator)
            separator = isSame ? text[at: gap] : 0
            let start: Int = index
            index = text.endOfDigits(from: start)
            guard index - start <= 4 else { return nil }
            parts[position].width = index - start
            for place in start..<index {
                parts[position].number = parts[position].number * 10 + Int(text[at: place] & 15)
            }
            guard index == start else { continue }
            while (text[at: index] | 0x20) &- 0x61 < 26 { index += 1 }
            let name: [UInt8] = (start..<index).map { text[at: $0] | 0x20 }
            guard name.count >= 3, position < 2, namePosition == nil,
                let month = months.firstIndex(where: { $0.starts(with: name) })
            else { return nil }
            parts[position] = (month + 1, 2)
            namePosition = position
        }
        // Without a name, it is a hyphen, a dot or a slash.
        guard namePosition != nil || separator >= 0x2d else { return nil }
        if parts[0].width != 4 {
            let isDotted: Bool = separator == UInt8(ascii: ".")
            if namePosition == nil { layout = isDotted ? .dotted : .ordered }
            guard
                let order = namePosition.map({ $0 == 0 ? .mdy : .dmy }) ?? order
                    ?? (isDotted ? .dmy : nil)
            else { return nil }
            parts.swapAt(0, 2)
            if order == .mdy { parts.swapAt(1, 2) }
        }
        guard parts[0].width == 4, parts[1].width <= 2, parts[2].width <= 2 else { return nil }
        for position in 0..<3 {
            if position > 0 { iso.write("-") }
            iso.write(digits: UInt64(parts[position].number), width: position == 0 ? 4 : 2)
        }
        return index
    }

    /// Writes what follows a date, such as `, 5:30 PM`, as ISO 8601 has it.
    private static func time(in given: RawSpan, to iso: inout JSONWriter) {
        let text: RawSpan = given.extracting(droppingFirst: given.has(",", at: 0) ? 1 : 0)
        let colon: Int = text.endOfDigits(from: 1)
        guard 2...3 ~= colon, text.has(":", at: colon) else { return iso.write(verbatim: text) }
        var hour: UInt8 = (colon == 3 ? text[at: 1] & 15 : 0) * 10 + text[at: colon - 1] & 15
        var end: Int = text.byteCount
        let half: Unicode.Scalar = Unicode.Scalar(text[at: end - 2] | 0x20)
        if half == "a" || half == "p", text[at: end - 1] | 0x20 == UInt8(ascii: "m"), 1...12 ~= hour
        {
            hour = hour % 12 + (half == "p" ? 12 : 0)
            end -= text.has(" ", at: end - 3) ? 3 : 2
        }
        iso.write(verbatim: text.extracting(first: 1))
        iso.write(digits: UInt64(hour), width: 2)
        iso.write(verbatim: text.extracting(colon..<end))
    }

    /// Whether it has digits that a time in microseconds would lose.
    var hasNanoseconds: Bool { instant.nanos != 0 }

    /// Appends its date; false unless it is midnight.
    func writeDate(to json: inout JSONWriter) -> Bool {
        let (days, rest): (Int, Int) = instant.micros.quotientAndRemainder(
            dividingBy: 86_400_000_000)
        guard rest == 0, !hasNanoseconds else { return false }
        TimeFormat.date.write(Int64(days), to: &json)
        return json.last == UInt8(ascii: "\"")
    }

    /// Appends its text by ISO 8601, without zeros that a field of a coarser unit would refuse; false if it is out of range.
    func writeTime(withZone: Bool, to json: inout JSONWriter) -> Bool {
        if hasNanoseconds {
            guard let nanos = Int64(exactly: Int128(instant.micros) * 1000 + Int128(instant.nanos))
            else { return false }
            TimeFormat.localNanos.write(nanos, to: &json)
        } else {
            TimeFormat.localMicros.write(Int64(instant.micros), to: &json)
        }
        guard json.last == UInt8(ascii: "\"") else { return false }
        repeat { json.truncate(to: json.count - 1) } while json.last == 0x30
        if json.last == UInt8(ascii: ".") { json.truncate(to: json.count - 1) }
        if withZone { json.write("Z") }
        json.write("\"")
        return true
    }
}
