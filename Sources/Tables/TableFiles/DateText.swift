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
        let given: [UInt8] = unsafe text.withUnsafeBytes { unsafe Array($0) }
        guard let (date, rest) = Self.date(in: given[...], order, &layout) else { return nil }
        let bytes: [UInt8] = date + Self.time(in: rest)
        self.init(iso: unsafe bytes.span.bytes)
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
