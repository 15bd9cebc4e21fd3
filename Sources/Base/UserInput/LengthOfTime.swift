/// A length of time as people type it: `90m`, `1h30m`, `2 days`, or ISO 8601 (`PT90M`).
package struct LengthOfTime: Equatable, Sendable {
    package let milliseconds: Int64

    package init(seconds: Int64) {
        milliseconds = seconds * 1000
    }

    /// Such as `1h 05m` or `40s`.
    package var words: String {
        let hours = milliseconds / 3_600_000
        let minutes = milliseconds / 60_000 % 60
        let seconds = milliseconds / 1000 % 60
        func padded(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
        if hours > 0 { return "\(hours)h \(padded(minutes))m" }
        return minutes > 0 ? "\(minutes)m \(padded(seconds))s" : "\(seconds)s"
    }

    /// Reads a duration for an option where a bare number means seconds.
    package static func inSeconds(_ text: String) throws(InputError) -> LengthOfTime {
        try LengthOfTime(text, unit: 1000)
    }

    private typealias Unit = (names: [String], milliseconds: Double)

    private static let units: [Unit] = [
        (["w", "week", "weeks"], 604_800_000), (["d", "day", "days"], 86_400_000),
        (["h", "hr", "hrs", "hour", "hours"], 3_600_000),
        (["m", "min", "mins", "minute", "minutes"], 60_000),
        (["s", "sec", "secs", "second", "seconds"], 1000),
        (["ms", "millis", "millisecond", "milliseconds"], 1),
    ]

    private static let isoDates: [Unit] = [(["W"], 604_800_000), (["D"], 86_400_000)]
    private static let isoTimes: [Unit] = [(["H"], 3_600_000), (["M"], 60_000), (["S"], 1000)]

    /// Reads a length of time; a bare number counts `unit` milliseconds, and without one it is an error.
    package init(_ text: String, unit: Int64? = nil) throws(InputError) {
        let sum: Double?
        if let unit, let number = Int64(text) {
            sum = Double(number) * Double(unit)
        } else if text.uppercased().hasPrefix("P") {
            sum = Self.iso(text.uppercased().dropFirst())
        } else {
            sum = Self.sum(text[...], Self.units)
        }
        guard let sum, 0..<1e15 ~= sum else {
            throw InputError("write a duration such as 90s, 15m, 1h30m, 2d or PT90M")
        }
        milliseconds = Int64(sum.rounded())
    }

    private static func iso(_ text: Substring) -> Double? {
        let parts = text.split(separator: "T", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2 else { return sum(text, isoDates) }
        guard let time = sum(parts[1], isoTimes) else { return nil }
        return parts[0].isEmpty ? time : sum(parts[0], isoDates).map { $0 + time }
    }

    /// Numbers with their units, the larger units first; nil for anything else.
    private static func sum(_ text: Substring, _ units: [Unit]) -> Double? {
        var rest = text.drop { $0 == " " }
        var units = units[...]
        var sum = 0.0
        repeat {
            let digits = rest.prefix { "0"..."9" ~= $0 || $0 == "." || $0 == "," }
            rest = rest.dropFirst(digits.count).drop { $0 == " " }
            let name = rest.prefix { $0.isLetter }
            rest = rest.dropFirst(name.count).drop { $0 == " " || $0 == "," }
            // In many countries a comma stands before the fraction.
            guard let number = Double(String(digits.map { $0 == "," ? "." : $0 })),
                let place = units.firstIndex(where: { Self.has($0, String(name)) })
            else { return nil }
            sum += number * units[place].milliseconds
            units = units[(place + 1)...]
        } while !rest.isEmpty
        return sum
    }

    /// Whether the unit has the name, in small letters or capitals; `M` alone could be months.
    private static func has(_ unit: Unit, _ name: String) -> Bool {
        unit.names.contains(name) || name != "M" && unit.names.contains(name.lowercased())
    }
}
