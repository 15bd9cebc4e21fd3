/// A decimal number of any length without rounding: its digits times a power of ten.
///
/// Filters, indexes, schemas and merging all compare with it, because a `Double` would make large ids equal. It keeps
/// the zeros at its end, so that `1.50` prints as it was written, though it equals `1.5`. Only a number of more than 38
/// digits allocates.
@usableFromInline package struct DecimalNumber: Sendable {
    @usableFromInline package let isNegative: Bool
    /// The first 38 digits.
    @usableFromInline package var digits: UInt128
    /// The power of ten of the last of `digits`.
    @usableFromInline package var exponent: Int
    /// The further digits, each from 0 to 9; nil if there are none.
    @usableFromInline package var rest: [UInt8]?

    /// Begins a number to which digits can be appended; `digits` must be below 10^38.
    @inlinable package init(isNegative: Bool, digits: UInt128 = 0, exponent: Int = 0) {
        self.isNegative = isNegative
        self.digits = digits
        self.exponent = exponent
        rest = nil
    }

    /// A whole number, of whose digits the last `scale` stand behind the point.
    @inlinable package init(_ unscaled: Int128, scale: Int = 0) {
        self.init(isNegative: unscaled < 0, digits: unscaled.magnitude, exponent: 0 &- scale)
        guard digits >= Self.limit else { return }
        digits /= 10
        append(UInt8(unscaled.magnitude % 10), isBehindPoint: false)
    }

    /// Reads a number of JSON, which may have zeros in front; nil for any other text.
    ///
    /// The exponent is capped at 2^58, so that no arithmetic overflows. Indexes store it.
    package init?(_ text: RawSpan) {
        let start: Int = text.has("-", at: 0) ? 1 : 0
        let point: Int = text.endOfDigits(from: start)
        let end: Int = text.has(".", at: point) ? text.endOfDigits(from: point + 1) : point
        guard point > start, end != point + 1, let power = Self.power(in: text, at: end) else {
            return nil
        }
        self.init(isNegative: start > 0, exponent: power)
        for index in start..<end where index != point {
            append(text[at: index] & 15, isBehindPoint: index > point)
        }
    }

    /// Reads a number of JSON, which may have zeros in front; nil for any other text.
    package init?(_ text: String) { self.init(unsafe text.utf8Span.span.bytes) }

    private static func power(in text: RawSpan, at index: Int) -> Int? {
        guard index < text.byteCount else { return 0 }
        let isNegative: Bool = text.has("-", at: index + 1)
        let start: Int = index + (isNegative || text.has("+", at: index + 1) ? 2 : 1)
        guard text[at: index] | 0x20 == UInt8(ascii: "e"), start < text.byteCount,
            text.endOfDigits(from: start) == text.byteCount
        else { return nil }
        var power: Int = 0
        for index in start..<text.byteCount {
            power = min(power * 10 + Int(text[at: index] & 15), 1 << 58)
        }
        return isNegative ? -power : power
    }

    @inlinable static var limit: UInt128 { 100_000_000_000_000_000_000_000_000_000_000_000_000 }

    /// Appends a digit from 0 to 9.
    @inlinable @inline(always) package mutating func append(_ digit: UInt8, isBehindPoint: Bool) {
        if digits < Self.limit / 10 {
            digits = digits &* 10 &+ UInt128(digit)
        } else {
            appendToRest(digit)
        }
        if isBehindPoint { exponent &-= 1 }
    }

    @usableFromInline @inline(never) mutating func appendToRest(_ digit: UInt8) {
        if rest?.append(digit) == nil { rest = [digit] }
        exponent += 1
    }

    /// Whether `digits` lacks a digit that is not zero.
    @inlinable package var isCut: Bool { rest?.contains { $0 != 0 } ?? false }

    /// The number of `digits`; zero has none.
    package var digitCount: Int {
        // The logarithm of 2 is a little more than 1233 / 4096.
        let least: Int = (128 - digits.leadingZeroBitCount) * 1233 / 4096
        return digits < .ten(toThe: least) ? least : least + 1
    }

    /// All digits as they were written, each from 0 to 9, without zeros in front.
    package var allDigits: [UInt8] {
        digits == 0 ? [] : String(digits).utf8.map { $0 & 15 } + (rest ?? [])
    }

    /// How many of ``allDigits`` stand behind the point; negative if zeros before the point are left out.
    package var scale: Int { (rest?.count ?? 0) - exponent }

    /// The number without zeros at the end of its digits.
    package var trimmed: DecimalNumber {
        var number: DecimalNumber = self
        while number.rest?.last == 0 { number.rest?.removeLast() }
        guard !isCut else { return number }
        number.rest = nil
        while number.digits != 0, number.digits % 10 == 0 {
            number.digits /= 10
            number.exponent += 1
        }
        return digits == 0 ? DecimalNumber(0) : number
    }

    /// The digits that its value needs before and behind the point: 3 and 1 for `1.2550E+02`.
    package var needed: (whole: Int, scale: Int) {
        digits == 0 ? (0, 0) : (max(digitCount + exponent, 0), max(trimmed.scale, 0))
    }

    /// Bytes that only equal numbers share: the exponent of 0.DIGITS, the sign, and the digits; indexes store them.
    package var identity: [UInt8] {
        guard digits != 0 else { return [] }
        return "\(digitCount + exponent)\(isNegative ? "-" : "+")".utf8
            + trimmed.allDigits.map { $0 | 0x30 }
    }
}

