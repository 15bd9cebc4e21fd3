import Encoding

extension SettingError {
    /// A hint for a common mistake in a value, such as quotes, a trailing comment or a unit; nil for other errors.
    package var advice: String? {
        guard case .badValue(let name, let value?, _) = self else { return nil }
        if value.isEmpty { return "Leave the setting out to use its default." }
        if isQuoted(value) { return "Remove the quotes. They are part of the value." }
        if value.contains(" #") || value.contains("\t#") {
            return "A comment needs a line of its own. Here it is part of the value."
        }
        guard let number = plainNumber(value, for: name), "\(number)" != value else { return nil }
        return "Write the number alone: \(name)=\(number)"
    }
}

/// The number that a value with a unit or with separators stands for, if the setting accepts it.
private func plainNumber(_ value: String, for name: String) -> Int64? {
    let text = value.lowercased().filter { !"_,' \u{A0}\u{202F}".contains($0) }
    let digits = text.prefix { $0.isASCII && $0.isNumber }
    guard let count = Int64(digits),
        let unit = unit(String(text.dropFirst(digits.count)), for: name)
    else { return nil }
    let (product, isTooLarge) = count.multipliedReportingOverflow(by: unit.factor)
    guard !isTooLarge, product % unit.divisor == 0 else { return nil }
    let number = product / unit.divisor
    let isAccepted = (try? BrokerSettings.row(name)?.check("\(number)")) != nil
    return isAccepted ? number : nil
}

/// Returns the fraction that converts the unit `word` to the setting's unit; nil if the unit does not apply.
private func unit(_ word: String, for name: String) -> (factor: Int64, divisor: Int64)? {
    // Java's `L` suffix and a trailing semicolon leave the number unchanged.
    if ["", "l", ";"].contains(word) { return (1, 1) }
    if let counted = durations.first(where: { name.hasSuffix(".\($0.setting)") }) {
        let factor = durations.first { $0.words.contains(word) }?.milliseconds
        return factor.map { ($0, counted.milliseconds) }
    }
    guard name.hasSuffix("bytes") || name.hasSuffix("size") else { return nil }
    let power = ["b", "k", "m", "g", "t"].firstIndex { [$0, "\($0)b", "\($0)ib"].contains(word) }
    return power.map { (1 << (10 * Int64($0)), 1) }
}

/// The units of time: how people write them, and how names of settings end.
private let durations: [(setting: String, words: [String], milliseconds: Int64)] = [
    ("ms", ["ms", "millis"], 1),
    ("seconds", ["s", "sec", "seconds"], 1000),
    ("minutes", ["m", "min", "minutes"], 60_000),
    ("hours", ["h", "hour", "hours"], 3_600_000),
    ("days", ["d", "day", "days"], 86_400_000),
]
