/// A number as a file writes it, such as `-1,234.50`, `1.234,50` or `1 234,50`.
///
/// A text with a leading zero or a plus sign is no number, because a postal code or a phone number would lose them.
struct NumberText {
    /// The digits that are written before and behind the mark.
    private(set) var wholeDigits: Int = 0
    private(set) var scale: Int = 0
    /// The digits that its value needs before and behind the point: 3 and 1 for `1.2550E+02`.
    private(set) var needed: (whole: Int, scale: Int) = (0, 0)
    private(set) var hasExponent: Bool = false
    private(set) var isGrouped: Bool = false
    /// Whether it has a point or a comma, so that it depends on the decimal mark.
    private(set) var hasMark: Bool = false
    /// About its value if it has no exponent, which is cheaper than the nearest double.
    private(set) var estimate: Double = 0
    /// The number as JSON writes it.
    let plain: String
    private var exponent: Int = 0

    init?(_ given: String, _ mark: FileOptions.DecimalMark) {
        let (point, comma): (UInt8, UInt8) = (UInt8(ascii: "."), UInt8(ascii: ","))
        let (decimal, other): (UInt8, UInt8) = mark == .point ? (point, comma) : (comma, point)
        let text: String = given.utf8Span.isKnownASCII ? given : Self.withPlainSigns(given)
        let bytes: Span<UInt8> = text.utf8Span.span
        var position: Int = 0
        var byte: UInt8? { position < bytes.count ? bytes[position] : nil }
        // The digits so far: their number, their value, and the places of the first and behind the last that is no zero.
        var (count, value, first, end): (Int, Double, Int, Int) = (0, 0, 0, 0)
        func take(_ wanted: UInt8) -> Bool {
            guard byte == wanted else { return false }
            position += 1
            return true
        }
        func digits() -> Int {
            let before: Int = count
            while let digit = byte, digit &- 0x30 < 10, take(digit) {
                if digit != 0x30 { (first, end) = (end == 0 ? count : first, count + 1) }
                value = value * 10 + Double(digit - 0x30)
                count += 1
            }
            return count - before
        }
        let isNegative: Bool = take(UInt8(ascii: "-"))
        let beginsWithZero: Bool = byte == 0x30
        wholeDigits = digits()
        let grouping: UInt8 = byte == 0x20 || byte == UInt8(ascii: "'") ? byte ?? other : other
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
            let mantissa: (Double, Int, Int) = (exchange(&value, with: 0), first, end)
            let sign: Int = take(UInt8(ascii: "-")) ? -1 : 1
            if sign > 0 { _ = take(UInt8(ascii: "+")) }
            guard 1...3 ~= digits() else { return nil }
            exponent = sign * Int(value)
            hasExponent = true
            (value, first, end) = mantissa
        }
        guard byte == nil, wholeDigits + scale > 0, !beginsWithZero || wholeDigits == 1 else {
            return nil
        }
        if end > 0 {
            needed = (max(0, wholeDigits + exponent - first), max(0, end - wholeDigits - exponent))
        }
        hasMark = scale > 0 || isGrouped && grouping == other
        estimate = (0..<scale).reduce(isNegative ? -value : value) { rest, _ in rest * 0.1 }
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

    /// Replaces the typographic spaces, apostrophe and minus sign that spreadsheets write in some languages.
    private static func withPlainSigns(_ text: String) -> String {
        let signs: [Unicode.Scalar: Unicode.Scalar] = [
            "\u{a0}": " ", "\u{2009}": " ", "\u{202f}": " ", "\u{2019}": "'", "\u{2212}": "-",
        ]
        return String(String.UnicodeScalarView(text.unicodeScalars.map { signs[$0] ?? $0 }))
    }

    /// Whether a double gives back the same digits.
    var fitsDouble: Bool {
        wholeDigits + scale <= 15 || Double(plain).map { "\($0)" == plain || hasExponent } == true
    }

    /// Its value if that is a whole number of 64 bits.
    var long: Int64? {
        scale == 0 && !hasExponent ? Int64(plain) : needed.scale == 0 ? Int64(shortest) : nil
    }

    /// The one spelling of its value without an exponent and without surplus zeros.
    var shortest: String {
        let digits: [UInt8] = Array(
            plain.utf8.lazy.filter { $0 &- 0x30 < 10 }.prefix(max(wholeDigits, 1) + scale))
        let point: Int = max(wholeDigits, 1) + exponent
        var text: [UInt8] = plain.hasPrefix("-") && needed != (0, 0) ? [UInt8(ascii: "-")] : []
        for place in (point - max(needed.whole, 1))..<(point + needed.scale) {
            if place == point { text.append(UInt8(ascii: ".")) }
            text.append(digits.indices ~= place ? digits[place] : 0x30)
        }
        return String(decoding: text, as: UTF8.self)
    }
}
