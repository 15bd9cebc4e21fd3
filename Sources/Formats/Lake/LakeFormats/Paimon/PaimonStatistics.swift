import Avro
import Encoding
import Iceberg
import Parquet

/// A file's bounds as Paimon's `SimpleStats`, for the columns that are integers, dates or timestamps.
struct PaimonStatistics {
    private(set) var names: [String] = []
    private var lower: [Value] = []
    private var upper: [Value] = []
    private var nullCounts: [AvroValue] = []

    private typealias Value = (number: Int64, type: ColumnType)

    /// The number of null bits in the first word of a `BinaryRow`, after its header byte.
    private static let maxColumns: Int = 56
    static let emptyRow: [UInt8] = row([])

    /// Statistics of no column.
    init() {}

    /// Takes the last columns if there are too many, because Strom's own are among them.
    init(of file: DataFile, fields: [Field]) {
        let types: [ColumnType] = [.int, .long, .date, .timestamp, .timestamptz]
        for field in fields.filter({ types.contains($0.type) }).suffix(Self.maxColumns) {
            func value(_ bytes: [UInt8]?) -> Value? {
                guard let bytes, case .integer(let number) = Bound(singleValue: bytes, as: .long)
                else { return nil }
                return Int64(exactly: number).map { ($0, field.type) }
            }
            guard let column = file.columns.first(where: { $0.id == field.id }),
                let least = value(column.lowerBound), let greatest = value(column.upperBound),
                let nullCount = column.nullCount
            else { continue }
            names.append(field.name)
            lower.append(least)
            upper.append(greatest)
            nullCounts.append(.long(nullCount))
        }
    }

    var value: AvroValue {
        .record([
            ("_MIN_VALUES", .bytes(Self.row(lower))), ("_MAX_VALUES", .bytes(Self.row(upper))),
            ("_NULL_COUNTS", .array(nullCounts)),
        ])
    }

    /// A `BinaryRow`: its count, a word of null bits, a word for each value, and what does not fit those words.
    private static func row(_ values: [Value]) -> [UInt8] {
        var words: [Int64] = [0]
        var rest: [Int64] = []
        for (number, type) in values {
            switch type {
            case .timestamp, .timestamptz:
                // The word holds the nanoseconds within the millisecond, and the offset of the milliseconds in the row.
                let (milliseconds, microseconds) = Int(number).quotientAndRemainder(
                    dividingByFloored: 1000)
                words.append(Int64(8 * (1 + values.count + rest.count) << 32 | microseconds * 1000))
                rest.append(Int64(milliseconds))
            case .int, .date: words.append(number & 0xFFFF_FFFF)
            default: words.append(number)
            }
        }
        return [0, 0, 0, UInt8(values.count)]
            + (words + rest).flatMap { Bound.integer(Int128($0)).bytes(as: .long) }
    }
}
