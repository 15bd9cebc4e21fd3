extension DecimalNumber {
    /// The number times ten to the power of `scale`, rounded down.
    ///
    /// A result of more than 38 digits becomes the greatest or the least value.
    package func floor(scale: Int) -> (value: Int128, isExact: Bool) {
        let shift: Int = exponent + scale
        guard shift <= 0 || digits == 0 || digitCount + shift <= 38 else {
            return (isNegative ? .min : .max, false)
        }
        let factor: UInt128 = .ten(toThe: min(abs(shift), 38))
        let size: Int128 = Int128(shift < 0 ? digits / factor : digits * factor)
        let isExact: Bool = !isCut && (shift >= 0 || digits % factor == 0)
        return (isNegative ? -size - (isExact ? 0 : 1) : size, isExact)
    }

    /// The number times ten to the power of `scale`; nil if that has a fraction, or more than 38 digits.
    package func unscaled(scale: Int) -> Int128? {
        let (value, isExact): (Int128, Bool) = floor(scale: scale)
        return isExact ? value : nil
    }

    /// Nil if it has a fraction, or needs more than 64 bits.
    @inlinable package var integer: Int64? {
        guard exponent == 0, digits < 1 << 63 else { return rescaledInteger }
        let magnitude: Int64 = Int64(truncatingIfNeeded: digits)
        return isNegative ? -magnitude : magnitude
    }

    @usableFromInline var rescaledInteger: Int64? {
        unscaled(scale: 0).flatMap { Int64(exactly: $0) }
    }

    /// The sum, with the greater of the two scales; nil if it has more than 38 digits.
    package func adding(_ other: DecimalNumber) -> DecimalNumber? {
        let scale: Int = max(scale, other.scale)
        guard let left = unscaled(scale: scale), let right = other.unscaled(scale: scale),
            case (let sum, false) = left.addingReportingOverflow(right), sum.magnitude < Self.limit
        else { return nil }
        return DecimalNumber(sum, scale: scale)
    }

    /// Whether it is a multiple of `divisor`, which must be positive with at most 37 digits after trimming.
    package func isMultiple(of divisor: DecimalNumber) -> Bool {
        let (number, divisor): (DecimalNumber, DecimalNumber) = (trimmed, divisor.trimmed)
        guard digits != 0, number.scale <= divisor.scale else { return digits == 0 }
        var remainder: UInt128 = number.digits % divisor.digits
        for digit in number.rest ?? [] {
            remainder = (remainder * 10 + UInt128(digit)) % divisor.digits
        }
        // Each trailing zero adds the factors 2 and 5. The divisor has fewer than four of either for each of its
        // digits, so further zeros cannot change the result.
        for _ in 0..<min(divisor.scale - number.scale, 4 * divisor.digitCount) {
            remainder = remainder * 10 % divisor.digits
        }
        return remainder == 0
    }

    /// The nearest `Double`, which is infinite if the number is too large.
    @inlinable package var double: Double {
        let magnitude: Double = quickMagnitude ?? parsedMagnitude
        return isNegative ? -magnitude : magnitude
    }

    /// The correctly rounded magnitude; nil if the digits or the exponent need the slow path.
    @inlinable var quickMagnitude: Double? {
        guard let whole = UInt64(exactly: digits) else { return nil }
        if exponent == 0 || whole == 0 { return Double(whole) }
        guard -27..<0 ~= exponent else { return nil }
        var fives: UInt64 = 1
        for _ in exponent..<0 { fives &*= 5 }
        // The quotient of two exact doubles is rounded correctly.
        if whole < 1 << 53, exponent >= -18 { return Double(whole) / Double(fives &<< -exponent) }
        // Both operands are shifted until their top bit is set, so the quotient has 63 or 64 bits. A remainder sets its
        // lowest bit, which breaks a tie in rounding.
        let left: Int = whole.leadingZeroBitCount
        let right: Int = fives.leadingZeroBitCount
        let top: UInt64 = whole &<< left
        let (quotient, remainder) = (fives &<< right).dividingFullWidth((top &>> 1, top &<< 63))
        let power: Double = Double(bitPattern: UInt64(1_023 + right - left - 63 + exponent) &<< 52)
        return Double(quotient | min(remainder, 1)) * power
    }

    @usableFromInline @inline(never) var parsedMagnitude: Double {
        let text: String = UInt64(exactly: digits).map { "\($0)e\(exponent)" } ?? description
        return Double(text)?.magnitude ?? .infinity
    }
}
