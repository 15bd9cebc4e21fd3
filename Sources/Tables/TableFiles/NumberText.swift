/// A number as a file writes it, such as `-1,234.50` or `1.234,50`.
///
/// A text with a leading zero or a plus sign is no number, because a postal code or a phone number would lose them.
struct NumberText {
    private(set) var wholeDigits: Int = 0
    private(set) var scale: Int = 0
    private(set) var hasExponent: Bool = false
    /// The number as JSON writes it.
    let plain: String

    init?(_ text: String, _ mark: FileOptions.DecimalMark) {
        let (point, comma): (UInt8, UInt8) = (UInt8(ascii: "."), UInt8(ascii: ","))
        let (decimal, grouping): (UInt8, UInt8) = mark == .point ? (point, comma) : (comma, point)
        var bytes: String.UTF8View.Iterator = text.utf8.makeIterator()
        var byte: UInt8? = bytes.next()
        func take(_ wanted: UInt8) -> Bool {
            guard byte == wanted else { return false }
            byte = bytes.next()
            return true
        }
        func digits() -> Int {
            var count: Int = 0
            while let digit = byte, digit &- 0x30 < 10, take(digit) { count += 1 }
            return count
        }
        let isNegative: Bool = take(UInt8(ascii: "-"))
        let beginsWithZero: Bool = byte == 0x30
        wholeDigits = digits()
        var isGrouped: Bool = false
        while take(grouping) {
            guard isGrouped || 1...3 ~= wholeDigits, digits() == 3 else { return nil }
            wholeDigits += 3
            isGrouped = true
        }
        if take(decimal) {
            scale = digits()
            guard scale > 0 else { return nil }
        }
        if take(UInt8(ascii: "e")) || take(UInt8(ascii: "E")) {
            _ = take(UInt8(ascii: "-")) || take(UInt8(ascii: "+"))
            guard 1...3 ~= digits() else { return nil }
            hasExponent = true
        }
        guard byte == nil, wholeDigits + scale > 0, !beginsWithZero || wholeDigits == 1 else {
            return nil
        }
        guard isGrouped || wholeDigits == 0 || scale > 0 && mark == .comma else {
            plain = text
            return
        }
        let rest: [UInt8] = text.utf8.dropFirst(isNegative ? 1 : 0).filter { $0 != grouping }.map {
            $0 == decimal ? point : $0
        }
        plain =
            (isNegative ? "-" : "") + (wholeDigits == 0 ? "0" : "")
            + String(decoding: rest, as: UTF8.self)
    }

    /// Whether a double gives back the same digits.
    var fitsDouble: Bool {
        wholeDigits + scale <= 15 || Double(plain).map { "\($0)" == plain || hasExponent } == true
    }

    /// The number with at most so many digits behind the point; nil if that would change it.
    func plain(withScale limit: Int) -> String? {
        guard !hasExponent else { return nil }
        guard scale > limit else { return plain }
        guard plain.utf8.suffix(scale - limit).allSatisfy({ $0 == 0x30 }) else { return nil }
        return String(plain.dropLast(scale - limit + (limit == 0 ? 1 : 0)))
    }
}
