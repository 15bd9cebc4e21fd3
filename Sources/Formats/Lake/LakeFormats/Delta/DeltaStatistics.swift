import Encoding
import Iceberg
import Parquet
import Syscalls
import Telemetry

/// Turns a file's statistics into those of Delta's action `add`.
///
/// They cover the first 32 leaves outside lists and maps, as Delta's own writers do, and Strom's own columns.
struct DeltaStatistics {
    private let fields: [Field]
    private let ids: Set<Int>

    /// The last millisecond of the year 9999.
    private static let latest: Int128 = 253_402_300_799_999

    init(of fields: [Field]) {
        let leaves = Leaf.all(of: fields).filter { $0.repetition == 0 && $0.type != .variant }
        let own = leaves.filter { $0.path.count == 1 && $0.path[0].hasPrefix("__") }
        self.fields = fields
        ids = Set((leaves.prefix(32) + own).map(\.id))
    }

    /// Returns the statistics of a file, which include its deleted rows.
    func json(of file: DataFile, hasDeletes: Bool) -> JSON {
        var columns: [Int: DataFile.Column] = [:]
        for column in file.columns where ids.contains(column.id) { columns[column.id] = column }
        func tree(of fields: [Field], _ value: (DataFile.Column, ColumnType) -> JSON?) -> JSON {
            var members: [(String, JSON)] = []
            for field in fields {
                if case .struct(let inner) = field.type {
                    let json = tree(of: inner, value)
                    if json != .object([]) { members.append((field.name, json)) }
                } else if let column = columns[field.id], let json = value(column, field.type) {
                    members.append((field.name, json))
                }
            }
            return .object(members)
        }
        let members: [(String, JSON)] = [
            ("numRecords", .int(file.rowCount)),
            ("minValues", tree(of: fields) { Self.bounds(of: $0, as: $1)?.lower }),
            ("maxValues", tree(of: fields) { Self.bounds(of: $0, as: $1)?.upper }),
            ("nullCount", tree(of: fields) { column, _ in column.nullCount.map(JSON.int) }),
        ]
        return .object(hasDeletes ? members + [("tightBounds", .bool(false))] : members)
    }

    private static func bounds(of column: DataFile.Column, as type: ColumnType)
        -> (lower: JSON, upper: JSON)?
    {
        guard column.nanCount ?? 0 == 0,
            let lower = json(of: column.lowerBound, as: type, isUpper: false),
            let upper = json(of: column.upperBound, as: type, isUpper: true)
        else { return nil }
        return (lower, upper)
    }

    /// Converts a bound to JSON; nil if it has no form that all readers parse exactly.
    private static func json(of bytes: [UInt8]?, as type: ColumnType, isUpper: Bool) -> JSON? {
        switch (bytes.flatMap { Bound(singleValue: $0, as: type) }, type) {
        case (.integer(let number)?, .int), (.integer(let number)?, .long):
            Int64(exactly: number).map(JSON.int)
        case (.floating(let number)?, .double) where number.isFinite: .double(number)
        case (.bytes(let bytes)?, .string): .string(String(decoding: bytes, as: UTF8.self))
        case (.integer(let days)?, .date) where 0...latest ~= days:
            text(ofMilliseconds: days * 86_400_000).map { .string(String($0.prefix(10))) }
        case (.integer(let microseconds)?, .timestamptz) where microseconds >= 0:
            text(ofMilliseconds: microseconds / 1000 + (isUpper ? 1 : 0)).map(JSON.string)
        default: nil
        }
    }

    private static func text(ofMilliseconds time: Int128) -> String? {
        time <= latest ? Timestamp(rawValue: Int64(time)).iso8601 : nil
    }
}
