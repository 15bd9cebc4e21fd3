import Fields
package import Parquet
package import SchemaCore
import SchemaFormats

/// Decodes a part of stored rows again, by a newer version of its JSON Schema.
package protocol StoredRowDecoder {
    /// Calls `replace` for each field of a stored row that changes, in the order of the table.
    ///
    /// `replace` gets the leaves of the field in a group whose only row has the new value. A column never loses its value,
    /// because other programs may read a field by the column of its earlier type.
    func decodeAgain(
        _ row: [RowValue], replace: (Range<Int>, borrowing RowGroup, RowStarts) -> Void)
}

/// Decodes the keys of stored rows, which `__key` always has, as plain JSON.
package final class JSONKeyDecoder: StoredRowDecoder {
    private let plan: Plan
    private let columns: [Column]
    /// The fields of a row from `__partition` to the decoded key.
    private let fields: [Field]
    /// The position of `__key` in a stored row; the decoded key follows it.
    private let keyPosition: Int
    /// The one row that was decoded last.
    private var cells: Cells

    /// Nil if the table lacks a column of the schema.
    package init?(_ schema: any Schema, id: Int32, in table: TableColumns) {
        let keys: TableColumns = table.withoutValue
        guard let plan = try? keys.plan(for: SchemaUse(.key, .id(id)), schema: schema, lineage: nil)
        else { return nil }
        self.plan = plan
        columns = table[.key]
        fields = Array(keys.fields.prefix(RecordColumn.key.rawValue + 1 + columns.count))
        keyPosition = table[.value].count + RecordColumn.key.rawValue
        cells = Cells(fields: fields)
    }

    package func decodeAgain(
        _ row: [RowValue], replace: (Range<Int>, borrowing RowGroup, RowStarts) -> Void
    ) {
        guard let key = row[keyPosition].bytes else { return }
        let text: [UInt8] = Array(key.dropFirst(key.first == 0 ? 5 : 0))
        var leaf: Int = RecordColumn.key.rawValue + 1
        cells.rows.removeAll()
        cells.unfitLeaf = nil
        cells.rows.append(Int32(0), to: RecordColumn.partition.rawValue)
        cells.rows.append(Int32(0), to: RecordColumn.leaderEpoch.rawValue)
        cells.rows.append(Int64(0), to: RecordColumn.offset.rawValue)
        cells.rows.appendNull(to: RecordColumn.timestamp.rawValue..<leaf)
        do { try plan.fill(unsafe text.span.bytes, &cells) } catch { return }
        cells.rows.endRow()
        var cursor: RowCursor = RowCursor(fields: fields)
        let starts: RowStarts = RowStarts(of: cells.rows)
        for (index, value) in cursor.next(in: cells.rows).suffix(columns.count).enumerated() {
            let leaves: Range<Int> = leaf..<leaf + columns[index].leafCount
            leaf = leaves.upperBound
            guard value != .null, value != row[keyPosition + 1 + index] else { continue }
            replace(leaves, cells.rows, starts)
        }
        let distance: Int = RecordColumn.error.rawValue - RecordColumn.key.rawValue
        let error: RowValue = row[keyPosition + columns.count + distance]
        guard cells.unfitLeaf == nil else { return }
        error.replaceReasons(by: error.reasons.filter { !$0.hasPrefix("key: ") }, replace)
    }
}
