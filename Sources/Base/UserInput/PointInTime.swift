package import Syscalls

/// A point in time as people type it, such as `2026-12-01T10:00+01:00`, `1796119200`, `yesterday` or `-90m`.
///
/// A date without a zone is in UTC, as in Kafka's tools.
package struct PointInTime: Equatable, Sendable {
    /// Since 1970.
    package let milliseconds: Int64

    package init(milliseconds: Int64) {
        self.milliseconds = milliseconds
    }

    /// Reads a date, a number since 1970 (`@` before it is ignored), or a time that lies a while back.
    ///
    /// What lies before 1970 becomes 1970: brokers give negative times a meaning of their own.
    package init(_ text: String, now: Timestamp = .now()) throws(InputError) {
        if let relative = Self.relative(text, to: now.rawValue) {
            milliseconds = max(0, relative)
        } else if text.utf8.count == 8, let date = Self.compactDate(text), date > 0 {
            // 20261201 is a date, not a morning in 1970.
            milliseconds = date
        } else if Self.resemblesDate(text) {
            throw text.utf8.count == 8
                ? .noSuchTime
                : InputError("write a date such as 2026-12-01T10:00, or @ before a number")
        } else if let number = Self.sinceEpoch(text.hasPrefix("@") ? text.dropFirst() : text[...]) {
            milliseconds = number
        } else {
            milliseconds = max(0, try Self.date(text))
        }
    }

    private static func compactDate(_ text: String) -> Int64? {
        var rest: Substring = text[...]
        let date: Timestamp? = Timestamp.take("%Y%m%d", from: &rest)
        return rest.isEmpty ? date?.rawValue : nil
    }

    /// Whether digits begin with a year of our time, and end where a month, a day, a minute or a second would.
    ///
    /// As milliseconds they would lie decades from now. Ten digits are left out, because they are seconds.
    private static func resemblesDate(_ text: String) -> Bool {
        [6, 8, 12, 14].contains(text.utf8.count) && UInt64(text) != nil
            && 2010...2099 ~= Int(text.prefix(4)) ?? 0
    }

    /// The forms of ISO 8601, each before those that it begins with.
    private static let formats: [String] = [
        "T%H:%M:%S", " %H:%M:%S", "T%H:%M", " %H:%M", "T%H", "",
    ].map { "%Y-%m-%d" + $0 }

    /// Reads a date, which a time of day and then an offset or the name of a zone may follow.
    private static func date(_ text: String) throws(InputError) -> Int64 {
        var rest: Substring = text.drop { $0 == " " }
        // strptime would take 26-12-01 for a day of the first century.
        guard rest.prefix(while: \.isNumber).count == 4, rest.dropFirst(4).first == "-",
            rest.count(where: { $0 == "-" }) >= 2
        else { throw .notDate }
        for format in formats {
            guard let shown = Timestamp.take(format, from: &rest) else { continue }
            let zone: Substring = rest.split(separator: " ").joined(separator: " ")[...]
            if ["", "UTC", "GMT"].contains(zone) { return shown.rawValue }
            if let time = shown.shown(atOffset: zone) { return time.rawValue }
            guard rest.first == " ", zone.first?.isLetter == true else { throw .notDate }
            return shown.rawValue - (try secondsAhead(of: String(zone), when: shown)) * 1000
        }
        throw .noSuchTime
    }

    private static func secondsAhead(
        of zone: String, when shown: Timestamp
    ) throws(InputError) -> Int64 {
        if let seconds = LocalTime.secondsAhead(of: zone, when: shown.rawValue / 1000) {
            return seconds
        }
        guard FileSystem.exists(LocalTime.zoneDirectory) else {
            throw InputError(
                "\(LocalTime.zoneDirectory) is missing, where time zones are; write an offset such as +01:00"
            )
        }
        throw InputError(
            "\(LocalTime.zoneDirectory) has no time zone \(zone); write one such as Europe/Berlin or +01:00"
        )
    }

    /// Reads `now`, `now-1h`, `-1h`, `1 hour ago`, `today` and `yesterday`.
    private static func relative(_ text: String, to now: Int64) -> Int64? {
        let day: Int64 = 86_400_000
        switch text {
        case "now": return now
        case "today": return now - now % day
        case "yesterday": return now - now % day - day
        default:
            var length = text[...]
            for prefix in ["now", "-"] where length.hasPrefix(prefix) {
                length = length.dropFirst(prefix.count)
            }
            if length.hasSuffix(" ago") { length = length.dropLast(4) }
            return (try? LengthOfTime(String(length))).map { now - $0.milliseconds }
        }
    }

    /// For help texts and errors.
    package static let forms =
        "2026-12-01, 2026-12-01T10:00+01:00, seconds or milliseconds since 1970, or 90m for 90 minutes ago"

    /// Reads seconds, milliseconds, microseconds or nanoseconds since 1970, chosen by the number's size.
    ///
    /// 10^8 seconds is in 1973 and 10^11 is after the year 5000; each finer unit starts a thousand times higher.
    /// Numbers below 10^8 are milliseconds, because tests give records such timestamps.
    private static func sinceEpoch(_ text: Substring) -> Int64? {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard let number = Int64(parts[0]), number >= 0, parts[0].first != "+" else { return nil }
        let isSeconds = 100_000_000..<100_000_000_000 ~= number
        if parts.count == 2, isSeconds, let fraction = Self.thousandths(parts[1]) {
            return number * 1000 + fraction
        }
        guard parts.count == 1 else { return nil }
        switch number {
        case 100_000_000..<100_000_000_000: return number * 1000
        case ..<100_000_000_000_000: return number
        case ..<100_000_000_000_000_000: return number / 1000
        default: return number / 1_000_000
        }
    }

    /// The first three digits after the point.
    private static func thousandths(_ digits: Substring) -> Int64? {
        guard !digits.isEmpty, digits.utf8.allSatisfy({ 0x30...0x39 ~= $0 }) else { return nil }
        return Int64((digits + "00").prefix(3))
    }
}

/// Why a value on the command line was not accepted, to be printed after the value.
package struct InputError: Error, Equatable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }

    /// The text is no date at all.
    package static let notDate = InputError("write \(PointInTime.forms)")

    /// A date such as 30 February.
    static let noSuchTime = InputError("this date or time does not exist")
}
