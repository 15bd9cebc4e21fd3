import Encoding
import Parquet
import SchemaCore

/// A number of a JSON text: its first 38 digits, times a power of ten.
struct JSONNumber {
    let isNegative: Bool
    private(set) var digits: UInt128 = 0
    private(set) var exponent: Int = 0
    /// Whether a nonzero digit after the first 38 was dropped.
    private(set) var isCut: Bool = false
    /// Where its text is.
    private var range: Range<Int> = 0..<0

    /// Consumes the number that comes next.
    init(_ scanner: inout JSONScanner) throws(DataError) {
        isNegative = scanner.peek() == "-"
        let start = scanner.position
        var short: UInt64 = 0
        var scale = 0
        let power = scanner.number { digit, isBehindPoint in
            short = short &* 10 &+ UInt64(digit)
            if isBehindPoint { scale &+= 1 }
        }
        if scanner.failure != nil { try scanner.check() }
        // Any 19 digits fit into 64 bits. A longer number is read again.
        if scanner.position &- start <= 19 {
            digits = UInt128(short)
            exponent = -scale
        } else {
            scanner.position = start
            _ = scanner.number { append($0, isBehindPoint: $1) }
        }
        exponent += power
        range = start..<scanner.position
    }

    @inline(__always) private mutating func append(_ digit: UInt8, isBehindPoint: Bool) {
        if digits < 10_000_000_000_000_000_000_000_000_000_000_000_000 {
            digits = digits &* 10 &+ UInt128(digit)
        } else {
            exponent = exponent &+ 1
            isCut = isCut || digit != 0
        }
        if isBehindPoint { exponent &-= 1 }
    }

    /// The same number without zeros at the end of its digits.
    private var trimmed: JSONNumber {
        var number = self
        while number.digits != 0, number.digits % 10 == 0 {
            number.digits = number.digits / 10
            number.exponent = number.exponent + 1
        }
        if number.digits == 0 { number.exponent = 0 }
        return number
    }

    /// Nil if it has a fraction, or needs more than 64 bits.
    var integer: Int64? {
        if exponent == 0, !isCut, digits < 1 << 63 {
            let magnitude = Int64(truncatingIfNeeded: digits)
            return isNegative ? -magnitude : magnitude
        }
        let number = exponent == 0 ? self : trimmed
        guard !isCut, 0...18 ~= number.exponent, number.digits <= 1 << 63 else { return nil }
        let magnitude = Int128(number.digits * .ten(toThe: number.exponent))
        return Int64(exactly: isNegative ? -magnitude : magnitude)
    }

    /// Returns the nearest `double`, and sets `isLossy` if that loses information.
    ///
    /// This is the case beyond 17 digits, for a shorter integer that no `double` equals, and very near zero.
    func double(in text: RawSpan, isLossy: inout Bool) throws(DataError) -> Double {
        let number = digits < 100_000_000_000_000_000 ? self : trimmed
        let isLong = isCut || number.digits >= 100_000_000_000_000_000
        let magnitude = (isLong ? nil : number.quick) ?? slow(text)
        guard magnitude.isFinite else { throw .bad("the number is too large for a double") }
        if isLong || isIntegerRounded(to: magnitude) || digits != 0 && !magnitude.isNormal {
            isLossy = true
        }
        return isNegative ? -magnitude : magnitude
    }

    /// Whether it is written as an integer, and differs from its nearest `double`.
    @inline(__always) func isIntegerRounded(to nearest: Double) -> Bool {
        exponent == 0 && digits > 1 << 53 && UInt128(exactly: nearest.magnitude) != digits
    }

    /// The correctly rounded magnitude, for digits below 2^64; nil if the exponent needs the slow path.
    private var quick: Double? {
        let whole = UInt64(truncatingIfNeeded: digits)
        if exponent == 0 || whole == 0 { return Double(whole) }
        guard -27..<0 ~= exponent else { return nil }
        var fives: UInt64 = 1
        for _ in exponent..<0 { fives &*= 5 }
        // The quotient of two exact doubles is rounded correctly.
        if whole < 1 << 53, exponent >= -18 { return Double(whole) / Double(fives &<< -exponent) }
        // Both operands are shifted until their top bit is set, so the quotient has 63 or 64 bits. A remainder sets its
        // lowest bit, which breaks a tie in rounding.
        let left = whole.leadingZeroBitCount
        let right = fives.leadingZeroBitCount
        let top = whole &<< left
        let (quotient, remainder) = (fives &<< right).dividingFullWidth((top &>> 1, top &<< 63))
        let power = Double(bitPattern: UInt64(1_023 + right - left - 63 + exponent) &<< 52)
        return Double(quotient | min(remainder, 1)) * power
    }

    @inline(never) private func slow(_ text: RawSpan) -> Double {
        Double(text.extracting(range).string)?.magnitude ?? .infinity
    }
}

extension Int128 {
    /// The number of a JSON text times ten to the power of `scale`, rounded down; nil if the text is no number.
    ///
    /// A number of more than 38 digits becomes the greatest or the least value.
    package static func floor(of text: RawSpan, scale: Int) -> (value: Int128, isExact: Bool)? {
        var scanner = JSONScanner(text)
        guard let number = try? JSONNumber(&scanner), scanner.finish() else { return nil }
        let shift: Int = number.exponent + scale
        let factor: UInt128 = .ten(toThe: Swift.min(abs(shift), 38))
        guard shift < 0 || number.digits < .ten(toThe: 38) / factor else {
            return (number.isNegative ? .min : .max, false)
        }
        let isExact: Bool = !number.isCut && (shift >= 0 || number.digits % factor == 0)
        let size: Int128 = Int128(shift < 0 ? number.digits / factor : number.digits * factor)
        return (number.isNegative ? -size - (isExact ? 0 : 1) : size, isExact)
    }
}
