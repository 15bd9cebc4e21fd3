import Arrow
import Encoding
import Fields
import KafkaClient
import KafkaProtocol
import LakeColumns
import Parquet
import RecordText
import RowPages
import SchemaFormats

/// What an optimizer wants to know of a table's plain columns, estimated from stretches of records all over its log.
///
/// It has no least and greatest values. Flink relies on those when it plans a stream, whose later rows can exceed them.
struct ColumnEstimates {
    private struct Tally {
        /// How often each value was seen, by its hash.
        var counts: [Int: Int] = [:]
        var valueCount: Int = 0
        var byteCount: Int = 0
        var maxBytes: Int = 0

        mutating func add(_ value: RawSpan) {
            counts[value.array.hashValue, default: 0] += 1
            valueCount += 1
            byteCount += value.byteCount
            maxBytes = max(maxBytes, value.byteCount)
        }

        /// The estimator Duj1 of Haas and Stokes, which PostgreSQL uses too: values that were seen once stand for unseen ones.
        func distinctCount(among total: Double) -> Double {
            guard valueCount > 0 else { return 0 }
            let seen: Double = Double(valueCount)
            let single: Double = Double(counts.values.count { $0 == 1 })
            return seen * Double(counts.count) / (seen - single + single * seen / total)
        }
    }

    /// By the paths of their columns.
    private var tallies: [String: Tally] = [:]
    private var rowCount: Int = 0

    private static let maxRows: Int = 10_000
    /// A wide table gets fewer rows, so that the tallies take at most a few megabytes.
    private static let maxCells: Int = 200_000
    private static let cellBytes: Int = 40
    /// Each stretch costs a fetch.
    private static let stretchCount: Int = 16
    private static let fetchBytes: Int = 128 << 10

    /// Reads the sample from partitions with these offsets; the table's columns must be loaded.
    init(of table: OpenTable, _ logs: [Range<Offset>]) throws {
        let filled = zip(Int32(0)..., logs).filter { !$1.isEmpty }.prefix(Self.stretchCount)
        guard !filled.isEmpty else { return }
        let perLog: Int = Self.stretchCount / filled.count
        let columnCount: Int = max(1, try Self.plainColumns(of: table).count)
        let rowLimit: Int = min(Self.maxRows, Self.maxCells / columnCount)
        try table.memory.need(rowLimit * columnCount * Self.cellBytes, for: .record)
        for (partition, log) in filled {
            let length: Int = Int(log.upperBound.rawValue - log.lowerBound.rawValue)
            let starts: [Offset] = (0...perLog).map {
                log.lowerBound.advanced(by: length * $0 / perLog)
            }
            for (start, end) in zip(starts, starts.dropFirst()) where start < end {
                do {
                    try read(
                        start..<end, of: partition, table,
                        maxRows: rowLimit / (perLog * filled.count))
                } catch ClientError.refused(.offsetOutOfRange, _, _), ClientError.damagedBatch {
                    // The other stretches must do.
                }
            }
        }
    }

    /// The columns of the value and the fields of the key that have no parts and no mask.
    private static func plainColumns(of table: OpenTable) throws -> [(String, LeveledField)] {
        let masked: Set<Int> = try MaskedColumns(of: table).ids
        let values: [Int: Column] = table.columns[.value].byID
        let keys: [Int: Column] = table.columns[.key].byID
        return LeveledField.all(of: table.columns.fields).filter { !masked.contains($0.field.id) }
            .flatMap { placed -> [(String, LeveledField)] in
                let name: String = placed.field.name
                if case .struct = placed.field.type, keys[placed.field.id] != nil {
                    return placed.children.map { ("\(name).\($0.field.name)", $0) }
                }
                return (values[placed.field.id] ?? keys[placed.field.id]) == nil
                    ? [] : [(name, placed)]
            }
            .filter { $1.children.isEmpty && $1.field.type != .variant }
    }

    private mutating func read(
        _ range: Range<Offset>, of partition: Int32, _ table: OpenTable, maxRows: Int
    ) throws {
        let fetched: FetchedRecords = try table.fetch(
            partition, from: range.lowerBound, maxBytes: Self.fetchBytes)
        var count: Int = 0
        let page: RowPage = try table.page { page in
            count = 0
            _ = try table.read(fetched, in: range, of: partition) { place, record in
                guard try !table.isKeyed || !page.deletes(record, at: place) else { return true }
                try page.add(record, at: place, as: .insert, causedBy: place)
                count += 1
                return count < maxRows && !page.isFull
            }
        }
        rowCount += count
        for (path, column) in try Self.plainColumns(of: table) {
            var tally: Tally = tallies.removeValue(forKey: path) ?? Tally()
            page.forEachValue(of: column) { tally.add($0) }
            tallies[path] = tally
        }
    }

    /// The estimates for a table of so many rows.
    func json(forRows total: Int64) -> JSON {
        guard rowCount > 0 else { return .array([]) }
        let scale: Double = max(1, Double(total) / Double(rowCount))
        return .array(
            tallies.sorted { $0.key < $1.key }.map { path, tally in
                let distinct: Double = tally.distinctCount(among: scale * Double(tally.valueCount))
                return .object([
                    ("column", .string(path)),
                    ("nulls", JSON(Int64(scale * Double(rowCount - tally.valueCount)))),
                    ("distinct", JSON(Int64(distinct.rounded()))),
                    ("averageBytes", JSON(tally.byteCount / max(1, tally.valueCount))),
                    ("maxBytes", JSON(tally.maxBytes)),
                ])
            })
    }
}
