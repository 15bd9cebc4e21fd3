package import Configuration
import Encoding
package import Parquet

/// What the transforms of Iceberg's specification do.
extension PartitionTerm.Transform {
    /// Reads the name that a partition spec has for it.
    init?(name: String) {
        let number = Int32(String(name.filter(\.isNumber))) ?? 0
        let plain: [Self] = [.identity, .year, .month, .day, .hour]
        let all: [Self] = number > 0 ? [.bucket(number), .truncate(number)] : plain
        guard let transform = all.first(where: { $0.name == name }) else { return nil }
        self = transform
    }

    package var name: String {
        switch self {
        case .identity: "identity"
        case .year: "year"
        case .month: "month"
        case .day: "day"
        case .hour: "hour"
        case .bucket(let count): "bucket[\(count)]"
        case .truncate(let width): "truncate[\(width)]"
        }
    }

    /// What follows the column's name in the name of a partition field.
    var suffix: String {
        switch self {
        case .identity: ""
        case .year, .month, .day, .hour: "_" + name
        case .bucket(let count): "_bucket_\(count)"
        case .truncate(let width): "_trunc_\(width)"
        }
    }

    /// Returns the type of the partition values; nil if the transform does not accept a column of this type.
    ///
    /// No transform accepts floating-point numbers.
    func result(for source: ColumnType) -> ColumnType? {
        switch (self, source) {
        case (_, .float), (_, .double), (_, .variant), (_, .struct), (_, .list), (_, .map): nil
        case (.identity, _): source
        case (_, .boolean), (.hour, .date): nil
        case (.bucket, _): .int
        case (.truncate, .date), (.truncate, .timestamp), (.truncate, .timestamptz): nil
        case (.truncate, _): source
        case (_, .date), (_, .timestamp), (_, .timestamptz): self == .day ? .date : .int
        default: nil
        }
    }

    /// The partition value for a value of a column whose type it takes.
    ///
    /// Numbers wrap around, as in Java.
    package func apply(to value: Bound, of type: ColumnType) -> Bound {
        switch (self, value) {
        case (.identity, _), (_, .floating): return value
        case (.bucket(let count), _):
            return .integer(Int128(Murmur3.hash(value, of: type) & 0x7fff_ffff % UInt32(count)))
        case (.truncate(let width), .bytes(let bytes)):
            var seen: Int32 = 0
            let start = bytes.prefix { byte in
                if type != .string || !UTF8.isContinuation(byte) { seen &+= 1 }
                return seen <= width
            }
            return .bytes(Array(start))
        case (.truncate(let width), .integer(let number)):
            let width = Int128(width)
            let floor: Int128 = number &- (number % width + width) % width
            if type == .int { return .integer(Int128(Int32(truncatingIfNeeded: floor))) }
            return .integer(type == .long ? Int128(Int64(truncatingIfNeeded: floor)) : floor)
        case (_, .integer(let number)):
            let count = period(of: Int(truncatingIfNeeded: number), isDate: type == .date)
            return .integer(Int128(Int32(truncatingIfNeeded: count)))
        case (_, .bytes): return value
        }
    }

    /// The years, months, days or hours since 1970.
    private func period(of number: Int, isDate: Bool) -> Int {
        let hour: Int = 3_600_000_000
        if self == .hour { return number.quotientAndRemainder(dividingByFloored: hour).quotient }
        let day = number.quotientAndRemainder(dividingByFloored: isDate ? 1 : 24 * hour).quotient
        if self == .day { return day }
        let date = CivilDate(daysSinceEpoch: day)
        return self == .year ? date.year - 1970 : (date.year - 1970) * 12 + date.month - 1
    }
}

/// The hash of buckets: MurmurHash3 for x86 with 32 bits and the seed 0 (Appendix B of Iceberg's specification).
enum Murmur3 {
    static func hash(_ value: Bound, of type: ColumnType) -> UInt32 {
        if case .integer(let number) = value, !type.isDecimal {
            return hash(count: 8) { UInt8(truncatingIfNeeded: number &>> Int128(8 &* $0)) }
        }
        let bytes = value.singleValue(as: type)
        return hash(count: bytes.count) { bytes[$0] }
    }

    private static func hash(count: Int, byte: (Int) -> UInt8) -> UInt32 {
        var hash: UInt32 = 0
        for start in stride(from: 0, to: count, by: 4) {
            var word: UInt32 = 0
            for index in 0..<min(4, count - start) {
                word |= UInt32(byte(start + index)) &<< UInt32(8 * index)
            }
            word &*= 0xcc9e_2d51
            hash ^= (word &<< 15 | word &>> 17) &* 0x1b87_3593
            if start + 4 <= count { hash = (hash &<< 13 | hash &>> 19) &* 5 &+ 0xe654_6b64 }
        }
        hash ^= UInt32(truncatingIfNeeded: count)
        hash = (hash ^ hash &>> 16) &* 0x85eb_ca6b
        hash = (hash ^ hash &>> 13) &* 0xc2b2_ae35
        return hash ^ hash &>> 16
    }
}
