import Encoding

/// A `double` or a `decimal`, as a type that takes the exact numbers of other types without changing them.
package enum WiderNumber: Equatable, Sendable {
    case double
    case decimal(precision: Int, scale: Int)

    /// Nil for any other type.
    package init?(_ type: ColumnType) {
        switch type {
        case .double: self = .double
        case .decimal(let precision, let scale): self = .decimal(precision: precision, scale: scale)
        default: return nil
        }
    }

    /// Returns the number of which `scale` digits follow the point; nil if this type would round it.
    ///
    /// A double takes whole numbers up to 2^53, and others of 15 digits, which it prints as they were written.
    package func value(of digits: Int128, scale: Int) -> Bound? {
        var digits: Int128 = digits
        var scale: Int = scale
        while scale > 0, digits % 10 == 0 { (digits, scale) = (digits / 10, scale - 1) }
        guard case .decimal(let precision, let wanted) = self else {
            guard digits.magnitude <= (scale == 0 ? 1 << 53 : UInt128.ten(toThe: 15)) else {
                return nil
            }
            // The quotient is rounded only once while the divisor is exact.
            guard scale <= 22 else { return Double("\(digits)e-\(scale)").map(Bound.floating) }
            return .floating(Double(digits) / Double(UInt128.ten(toThe: scale)))
        }
        guard scale <= wanted, digits.magnitude < .ten(toThe: precision - wanted + scale) else {
            return nil
        }
        return .integer(digits * Int128(UInt128.ten(toThe: wanted - scale)))
    }
}

extension ColumnType {
    /// How many digits of a `long` or a `decimal` follow the point; nil for other types.
    package var scale: Int? {
        switch self {
        case .long: 0
        case .decimal(_, let scale): scale
        default: nil
        }
    }
}
