import CShims
import Glibc

extension Timestamp {
    /// The time in UTC, in a format of strftime(3).
    package func formatted(as format: String) -> String {
        var seconds: time_t = time_t(rawValue / 1000 - (rawValue % 1000 < 0 ? 1 : 0))
        var fields: tm = unsafe tm()
        unsafe gmtime_r(&seconds, &fields)
        return unsafe String(unsafeUninitializedCapacity: 64) { room in
            unsafe room.withMemoryRebound(to: CChar.self) { room in
                unsafe room.baseAddress.map { unsafe strftime($0, room.count, format, &fields) }
                    ?? 0
            }
        }
    }

    /// Takes a time in a format of strptime(3) from the front of a text; nil also for a day such as 30 February.
    ///
    /// Fields that the format lacks are those of 1970-01-01T00:00:00Z. A final `%S` may have a fraction.
    package static func take(_ format: String, from text: inout Substring) -> Timestamp? {
        var fields: tm = unsafe tm()
        unsafe fields.tm_year = 70
        unsafe fields.tm_mday = 1
        let count: Int = unsafe shims_parse_time(String(text), format, &fields)
        let (day, secondsAhead) = unsafe (fields.tm_mday, fields.tm_gmtoff)
        // A leap second would move on to the next day.
        unsafe fields.tm_sec = min(fields.tm_sec, 59)
        var milliseconds: Int64 = unsafe Int64(timegm(&fields) - secondsAhead) * 1000
        guard count >= 0, unsafe fields.tm_mday == day else { return nil }
        text = Substring(text.utf8.dropFirst(count))
        let fraction: Substring = text.dropFirst().prefix { $0.isASCII && $0.isNumber }
        if format.hasSuffix("%S"), text.first == "." || text.first == ",", !fraction.isEmpty {
            milliseconds += Int64((fraction + "00").prefix(3)) ?? 0
            text = text[fraction.endIndex...]
        }
        return Timestamp(rawValue: milliseconds)
    }

    /// Reads a text that is an offset such as `+01:00`, or `Z`, and returns the time at which its clocks show this one.
    package func shown(atOffset text: Substring) -> Timestamp? {
        var rest: Substring = text
        guard let start = Self.take("%z", from: &rest), rest.isEmpty else { return nil }
        return Timestamp(rawValue: rawValue + start.rawValue)
    }
}
