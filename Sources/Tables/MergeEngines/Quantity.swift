import Encoding
import Fields
import SchemaCore

/// The value of a field that is compared or aggregated.
enum Quantity {
    case exact(DecimalNumber)
    case floating(Double)
    /// A text, with its value if it is a number without an exponent.
    case text([UInt8], DecimalNumber?)
    /// Nanoseconds since 1970.
    case time(Int128)
    case boolean(Bool)

    /// Reads a number of JSON; one with an exponent is floating.
    init?(number text: RawSpan) {
        guard let number = DecimalNumber(text) else { return nil }
        self = text.hasExponent ? .floating(number.double) : .exact(number)
        if case .floating(let number) = self, !number.isFinite { return nil }
    }

    /// A text that is a time by ISO 8601 counts as that time, whatever its zone.
    init(text bytes: [UInt8]) {
        let text: RawSpan = unsafe bytes.span.bytes
        self =
            TimeText.instant(text).map(Quantity.time)
            ?? .text(bytes, text.hasExponent ? nil : DecimalNumber(text))
    }

    /// Reads ``header``.
    init?(header: [UInt8]) {
        switch header.first {
        case UInt8(ascii: "'"): self.init(text: Array(header.dropFirst()))
        case UInt8(ascii: "@"):
            guard let time = Int128(String(decoding: header.dropFirst(), as: UTF8.self)) else {
                return nil
            }
            self = .time(time)
        default: self.init(number: unsafe header.span.bytes)
        }
    }

    /// The stored form of a deleted row's version: a number, a time behind `@`, or a text behind an apostrophe.
    var header: [UInt8] {
        switch self {
        case .text(let bytes, _): [UInt8(ascii: "'")] + bytes
        case .time(let time): Array("@\(time)".utf8)
        case .exact, .floating, .boolean: Array(number.utf8)
        }
    }

    /// Whether it is zero, the start of 1970, an empty text, or false.
    var isZero: Bool {
        switch self {
        case .text(let bytes, _): bytes.isEmpty
        case .time(let time): time == 0
        case .boolean(let isTrue): !isTrue
        case .exact, .floating: double == 0
        }
    }

    /// As a number of JSON.
    var number: String {
        guard let exact else { return "\(double ?? 0)" }
        return (exact.exponent == 0 ? exact.integer : nil).map { String($0) } ?? exact.description
    }

    private var exact: DecimalNumber? {
        switch self {
        case .exact(let number), .text(_, let number?): number
        case .floating, .text, .time, .boolean: nil
        }
    }

    private var double: Double? {
        if case .floating(let number) = self { number } else { exact?.double }
    }

    /// A number beside a time counts since 1970, in the unit that puts it between the years 1973 and 5138.
    private var nanoseconds: Int128? {
        if case .time(let time) = self { return time }
        guard let size = double.map(abs), size < 1e30 else { return nil }
        let unit: Int128 =
            size < 1e11 ? 1_000_000_000 : size < 1e14 ? 1_000_000 : size < 1e17 ? 1000 : 1
        if let digits = exact?.unscaled(scale: 0) { return digits * unit }
        return double.map { Int128($0 * Double(unit)) }
    }

    /// Numbers compare by value, also in quotation marks, and there they come before all other texts.
    func isLess(than other: Quantity) throws(DataError) -> Bool {
        if let left = exact, let right = other.exact { return left < right }
        switch (self, other) {
        case (.text(let left, nil), .text(let right, nil)):
            return left.lexicographicallyPrecedes(right)
        case (.text(_, let number), .text): return number != nil
        case (.time, _), (_, .time):
            if let left = nanoseconds, let right = other.nanoseconds { return left < right }
        default: if let left = double, let right = other.double { return left < right }
        }
        throw DataError(.mixedTypes)
    }

    func adding(_ other: Quantity) throws(DataError) -> Quantity {
        if let left = exact, let right = other.exact, left.rest == nil, right.rest == nil {
            guard let sum = left.adding(right) else { throw DataError(.overflow) }
            return .exact(sum)
        }
        guard let left = double, let right = other.double else {
            throw DataError(.noNumber)
        }
        guard (left + right).isFinite else { throw DataError(.overflow) }
        return .floating(left + right)
    }

    /// Whole numbers give an exact product, and others a double, because their digits would grow with each factor.
    func multiplied(by other: Quantity) throws(DataError) -> Quantity {
        if let left = exact, let right = other.exact, left.exponent == 0, right.exponent == 0 {
            guard let left = left.unscaled(scale: 0), let right = right.unscaled(scale: 0),
                case (let product, false) = left.multipliedReportingOverflow(by: right),
                product.magnitude < .ten(toThe: 38)
            else { throw DataError(.productOverflow) }
            return .exact(DecimalNumber(product))
        }
        guard let left = double, let right = other.double else { throw DataError(.noFactor) }
        guard (left * right).isFinite else { throw DataError(.productOverflow) }
        return .floating(left * right)
    }
}

extension RawSpan {
    fileprivate var hasExponent: Bool { contains("e") || contains("E") }
}
