import Encoding
import SchemaCore

extension DecimalNumber {
    /// Consumes the number that comes next.
    init(_ scanner: inout JSONScanner) throws(DataError) {
        let isNegative: Bool = scanner.peek() == "-"
        let start: Int = scanner.position
        var short: UInt64 = 0
        var scale: Int = 0
        let power: Int = scanner.number { digit, isBehindPoint in
            short = short &* 10 &+ UInt64(digit)
            if isBehindPoint { scale &+= 1 }
        }
        if scanner.failure != nil { try scanner.check() }
        self.init(isNegative: isNegative, digits: UInt128(short), exponent: power &- scale)
        // Any 19 digits fit into 64 bits. A longer number is read again.
        if scanner.position &- start > 19,
            let long = DecimalNumber(scanner.bytes.extracting(start..<scanner.position))
        {
            self = long
        }
    }

    /// Returns the nearest `double`, and sets `isLossy` if that loses information.
    ///
    /// This is the case beyond 17 digits, for a shorter integer that no `double` equals, and very near zero.
    func double(isLossy: inout Bool) throws(DataError) -> Double {
        let nearest: Double = double
        guard nearest.isFinite else { throw .bad("the number is too large for a double") }
        let limit: UInt128 = 100_000_000_000_000_000
        if digits >= limit && trimmed.digits >= limit || isIntegerRounded(to: nearest)
            || digits != 0 && !nearest.isNormal
        {
            isLossy = true
        }
        return nearest
    }

    /// Whether it is written as an integer, and differs from its nearest `double`.
    @inline(__always) func isIntegerRounded(to nearest: Double) -> Bool {
        exponent == 0 && digits > 1 << 53 && UInt128(exactly: nearest.magnitude) != digits
    }
}
