import Encoding

/// Reads dates and times of ISO 8601 and of SQL as nanoseconds, without allocating.
///
/// The connectors' `TimeText.java` accepts the same spellings, and the tests of both read `time-spellings.tsv`.
package enum TimeText {
    static var second: Int { 1_000_000_000 }
    static var day: Int { 86_400 * second }

    /// The time since 1970 of `2026-12-01` or `2026-12-01T10:00:00.5+01:00`; without a zone it is UTC.
    package static func instant(_ text: RawSpan) -> Int128? {
        guard let century = pair(text, 0), let year = pair(text, 2), text.has("-", at: 4),
            let month = pair(text, 5), text.has("-", at: 7), let dayOfMonth = pair(text, 8),
            let date = CivilDate(year: century * 100 + year, month: month, day: dayOfMonth)
        else { return nil }
        let midnight = Int128(date.daysSinceEpoch) * Int128(day)
        guard text[at: 10] | 0x20 == UInt8(ascii: "t") || text.has(" ", at: 10) else {
            return zone(text, 10) == 0 ? midnight : nil
        }
        return timeOfDay(text.extracting(droppingFirst: 11)).map { midnight + $0 }
    }

    /// The time since midnight in UTC of `10:15` or `10:15:30.5Z`.
    package static func timeOfDay(_ text: RawSpan) -> Int128? {
        guard let hour = pair(text, 0), hour < 24, text.has(":", at: 2),
            let minute = pair(text, 3), minute < 60
        else { return nil }
        var time = (hour * 60 + minute) * 60 * second
        var end = 5
        if text.has(":", at: end) {
            // A leap second counts as the second after it.
            guard let seconds = pair(text, 6), seconds <= 60 else { return nil }
            time += seconds * second
            end = text.has(".", at: 8) || text.has(",", at: 8) ? text.endOfDigits(from: 9) : 8
            guard end != 9 else { return nil }
            var unit = second
            for place in 9..<max(end, 9) {
                unit /= 10
                time += unit * Int(text[at: place] & 15)
            }
        }
        return zone(text, end).map { Int128(time - $0 * 60 * second) }
    }

    /// The minutes of the offset that ends the text: none, `Z`, `UTC`, `+01`, `+0100` or `+01:00`.
    ///
    /// A space may precede it, and Java's name of a zone may follow it in brackets.
    private static func zone(_ whole: RawSpan, _ first: Int) -> Int? {
        guard first < whole.byteCount else { return 0 }
        var end: Int = whole.byteCount
        if whole.has("]", at: end - 1) {
            end = first
            while end < whole.byteCount, !whole.has("[", at: end) { end += 1 }
        }
        let text: RawSpan = whole.extracting(first: end)
        let start: Int = text.has(" ", at: first) ? first + 1 : first
        let count = text.byteCount - start
        if count == 1 && text[at: start] | 0x20 == UInt8(ascii: "z")
            || count == 3 && text.extracting(droppingFirst: start).spells("UTC")
        {
            return 0
        }
        let sign = text.has("+", at: start) ? 1 : text.has("-", at: start) ? -1 : 0
        guard sign != 0, let hours = pair(text, start + 1), hours < 24,
            count == 3 || count == (text.has(":", at: start + 3) ? 6 : 5),
            let minutes = count == 3 ? 0 : pair(text, text.byteCount - 2), minutes < 60
        else { return nil }
        return sign * (hours * 60 + minutes)
    }

    private static func pair(_ text: RawSpan, _ start: Int) -> Int? {
        let tens = text[at: start] &- 0x30
        let ones = text[at: start + 1] &- 0x30
        return tens < 10 && ones < 10 ? Int(tens * 10 + ones) : nil
    }
}
