import Encoding

/// A JSON number without rounding: its digits times a power of ten.
///
/// JSON Schema compares numbers by their mathematical value. A `Double` would round large integers, and
/// would not find 0.3 to be a multiple of 0.1.
struct ExactNumber: Comparable, CustomStringConvertible {
    /// A divisor may have this many digits, so that a remainder fits into 128 bits.
    static let maxDivisorDigits: Int = 37
    /// Larger exponents are clamped to this one, so that arithmetic on them cannot overflow.
    private static let maxExponent: Int = 100_000_000_000_000_000

    private let written: JSON
    private var isNegative: Bool = false
    /// From 0 to 9, without zeros at either end; zero has none.
    private(set) var digits: [UInt8] = []
    private var exponent: Int = 0

    /// nil for a value that is no number.
    init?(_ value: JSON) {
        written = value
        switch value {
        case .int(let number): read(String(number))
        case .double(let number) where number.isFinite: read(String(number))
        case .decimal(let text): read(text)
        default: return nil
        }
    }

    private mutating func read(_ text: String) {
        var isInFraction = false
        var isInExponent = false
        var exponentSign = 1
        var power = 0
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "-"): if isInExponent { exponentSign = -1 } else { isNegative = true }
            case UInt8(ascii: "."): isInFraction = true
            case UInt8(ascii: "e"), UInt8(ascii: "E"): isInExponent = true
            case 0x30...0x39 where isInExponent:
                power = min(power * 10 + Int(byte - 0x30), Self.maxExponent)
            case 0x30...0x39:
                if byte != 0x30 || !digits.isEmpty { digits.append(byte - 0x30) }
                if isInFraction { exponent -= 1 }
            default: break
            }
        }
        exponent += exponentSign * power
        while digits.last == 0 {
            digits.removeLast()
            exponent += 1
        }
        if digits.isEmpty {
            isNegative = false
            exponent = 0
        }
    }

    var description: String { written.brief }
    var isWhole: Bool { exponent >= 0 }
    var isPositive: Bool { !isNegative && !digits.isEmpty }

    /// Bytes that only equal numbers share.
    var identity: [UInt8] {
        digits + Array((isNegative ? "N" : "P").utf8) + Array(String(exponent).utf8)
    }

    /// The number as a count, clamped to `Int.max`; nil if it is negative or has a fraction.
    var count: Int? {
        guard isWhole, !isNegative else { return nil }
        guard digits.count + exponent <= 18 else { return .max }
        return (digits + [UInt8](repeating: 0, count: exponent)).reduce(0) { $0 * 10 + Int($1) }
    }

    static func == (left: ExactNumber, right: ExactNumber) -> Bool {
        left.isNegative == right.isNegative && left.exponent == right.exponent
            && left.digits == right.digits
    }

    static func < (left: ExactNumber, right: ExactNumber) -> Bool {
        guard left.isNegative == right.isNegative else { return left.isNegative }
        return left.isNegative ? right.isNearerToZero(than: left) : left.isNearerToZero(than: right)
    }

    private func isNearerToZero(than other: ExactNumber) -> Bool {
        guard !digits.isEmpty, !other.digits.isEmpty else { return !other.digits.isEmpty }
        let length = digits.count + exponent
        let otherLength = other.digits.count + other.exponent
        guard length == otherLength else { return length < otherLength }
        return digits.lexicographicallyPrecedes(other.digits)
    }

    /// Whether the number is a multiple of `divisor`, which must be positive with at most `maxDivisorDigits` digits.
    func isMultiple(of divisor: ExactNumber) -> Bool {
        guard !digits.isEmpty else { return true }
        guard exponent >= divisor.exponent else { return false }
        let modulus: UInt128 = divisor.digits.reduce(0) { $0 * 10 + UInt128($1) }
        var remainder: UInt128 = 0
        for digit in digits { remainder = (remainder * 10 + UInt128(digit)) % modulus }
        // Each trailing zero adds the factors 2 and 5. The modulus has fewer than four of either for each of its
        // digits, so further zeros cannot change the result.
        for _ in 0..<min(exponent - divisor.exponent, 4 * divisor.digits.count) {
            remainder = remainder * 10 % modulus
        }
        return remainder == 0
    }
}