extension DecimalNumber: Comparable {
    /// Compares by value, and returns -1, 0 or 1.
    package func order(to other: DecimalNumber) -> Int {
        guard sign == other.sign, sign != 0 else { return (sign - other.sign).signum() }
        var (left, right): (UInt128, UInt128) = (digits, other.digits)
        if exponent != other.exponent {
            let excess: Int = digitCount + exponent - other.digitCount - other.exponent
            guard excess == 0 else { return excess.signum() * sign }
            left *= .ten(toThe: max(exponent - other.exponent, 0))
            right *= .ten(toThe: max(other.exponent - exponent, 0))
        }
        guard left == right else { return left < right ? -sign : sign }
        guard isCut || other.isCut else { return 0 }
        let (own, theirs): ([UInt8], [UInt8]) = (trimmed.rest ?? [], other.trimmed.rest ?? [])
        return own == theirs ? 0 : own.lexicographicallyPrecedes(theirs) ? -sign : sign
    }

    /// It is -1, 0 or 1.
    package var sign: Int { digits == 0 ? 0 : isNegative ? -1 : 1 }

    @usableFromInline package static func == (left: Self, right: Self) -> Bool {
        left.order(to: right) == 0
    }

    @usableFromInline package static func < (left: Self, right: Self) -> Bool {
        left.order(to: right) < 0
    }
}

extension DecimalNumber: CustomStringConvertible {
    /// As a number of JSON, with an exponent only if its scale is negative or above 100.
    @usableFromInline package var description: String {
        let hasExponent: Bool = !(0...100 ~= scale)
        let places: Int = hasExponent ? 0 : scale
        var text: [UInt8] = allDigits.map { $0 | 0x30 }
        text.insert(contentsOf: repeatElement(0x30, count: max(places + 1 - text.count, 0)), at: 0)
        if places > 0 { text.insert(UInt8(ascii: "."), at: text.count - places) }
        return (sign < 0 ? "-" : "") + String(decoding: text, as: UTF8.self)
            + (hasExponent ? "e\(-scale)" : "")
    }
}

extension UInt128 {
    /// The power must be at most 38.
    @inlinable package static func ten(toThe power: Int) -> UInt128 {
        var result: UInt128 = 1
        for _ in 0..<power { result &*= 10 }
        return result
    }
}
