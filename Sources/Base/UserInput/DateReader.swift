import Syscalls
import Telemetry

/// Reads a date as people and programs write it, with a time of day and a zone in any order.
///
/// Examples are `2026-12-01T10:00+01:00`, `1.12.2026 10:00 Europe/Berlin` and what date(1) prints. There is no list of
/// formats: the reader takes one number or word at a time, and assigns it to the first missing field that its shape
/// fits. A date whose day and month could be swapped (`12/01/2026`) is an error.
struct DateReader {
    private var scanner: DateScanner
    private var year: Int?
    private var month: Int?
    private var day: Int?
    private var clock: (hour: Int, minute: Int, second: Int, thousandth: Int64)?
    private var zone: Zone?

    private enum Zone {
        /// Ahead of UTC.
        case minutes(Int)
        case name(String)
    }

    private static let months = [
        "january", "february", "march", "april", "may", "june", "july", "august", "september",
        "october", "november", "december",
    ]
    private static let weekdays = [
        "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday",
    ]

    /// The milliseconds since 1970.
    static func milliseconds(of text: String) throws(InputError) -> Int64 {
        var reader = DateReader(scanner: DateScanner(text))
        while true {
            while reader.scanner.any(of: " ,_[]") != nil {}
            guard !reader.scanner.rest.isEmpty else { return try reader.milliseconds() }
            try reader.readPart()
        }
    }

    private init(scanner: DateScanner) {
        self.scanner = scanner
    }

    private mutating func readPart() throws(InputError) {
        if scanner.isAtDigit {
            try readNumber()
        } else if scanner.isAtLetter {
            try readWord()
        } else {
            zone = .minutes(try offset())
        }
    }

    private mutating func readNumber() throws(InputError) {
        let digits = scanner.digits()
        guard let number = Int(digits) else { throw .notDate }
        if scanner.skip(":") {
            try readClock(hour: number)
        } else if day == nil, let separator = scanner.any(of: "-/.") {
            try readDate(digits, number, separator)
        } else if day == nil, digits.count == 8 {
            year = number / 10_000
            month = number / 100 % 100
            day = number % 100
        } else if day == nil, digits.count <= 2 {
            day = number
        } else if year == nil, digits.count == 4 {
            year = number
        } else if clock == nil, [1, 2, 4, 6].contains(digits.count) {
            let parts = [number / 10_000, number / 100 % 100, number % 100]
                .suffix((digits.count + 1) / 2)
            clock = (parts[parts.startIndex], 0, 0, 0)
            if parts.count > 1 { clock?.minute = parts[parts.startIndex + 1] }
            if parts.count > 2 { clock?.second = parts[parts.startIndex + 2] }
        } else {
            throw .notDate
        }
    }

    /// Reads month and year after a day, or month and day after a year.
    private mutating func readDate(
        _ first: Substring, _ number: Int, _ separator: Character
    ) throws(InputError) {
        let isNamed = scanner.isAtLetter
        month = isNamed ? Self.place(of: scanner.word(), in: Self.months) : scanner.number(2)
        guard month != nil, scanner.skip(separator) else { throw .notDate }
        let last = scanner.digits()
        if first.count == 4, 1...2 ~= last.count {
            year = number
            day = Int(last)
        } else if first.count <= 2, last.count == 4, separator == "." || isNamed {
            year = Int(last)
            day = number
            // The log of a web server has 01/Dec/2026:10:00:00.
            _ = scanner.skip(":")
        } else {
            throw .notDate
        }
    }

    private mutating func readClock(hour: Int) throws(InputError) {
        guard clock == nil, let minute = scanner.number(2) else { throw .notDate }
        var second = 0
        var thousandth: Int64 = 0
        if scanner.skip(":") {
            guard let number = scanner.number(2) else { throw .notDate }
            second = number
            if scanner.any(of: ".,") != nil {
                guard let fraction = PointInTime.thousandths(scanner.digits()) else {
                    throw .notDate
                }
                thousandth = fraction
            }
        }
        clock = (hour, minute, second, thousandth)
    }

    private mutating func readWord() throws(InputError) {
        var ahead = scanner
        let word = ahead.word()
        if word.lowercased() == "t", day != nil, ahead.isAtDigit {
            scanner = ahead
        } else if month == nil, let found = Self.place(of: word, in: Self.months) {
            month = found
            scanner = ahead
        } else if Self.place(of: word, in: Self.weekdays) != nil {
            scanner = ahead
        } else if ["am", "pm"].contains(word.lowercased()), let hour = clock?.hour {
            guard 1...12 ~= hour else { throw .noSuchTime }
            clock?.hour = hour % 12 + (word.lowercased() == "pm" ? 12 : 0)
            scanner = ahead
        } else if ["Z", "UTC", "GMT"].contains(word.uppercased()) {
            scanner = ahead
            let hasOffset = scanner.rest.first == "+" || scanner.rest.first == "-"
            zone = .minutes(hasOffset ? try offset() : 0)
        } else {
            zone = .name(scanner.word(and: "0123456789/_+-"))
        }
    }

    /// The minutes ahead of UTC, such as `+01:00`.
    private mutating func offset() throws(InputError) -> Int {
        guard year != nil, let sign = scanner.any(of: "+-"), let hours = scanner.number(2),
            hours <= 18
        else { throw .notDate }
        let hasColon = scanner.skip(":")
        let minutes = scanner.number(2)
        guard minutes != nil || !hasColon, minutes ?? 0 < 60 else { throw .notDate }
        let offset = hours * 60 + (minutes ?? 0)
        return sign == "-" ? -offset : offset
    }

    private func milliseconds() throws(InputError) -> Int64 {
        guard let year, let month, let day else { throw .notDate }
        let (hour, minute, second, thousandth) = clock ?? (0, 0, 0, 0)
        let iso = "\(year)-\(month)-\(day)T\(hour):\(minute):\(second)Z"
        guard let time = Timestamp(iso8601: iso) else { throw .noSuchTime }
        return time.rawValue + thousandth - (try secondsAhead(at: time)) * 1000
    }

    private func secondsAhead(at time: Timestamp) throws(InputError) -> Int64 {
        switch zone {
        case nil: return 0
        case .minutes(let minutes): return Int64(minutes) * 60
        case .name(let name):
            let seconds = LocalTime.secondsAhead(of: name, when: time.rawValue / 1000)
            if let seconds { return seconds }
            guard FileSystem.exists(LocalTime.zoneDirectory) else {
                throw InputError(
                    "\(LocalTime.zoneDirectory) is missing, where time zones are; write an offset such as +01:00"
                )
            }
            throw InputError(
                "\(LocalTime.zoneDirectory) has no time zone \(name); write one such as Europe/Berlin or +01:00"
            )
        }
    }

    /// The number of a name, from 1; three of its letters are enough.
    private static func place(of word: String, in names: [String]) -> Int? {
        guard word.count >= 3 else { return nil }
        return names.firstIndex { $0.hasPrefix(word.lowercased()) }.map { $0 + 1 }
    }
}
