import Bytes
import Encoding
import Iceberg
import Parquet
import Syscalls

/// Writes a Parquet file for `compat-tests/services/lake/test_parquet.py`, and answers with its summary.
///
/// | a question has | meaning |
/// |---|---|
/// | `path`, `schema` | the file, and its fields in Iceberg's JSON |
/// | `groups` | row groups: lists of rows, each with `entries` and perhaps `discard` or `times` |
/// | `merge` | the paths of files whose rows are copied |
///
/// An entry is `[leaf, repetition, definition, value]`. A float is given by its bits, a decimal by its digits
/// as text, and bytes in Base64.
enum ParquetProbe {
    static func answer(_ question: JSON) throws -> JSON {
        let fields = question["schema"].flatMap(ColumnType.init(icebergJSON:))?.children ?? []
        let file = try FileDescriptor.open(
            question["path"]?.string ?? "", [.write, .create, .truncate])
        var rows = RowGroup(fields: fields)
        var writer = ParquetWriter(fields: fields)
        for group in question["groups"]?.items ?? [] {
            for row in group.items ?? [] { append(row: row, to: &rows) }
            try writer.write(&rows) { try file.write($0) }
        }
        for path in question["merge"]?.items ?? [] {
            let bytes = try FileSystem.contents(of: path.string ?? "")
            let source: ParquetReader.Source = { unsafe $1.append(bytes.span.bytes.extracting($0)) }
            let reader = try ParquetReader(byteCount: bytes.count, source: source)
            for index in reader.rowGroups.indices {
                try reader.read(rowGroup: index, into: &rows, source: source)
            }
        }
        try writer.write(&rows) { try file.write($0) }
        let summary = try writer.finish { try file.write($0) }
        return .object([
            ("bytes", JSON(summary.byteCount)), ("rows", JSON(summary.rowCount)),
            ("offsets", .array(summary.rowGroupOffsets.map { JSON($0) })),
            ("columns", .array(summary.columns.map(json(of:)))),
        ])
    }

    private static func append(row: JSON, to rows: inout RowGroup) {
        let entries = (row["entries"]?.items ?? []).compactMap(\.items)
        for _ in 0..<(row["times"]?.integer ?? 1) {
            for entry in entries { append(entry: entry, to: &rows) }
            if row["discard"] == nil { rows.endRow() } else { rows.discardRow() }
        }
    }

    private static func append(entry: [JSON], to rows: inout RowGroup) {
        let leaf = Int(entry[0].integer ?? 0)
        let level = Int(entry[1].integer ?? 0)
        guard entry.count > 3 else {
            let definition = Int(entry[2].integer ?? 0)
            return rows.appendNull(to: leaf..<leaf + 1, repetition: level, definition: definition)
        }
        let number = entry[3].integer ?? 0
        let text = entry[3].string ?? ""
        switch rows.leaves[leaf].type {
        case .boolean: rows.append(number != 0, to: leaf, repetition: level)
        case .int, .date, .float: rows.append(Int32(number), to: leaf, repetition: level)
        case .long, .timestamp, .timestamptz, .double:
            rows.append(number, to: leaf, repetition: level)
        case .decimal: rows.append(decimal: Int128(text) ?? 0, to: leaf, repetition: level)
        default:
            let bytes = Base64.bytes(text) ?? []
            unsafe rows.append(bytes.span.bytes, to: leaf, repetition: level)
        }
    }

    private static func json(of column: ColumnStatistics) -> JSON {
        func json(_ bound: Bound?) -> JSON {
            JSON(bound.map { Base64.text($0.bytes(as: column.leaf.type)) })
        }
        return .object([
            ("values", JSON(column.valueCount)), ("nulls", JSON(column.nullCount)),
            ("nans", JSON(column.nanCount)), ("bytes", JSON(column.byteCount)),
            ("lower", json(column.lowerBound())), ("upper", json(column.upperBound())),
        ])
    }
}
