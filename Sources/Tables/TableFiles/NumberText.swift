import Encoding
import SchemaCore

/// How a file writes a number, such as `-1,234.50`, `1.234,50` or `1 234,50`.
///
/// A text with a leading zero or a plus sign is no number, because a postal code or a phone number would lose them.
/// It does not keep its text, so what needs the spelling takes that again.
struct NumberText {
    let value: DecimalNumber
    /// The digits that are written before and behind the mark.
    private(set) var wholeDigits: Int = 0
    private(set) var scale: Int = 0
    private(set) var hasExponent: Bool = false
    private(set) var isGrouped: Bool = false
    /// Whether it has a point or a comma, so that it depends on the decimal mark.
    private(set) var hasMark: Bool = false
    /// Whether JSON writes it in the same way.
    private var isPlain: Bool = true

    init?(_ text: RawSpan, _ mark: FileOptions.DecimalMark) {
        let (point, comma): (UInt8, UInt8) = (UInt8(ascii: "."), UInt8(ascii: ","))
        let (decimal, other): (UInt8, UInt8) = mark == .point ? (point, comma) : (comma, point)
        var position: Int = 0
        var hasPlainSigns: Bool = true
        @inline(always) func take(_ wanted: UInt8) -> Bool {
            let (sign, length): (UInt8, Int) = Self.sign(in: text, at: position)
            guard sign == wanted else { return false }
            position &+= length
            if length > 1 { hasPlainSigns = false }
            return true
        }
        var number: DecimalNumber = DecimalNumber(isNegative: take(UInt8(ascii: "-")))
        @inline(always) func digits(areBehindPoint: Bool = false) -> Int {
            let start: Int = position
            while case let digit = text[at: position] &- 0x30, digit < 10 {
                number.append(digit, isBehindPoint: areBehindPoint)
                position &+= 1
            }
            return position &- start
        }
        let beginsWithZero: Bool = text.has("0", at: position)
        wholeDigits = digits()
        let next: UInt8 = Self.sign(in: text, at: position).ascii
        let grouping: UInt8 = next == 0x20 || next == UInt8(ascii: "'") ? next : other
        while take(grouping) {
            guard isGrouped || 1...3 ~= wholeDigits, digits() == 3 else { return nil }
            wholeDigits += 3
            isGrouped = true
        }
        if take(decimal) {
            scale = digits(areBehindPoint: true)
            guard scale > 0 else { return nil }
        }
        if text[at: position] | 0x20 == UInt8(ascii: "e") {
            position += 1
            let mantissa: DecimalNumber = exchange(&number, with: DecimalNumber(0))
            let sign: Int = take(UInt8(ascii: "-")) ? -1 : 1
            if sign > 0 { _ = take(UInt8(ascii: "+")) }
            guard 1...3 ~= digits() else { return nil }
            let power: Int = sign * Int(exchange(&number, with: mantissa).digits)
            number.exponent += power
            hasExponent = true
        }
        guard position == text.byteCount, wholeDigits + scale > 0,
            !beginsWithZero || wholeDigits == 1
        else { return nil }
        value = number
        hasMark = scale > 0 || isGrouped && grouping == other
        isPlain = hasPlainSigns && !isGrouped && wholeDigits > 0 && (scale == 0 || mark == .point)
    }

    /// Returns the decimal marks with which a text is a number.
    static func marks(of text: String) -> [FileOptions.DecimalMark] {
        FileOptions.DecimalMark.allCases.filter { mark in
            text.withBytes { NumberText($0, mark) != nil }
        }
    }

    /// Reads one character; spreadsheets write typographic spaces, apostrophes and minus signs in some languages.
    @inline(always)
    private static func sign(in text: RawSpan, at index: Int) -> (ascii: UInt8, length: Int) {
        guard text[at: index] >= 0x80 else { return (text[at: index], 1) }
        switch text.word(at: index) & 0xff_ffff {
        case let word where word & 0xffff == 0xa0c2: return (0x20, 2)
        case 0x89_80e2, 0xaf_80e2: return (0x20, 3)
        case 0x99_80e2: return (UInt8(ascii: "'"), 3)
        case 0x92_88e2: return (UInt8(ascii: "-"), 3)
        default: return (0, 1)
        }
    }

    /// Appends the number as JSON writes it.
    func write(_ text: RawSpan, to json: inout JSONWriter) {
        guard !isPlain else { return json.write(verbatim: text) }
        if value.isNegative { json.write("-") }
        if wholeDigits == 0 { json.write("0") }
        var count: Int = 0
        for index in 0..<text.byteCount
        where text[at: index] &- 0x30 < 10 && count < wholeDigits + scale {
            if count == wholeDigits { json.write(".") }
            json.write(Unicode.Scalar(text[at: index]))
            count += 1
        }
        guard hasExponent else { return }
        json.write("e")
        json.write(integer: Int64(scale - value.scale))
    }

    /// Returns the number as JSON writes it.
    func plain(_ text: RawSpan) -> String {
        guard !isPlain else { return text.string }
        var json: JSONWriter = JSONWriter()
        write(text, to: &json)
        return json.text
    }

    /// Returns whether a double gives back the same digits.
    func fitsDouble(_ text: RawSpan) -> Bool {
        guard wholeDigits + scale > 15 else { return true }
        let plain: String = plain(text)
        return Double(plain).map { hasExponent || "\($0)" == plain } == true
    }

    /// Whether its value may need more digits than these; that is much cheaper to tell than how many it needs.
    func mayExceed(_ digits: (whole: Int, scale: Int)) -> Bool {
        hasExponent || wholeDigits > digits.whole || scale > digits.scale
    }
}
