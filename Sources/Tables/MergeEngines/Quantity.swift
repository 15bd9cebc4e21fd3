import Configuration
import Fields
import SchemaCore

/// The value of a field that is compared or summed.
enum Quantity {
    /// The digits of a number, of which `scale` stand behind the point.
    case exact(Int128, scale: Int)
    case floating(Double)
    case text([UInt8])
    /// Nanoseconds since 1970.
    case time(Int128)

    /// Reads a number of JSON; one with an exponent or too many digits is floating.
    init?(number bytes: [UInt8]) { self.init(number: bytes[...]) }

    init?(number slice: ArraySlice<UInt8>) {
        let text: String = String(decoding: slice, as: UTF8.self)
        if let small = Int64(text) {
            self = .exact(Int128(small), scale: 0)
            return
        }
        let bytes: [UInt8] = Array(slice)
        let point: Int? = bytes.firstIndex(of: UInt8(ascii: "."))
        let rest: [UInt8] = point.map { Array(bytes[..<$0] + bytes[($0 + 1)...]) } ?? bytes
        if let digits = Int128(String(decoding: rest, as: UTF8.self)) {
            self = .exact(digits, scale: point.map { bytes.count - $0 - 1 } ?? 0)
        } else if let number = Double(text), number.isFinite {
            self = .floating(number)
        } else {
            return nil
        }
    }

    /// A text that is a time by ISO 8601 counts as that time, whatever its zone.
    init(text bytes: [UInt8]) {
        self =
            unsafe TimeText.instant(bytes.span.bytes).map(Quantity.time) ?? .text(bytes)
    }

    /// Reads ``header``.
    init?(header: [UInt8]) {
        switch header.first {
        case UInt8(ascii: "'"): self = .text(Array(header.dropFirst()))
        case UInt8(ascii: "@"):
            guard let time = Int128(String(decoding: header.dropFirst(), as: UTF8.self)) else {
                return nil
            }
            self = .time(time)
        default: self.init(number: header)
        }
    }

    /// The stored form of a deleted row's version: a number, a time behind `@`, or a text behind an apostrophe.
    var header: [UInt8] {
        switch self {
        case .text(let bytes): [UInt8(ascii: "'")] + bytes
        case .time(let time): Array("@\(time)".utf8)
        case .exact, .floating: Array(number.utf8)
        }
    }

    /// Whether it is zero, the start of 1970, or an empty text.
    var isZero: Bool {
        switch self {
        case .text(let bytes): bytes.isEmpty
        case .time(let time): time == 0
        case .exact, .floating: double == 0
        }
    }

    /// As a number of JSON.
    var number: String {
        if case .text = self { preconditionFailure("a text is written as a number") }
        guard case .exact(let digits, let scale) = self else { return "\(double ?? 0)" }
        if scale == 0, let small = Int64(exactly: digits) { return String(small) }
        let text: String = String(digits.magnitude)
        let padded: String = String(repeating: "0", count: max(0, scale + 1 - text.count)) + text
        return (digits < 0 ? "-" : "") + padded.dropLast(scale)
            + (scale > 0 ? "." + padded.suffix(scale) : "")
    }

    private var double: Double? {
        switch self {
        case .exact: Double(number)
        case .floating(let number): number
        case .text, .time: nil
        }
    }

    /// Returns the unscaled values of two exact numbers at a common scale; nil if one is not exact or would overflow.
    private func aligned(with other: Quantity) -> (Int128, Int128, scale: Int)? {
        guard case .exact(var left, let own) = self, case .exact(var right, let scale) = other
        else { return nil }
        for _ in 0..<abs(own - scale) {
            let (product, overflows) = (own < scale ? left : right).multipliedReportingOverflow(
                by: 10)
            guard !overflows else { return nil }
            if own < scale { left = product } else { right = product }
        }
        return (left, right, max(own, scale))
    }

    /// A number beside a time counts since 1970, in the unit that puts it between the years 1973 and 5138.
    private var nanoseconds: Int128? {
        if case .time(let time) = self { return time }
        guard let size = double.map(abs), size < 1e30 else { return nil }
        let unit: Int128 =
            size < 1e11 ? 1_000_000_000 : size < 1e14 ? 1_000_000 : size < 1e17 ? 1000 : 1
        if case .exact(let digits, 0) = self { return digits * unit }
        return double.map { Int128($0 * Double(unit)) }
    }

    /// Compares versions, of which a number may also stand in quotation marks.
    func isOlder(than other: Quantity) throws(DataError) -> Bool {
        guard let left = unquoted, let right = other.unquoted else {
            return try isLess(than: other)
        }
        return try left.isLess(than: right)
    }

    /// Nil for a text that is no number.
    private var unquoted: Quantity? {
        guard case .text(let bytes) = self else { return self }
        return bytes.allSatisfy("-.0123456789".utf8.contains) ? Quantity(number: bytes) : nil
    }

    func isLess(than other: Quantity) throws(DataError) -> Bool {
        if let (left, right, _) = aligned(with: other) { return left < right }
        switch (self, other) {
        case (.time, _), (_, .time):
            guard let left = nanoseconds, let right = other.nanoseconds else {
                throw DataError(.mixedTypes)
            }
            return left < right
        default: break
        }
        if case .text(let left) = self, case .text(let right) = other {
            return left.lexicographicallyPrecedes(right)
        }
        guard let left = double, let right = other.double else {
            throw DataError(.mixedTypes)
        }
        return left < right
    }

    func adding(_ other: Quantity) throws(DataError) -> Quantity {
        if case .exact = self, case .exact = other {
            guard let (left, right, scale) = aligned(with: other),
                case (let sum, false) = left.addingReportingOverflow(right)
            else { throw DataError(.overflow) }
            return .exact(sum, scale: scale)
        }
        guard let left = double, let right = other.double else {
            throw DataError(.noNumber)
        }
        guard (left + right).isFinite else { throw DataError(.overflow) }
        return .floating(left + right)
    }
}

extension MergeEngine.Function {
    /// Returns the encoded value of a field from its old and its new one, of which neither is null.
    func apply(
        to old: ArraySlice<UInt8>, _ new: ArraySlice<UInt8>,
        reading read: (ArraySlice<UInt8>) throws(DataError) -> Quantity,
        writing write: (Quantity) throws(DataError) -> [UInt8]
    ) throws(DataError) -> ArraySlice<UInt8> {
        switch self {
        case .first: old
        case .min: try read(new).isLess(than: read(old)) ? new : old
        case .max: try read(old).isLess(than: read(new)) ? new : old
        case .sum: try write(read(old).adding(read(new)))[...]
        }
    }
}
