import Iceberg
import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats

/// Gives the rows that are copied from a table's files the columns that their plain JSON has got since they were stored.
struct ColumnFiller {
    private let decoder: any StoredRowDecoder
    private let copies: [FieldNumbering]
    /// The number of the table's own fields, with which each row of a history ends.
    private let fieldCount: Int

    /// Creates the filler of a table or a history; nil if the table's `columns` lack one of the schema.
    init?(
        of table: TableMetadata, _ columns: TableColumns, part: RecordPart, by schema: any Schema,
        id: Int32
    ) {
        let found: (any StoredRowDecoder)? =
            part == .key
            ? JSONKeyDecoder(schema, id: id, in: columns)
            : JSONValueDecoder(schema, id: id, in: columns)
        guard let decoder = found else { return nil }
        self.decoder = decoder
        copies = FieldNumbering.all(in: table)
        fieldCount = columns.fields.count
    }

    /// Fills rows that have these fields; a second call changes nothing.
    func fill(_ rows: inout RowGroup, of fields: [Field]) {
        var filled: RowGroup = RowGroup(fields: fields)
        var cursor: RowCursor = RowCursor(fields: fields)
        let starts: RowStarts = RowStarts(of: rows)
        let leafCount: Int = rows.leaves.count
        let leaves: [Int: Int] = Dictionary(zip(rows.leaves.map(\.id), 0...), uniquingKeysWith: min)
        for row in 0..<rows.rowCount {
            let values: [RowValue] = cursor.next(in: rows)
            let whole: [RowValue] =
                copies.count > 1 ? values.suffix(2) : [.group(values.suffix(fieldCount))]
            var next: Int = 0
            for case (.group(let stored), let copy) in zip(whole, copies) {
                decoder.decodeAgain(stored) { changed, new, newStarts in
                    guard let first = leaves[copy.id(new.leaves[changed.lowerBound].id)] else {
                        preconditionFailure("rows lack a column of their table")
                    }
                    filled.append(leaves: next..<first, ofRow: row, in: rows, starts, to: next)
                    filled.append(leaves: changed, ofRow: 0, in: new, newStarts, to: first)
                    next = first + changed.count
                }
            }
            filled.append(leaves: next..<leafCount, ofRow: row, in: rows, starts, to: next)
            filled.endRow()
        }
        rows = filled
    }
}
