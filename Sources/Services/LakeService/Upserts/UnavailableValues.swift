import Configuration
import LakeColumns
import Parquet

/// Completes the rows for which Debezium has sent a placeholder in the place of a value.
///
/// PostgreSQL's log leaves out a large value (TOAST) that an update has not changed. The key's previous row has that
/// value, and it is never null. If the previous row lacks it, the column is null, and `__error` says why.
struct UnavailableValues {
    /// How many rows could not be completed.
    private(set) var badRecords: Int64 = 0
    private let fields: [Field]
    /// The columns of the source table.
    private var columns: [(name: String, leaves: Range<Int>)] = []
    private let errorLeaf: Int
    private let placeholders: [[UInt8]]

    init(_ table: TableColumns) {
        fields = table.fields
        placeholders = table.placeholders
        errorLeaf = ColumnType.struct(fields.prefix { $0.name != "__error" }).leafCount
        for field in fields[..<TableHistory.placeColumns(in: fields).startIndex] {
            let first = columns.last?.leaves.upperBound ?? 0
            columns.append((field.name, first..<first + field.type.leafCount))
        }
    }

    /// Whether the row has a placeholder.
    func occur(in row: HistoryFile.Row) -> Bool {
        columns.contains { isPlaceholder($0.leaves.lowerBound, in: row) }
    }

    /// Returns a copy of the row that has the values of `old` for its placeholders; nil if it has none.
    mutating func completing(_ row: HistoryFile.Row, from old: HistoryFile.Row?) -> HistoryFile.Row?
    {
        guard occur(in: row) else { return nil }
        let whole = HeldRows(fields: fields)
        var unknown: [String] = []
        for (name, leaves) in columns {
            if !isPlaceholder(leaves.lowerBound, in: row) {
                whole.rows.append(leaves: leaves, of: row, to: leaves.lowerBound)
            } else if let old, !Self.cell(leaves.lowerBound, in: old, isAmong: [[]]) {
                whole.rows.append(leaves: leaves, of: old, to: leaves.lowerBound)
            } else {
                whole.rows.appendNull(to: leaves)
                unknown.append(name)
            }
        }
        let rest = (columns.last?.leaves.upperBound ?? 0)..<whole.rows.leaves.count
        whole.rows.append(leaves: rest, of: row, to: rest.lowerBound)
        if !unknown.isEmpty, Self.cell(errorLeaf, in: row, isAmong: [[]]) {
            let names = unknown.joined(separator: ", ")
            let reason = Array(
                "\(names): Debezium has sent no value, and no earlier row has it".utf8)
            whole.rows.discardRow(in: errorLeaf..<errorLeaf + 1)
            unsafe whole.rows.append(reason.span.bytes, to: errorLeaf)
            badRecords += 1
        }
        whole.rows.endRow()
        return (whole, 0)
    }

    private func isPlaceholder(_ leaf: Int, in row: HistoryFile.Row) -> Bool {
        Self.cell(leaf, in: row, isAmong: placeholders)
    }

    private static func cell(_ leaf: Int, in row: HistoryFile.Row, isAmong values: [[UInt8]])
        -> Bool
    {
        let starts = row.held.starts
        return row.held.rows.has(oneOf: values, in: leaf, ofRow: row.number, starts)
    }
}
