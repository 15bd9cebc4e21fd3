import Encoding

/// A decimal number of any length, in the normal form 0.DIGITS × 10^exponent.
///
/// Numbers are compared digit by digit in their text, because a `Double` would make large ids equal. The value holds
/// only positions, so the text must be passed again for a comparison.
struct DecimalDigits {
    private let sign: Int
    private let exponent: Int
    /// The range of the significant digits in the text, which may include the decimal point.
    private let digits: Range<Int>

    /// Reads a number of JSON, which may have zeros in front; nil for any other text.
    init?(_ text: RawSpan) {
        let start = text.has("-", at: 0) ? 1 : 0
        let point = text.endOfDigits(from: start)
        let end = text.has(".", at: point) ? text.endOfDigits(from: point + 1) : point
        guard point > start, end != point + 1, let power = Self.power(of: text, at: end) else {
            return nil
        }
        var first = start
        while first < end, text[at: first] <= UInt8(ascii: "0") { first += 1 }
        sign = first == end ? 0 : 1 - 2 * start
        exponent = power + point - first + (first > point ? 1 : 0)
        digits = first..<end
    }

    /// The exponent at `index`, or 0 if there is none; it is capped at 2^58, so that no arithmetic overflows.
    private static func power(of text: RawSpan, at index: Int) -> Int? {
        guard index < text.byteCount else { return 0 }
        let isNegative = text.has("-", at: index + 1)
        let start = index + (isNegative || text.has("+", at: index + 1) ? 2 : 1)
        guard text[at: index] | 0x20 == UInt8(ascii: "e"), start < text.byteCount,
            text.endOfDigits(from: start) == text.byteCount
        else { return nil }
        var power = 0
        for place in start..<text.byteCount {
            power = min(power * 10 + Int(text[at: place] - 0x30), 1 << 58)
        }
        return isNegative ? -power : power
    }

    /// Returns the exponent, the sign and the significant digits, which are the same for equal numbers.
    func normalForm(in text: RawSpan) -> [UInt8] {
        guard sign != 0 else { return [] }
        var form = Array("\(exponent)\(sign < 0 ? "-" : "+")".utf8)
        for index in digits where !text.has(".", at: index) { form.append(text[at: index]) }
        while form.last == UInt8(ascii: "0") { form.removeLast() }
        return form
    }

    /// Compares two numbers, each given with its text, and returns -1, 0 or 1.
    func order(in text: RawSpan, to other: DecimalDigits, in otherText: [UInt8]) -> Int {
        guard sign == other.sign else { return (sign - other.sign).signum() }
        guard exponent == other.exponent else { return exponent < other.exponent ? -sign : sign }
        var left = digits.lowerBound
        var right = other.digits.lowerBound
        while left < digits.upperBound || right < other.digits.upperBound {
            let own = left < digits.upperBound ? text[at: left] : 0x30
            let theirs = right < other.digits.upperBound ? otherText[right] : 0x30
            if own == theirs {
                left = left + 1
                right = right + 1
            } else if own == UInt8(ascii: ".") {
                left += 1
            } else if theirs == UInt8(ascii: ".") {
                right += 1
            } else {
                return own < theirs ? -sign : sign
            }
        }
        return 0
    }
}
