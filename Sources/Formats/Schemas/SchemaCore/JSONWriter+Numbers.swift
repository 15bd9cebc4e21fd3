extension JSONWriter {
    /// Appends a whole number.
    @inlinable @inline(__always) package mutating func write(integer: Int64) {
        write(packed: 0x2d, count: integer < 0 ? 1 : 0)
        write(unsigned: integer.magnitude)
    }

    /// Appends a whole number without a sign.
    @inlinable @inline(__always) package mutating func write(unsigned: UInt64) {
        guard unsigned < 100_000_000 else { return write(long: unsigned) }
        let digits = Self.eightDigits(unsigned)
        let zeros = ((digits & 0x0f0f_0f0f_0f0f_0f0f) | 1 << 56).trailingZeroBitCount / 8
        write(packed: digits &>> (8 &* zeros), count: 8 &- zeros)
    }

    /// Appends exactly `width` digits, zeros first.
    ///
    /// The number must not have more, and `width` is 1 to 24.
    @inlinable @inline(__always) package mutating func write(digits number: UInt64, width: Int) {
        guard width <= 8 else { return write(long: number, width: width) }
        write(packed: Self.eightDigits(number) &>> (64 &- 8 &* width), count: width)
    }

    /// The eight digits of a number below 10⁸ as ASCII, the first in the lowest byte.
    @inlinable @inline(__always) package static func eightDigits(_ number: UInt64) -> UInt64 {
        // Each multiplication divides all parts of the word at once: by 10,000, by 100, by 10.
        let high: UInt64 = (number &* 109_951_163) &>> 40
        let fours: UInt64 = high | (number &- high &* 10_000) &<< 32
        let hundreds: UInt64 = ((fours &* 10_486) &>> 20) & 0x7f_0000_007f
        let twos: UInt64 = hundreds | (fours &- hundreds &* 100) &<< 16
        let tens: UInt64 = ((twos &* 103) &>> 10) & 0x000f_000f_000f_000f
        let ones: UInt64 = (twos &- tens &* 10) &<< 8
        return tens | ones | 0x3030_3030_3030_3030
    }

    /// Appends the shortest digits that give the same number, or `"NaN"`, `"Infinity"` or `"-Infinity"`.
    package mutating func write(double: Double) {
        guard double.magnitude >= 0x1p-13, double.magnitude < 0x1p53 else {
            return write(unusual: double)
        }
        write(
            significand: double.significandBitPattern | 1 << 52,
            halvings: 1075 &- Int(double.exponentBitPattern), isNegative: double < 0)
    }

    /// The same for a number of 32 bits.
    package mutating func write(float: Float) {
        guard float.magnitude >= 0x1p-13, float.magnitude < 0x1p24 else {
            guard float.isFinite, float != 0 else { return write(unusual: Double(float)) }
            return write(verbatim: float.description)
        }
        write(
            significand: UInt64(float.significandBitPattern | 1 << 23),
            halvings: 150 &- Int(float.exponentBitPattern), isNegative: float < 0)
    }

    @usableFromInline mutating func write(long number: UInt64) {
        write(unsigned: number / 100_000_000)
        write(packed: Self.eightDigits(number % 100_000_000), count: 8)
    }

    @usableFromInline mutating func write(long number: UInt64, width: Int) {
        write(digits: number / 100_000_000, width: width &- 8)
        write(packed: Self.eightDigits(number % 100_000_000), count: 8)
    }

    @inline(never) private mutating func write(unusual number: Double) {
        if number.bitPattern == 0 { return write(packed: 0x30_2e30, count: 3) }
        if number.isFinite { return write(verbatim: number.description) }
        write(verbatim: number.isNaN ? #""NaN""# : number < 0 ? #""-Infinity""# : #""Infinity""#)
    }

    private static let powersOfFive: InlineArray<21, UInt64> = [
        1, 5, 25, 125, 625, 3_125, 15_625, 78_125, 390_625, 1_953_125, 9_765_625, 48_828_125,
        244_140_625, 1_220_703_125, 6_103_515_625, 30_517_578_125, 152_587_890_625,
        762_939_453_125, 3_814_697_265_625, 19_073_486_328_125, 95_367_431_640_625,
    ]

    /// Appends the shortest digits of `significand` / 2^`halvings`, with 0 to 65 halvings.
    ///
    /// This is the idea of Giulietti's Schubfach, in a range where 128 bits are exact. With `places` decimal places,
    /// neighbouring numbers lie 1 to 10 units apart. So at most one multiple of ten stands for this number. If there is
    /// none, the nearest unit is the shortest form.
    @inline(__always)
    private mutating func write(significand: UInt64, halvings: Int, isNegative: Bool) {
        var places = (halvings &* 1233 &+ 4095) &>> 12
        let shift = UInt64(truncatingIfNeeded: halvings &- places)
        // These count in 2^-shift of a unit.
        let gap = Self.powersOfFive[places]
        let unit = UInt64(1) &<< shift
        let product = significand.multipliedFullWidth(by: gap)
        let rest = product.low & (unit &- 1)
        let units: UInt64 = (product.high &<< 1) &<< (63 &- shift) | product.low &>> shift
        let below: UInt64 = (units % 10) &<< shift &+ rest
        let above: UInt64 = 10 &* unit &- below
        // The lower neighbour of a power of two is half as far away.
        let weight: UInt64 = significand & (significand &- 1) == 0 ? 4 : 2
        // Branches here would be unpredictable, so the choices are computed from the sign bits of differences.
        let isDown: UInt64 = (below &* weight &- gap) &>> 63
        let isUp: UInt64 = (above &* 2 &- gap) &>> 63
        let nearest: UInt64 = units &+ (unit &- 2 &* rest &- (units & 1)) &>> 63
        let tens: UInt64 = (units / 10 &+ isUp) &* 10
        let digits: UInt64 = nearest &+ (tens &- nearest) &* (isDown | isUp)
        let whole = significand &>> UInt64(truncatingIfNeeded: min(halvings, 63))
        var fraction = digits &- (whole &* gap) &<< UInt64(truncatingIfNeeded: places)
        write(packed: 0x2d, count: isNegative ? 1 : 0)
        if whole < 100 {
            let ten: UInt64 = (whole &* 103) &>> 10
            let word: UInt64 = ten | (whole &- ten &* 10) &<< 8 | 0x2e_3030
            let zeros = ten == 0 ? 1 : 0
            write(packed: word &>> (8 &* zeros), count: 3 &- zeros)
        } else {
            write(unsigned: whole)
            write(".")
        }
        guard fraction != 0 else { return write("0") }
        while places > 8, fraction % 100_000_000 == 0 {
            fraction /= 100_000_000
            places &-= 8
        }
        if places > 8 { write(digits: fraction / 100_000_000, width: places &- 8) }
        let last = Self.eightDigits(fraction % 100_000_000)
        let width = min(places, 8)
        let zeros = (last & 0x0f0f_0f0f_0f0f_0f0f).leadingZeroBitCount / 8
        write(packed: last &>> (64 &- 8 &* width), count: width &- zeros)
    }
}
