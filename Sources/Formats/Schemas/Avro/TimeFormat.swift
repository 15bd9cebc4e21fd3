package import SchemaCore
import Encoding

/// A logical type for dates and times, and its text by ISO 8601.
package enum TimeFormat: UInt8, CaseIterable, Sendable {
    case date, timeMillis, timeMicros
    case timestampMillis, timestampMicros, timestampNanos
    case localMillis, localMicros, localNanos

    init?(logicalType name: String) {
        let names = [
            "date", "time-millis", "time-micros", "timestamp-millis", "timestamp-micros",
            "timestamp-nanos", "local-timestamp-millis", "local-timestamp-micros",
            "local-timestamp-nanos",
        ]
        guard let index = names.firstIndex(of: name) else { return nil }
        self = Self.allCases[index]
    }

    /// The type that carries it.
    var kind: AvroType.Kind { self == .date || self == .timeMillis ? .int : .long }

    var example: String {
        var writer = JSONWriter()
        write(0, to: &writer)
        return writer.text
    }

    private var hasDate: Bool { self != .timeMillis && self != .timeMicros }
    private var hasZone: Bool {
        self == .timestampMillis || self == .timestampMicros || self == .timestampNanos
    }

    /// The number of fractional digits of the seconds.
    private var places: Int {
        switch self {
        case .date: 0
        case .timeMillis, .timestampMillis, .localMillis: 3
        case .timeMicros, .timestampMicros, .localMicros: 6
        case .timestampNanos, .localNanos: 9
        }
    }

    /// How many of its units one unit of another format has; nil unless that means the same, and is no finer.
    func factor(from other: TimeFormat) -> Int? {
        guard hasDate == other.hasDate, hasZone == other.hasZone,
            (self == .date) == (other == .date),
            places >= other.places
        else { return nil }
        return (other.places..<places).reduce(1) { factor, _ in 10 * factor }
    }

    /// The days of the years 1 to 9999, counted from 1970.
    private static var days: ClosedRange<Int> { -719_162...2_932_896 }

    /// Appends the text of a value, or its number if it lies outside the years 1 to 9999 or outside a day.
    package func write(_ number: Int64, to writer: inout JSONWriter) {
        let (seconds, fraction): (Int, Int) =
            switch places {
            case 0: (Int(number) &* 86_400, 0)
            case 3: Int(number).quotientAndRemainder(dividingByFloored: 1_000)
            case 6: Int(number).quotientAndRemainder(dividingByFloored: 1_000_000)
            default: Int(number).quotientAndRemainder(dividingByFloored: 1_000_000_000)
            }
        let (day, second) = seconds.quotientAndRemainder(dividingByFloored: 86_400)
        guard hasDate ? Self.days.contains(day) : day == 0 else {
            return writer.write(integer: number)
        }
        writer.write("\"")
        if hasDate {
            let date = CivilDate(daysSinceEpoch: day)
            let digits = JSONWriter.eightDigits(
                UInt64(date.year &* 10_000 &+ date.month &* 100 &+ date.day))
            let month: UInt64 = (digits &<< 8) & 0x00ff_ff00_0000_0000
            writer.write(packed: digits & 0xffff_ffff | month | 0x2d00_002d_0000_0000, count: 8)
            // The day, and a T if a time follows.
            writer.write(packed: digits &>> 48 | 0x54_0000, count: self == .date ? 2 : 3)
        }
        if self != .date {
            // The digits are hh0mm0ss, and a colon is a zero plus ten.
            let time = UInt32(truncatingIfNeeded: second)
            let spread: UInt32 = time / 3600 &* 1_000_000 &+ time / 60 % 60 &* 1_000 &+ time % 60
            writer.write(
                packed: JSONWriter.eightDigits(UInt64(spread)) | 0x0a00_000a_0000, count: 8)
            writer.write(".")
            writer.write(digits: UInt64(fraction), width: places)
            if hasZone { writer.write("Z") }
        }
        writer.write("\"")
    }

    /// Parses a date or a time; nil if the text has another format, or more precision than this type.
    ///
    /// A timestamp needs `Z` or an offset, and a local one has neither.
    package func number(from text: String) -> Int64? {
        var scanner = TextScanner(text)
        guard let day = hasDate ? Self.day(&scanner) : 0 else { return nil }
        if self == .date { return scanner.isAtEnd ? Int64(day) : nil }
        guard !hasDate || scanner.take("Tt "), let minutes = Self.minutes(&scanner),
            let second = scanner.take(":") ? scanner.number(below: 60) : 0,
            let fraction = scanner.fraction(places: places),
            let offset = hasZone ? Self.offset(&scanner) : 0, scanner.isAtEnd
        else { return nil }
        let seconds = day * 86_400 + (minutes - offset) * 60 + second
        let units = (0..<places).reduce(Int128(seconds)) { units, _ in units * 10 }
        return Int64(exactly: units + Int128(fraction))
    }

    private static func day(_ scanner: inout TextScanner) -> Int? {
        guard let year = scanner.number(widths: 4...4), scanner.take("-"),
            let month = scanner.number(below: 13), scanner.take("-"),
            let dayOfMonth = scanner.number(below: 32),
            let day = CivilDate(year: year, month: month, day: dayOfMonth)?.daysSinceEpoch
        else { return nil }
        return days.contains(day) ? day : nil
    }

    private static func minutes(_ scanner: inout TextScanner) -> Int? {
        guard let hour = scanner.number(below: 24), scanner.take(":") else { return nil }
        return scanner.number(below: 60).map { hour * 60 + $0 }
    }

    private static func offset(_ scanner: inout TextScanner) -> Int? {
        if scanner.take("Zz") { return 0 }
        if scanner.take("+") { return minutes(&scanner) }
        return scanner.take("-") ? minutes(&scanner).map { -$0 } : nil
    }
}
