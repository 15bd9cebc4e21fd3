import Encoding
import Fields
package import Parquet
package import SchemaCore
import SchemaFormats

/// Decodes values in plain JSON by one version of their schema, apart from their records.
///
/// A writer checks with it that readers will accept a value. The lake uses it to give columns to the rows that it stored
/// before the schema had them. Such a row still has all of its value: as bytes in `__value`, or in its other columns and `__extra`.
package final class JSONValueDecoder: StoredRowDecoder {
    package let schemaID: Int32
    private let schemaName: [UInt8]?
    private let plan: Plan
    private let columns: [Column]
    /// The columns of the value, followed by those of ``RecordColumn`` that describe the value.
    private let fields: [Field]
    /// The position in a stored row of each of `fields`.
    private let positions: [Int]
    /// The one row that was decoded last.
    private var cells: Cells

    /// Nil if the table lacks a column of the schema.
    package init?(_ schema: any Schema, id: Int32, in table: TableColumns) {
        guard !table.unwraps,
            let plan = try? table.plan(
                for: SchemaUse(.value, .id(id)), schema: schema, lineage: nil)
        else { return nil }
        let all: [Field] = table.fields
        let own: [Int] = [RecordColumn.value, .schemaID, .error, .schemaName].prefix(
            table.mapping > 1 ? 4 : 3
        ).map(\.id)
        let valueCount: Int = table[.value].count
        self.plan = plan
        schemaID = id
        schemaName = (try? schema.recordName(message: [])).map { Array($0.utf8) }
        columns = table[.value]
        positions = all.indices.filter { $0 < valueCount || own.contains(all[$0].id) }
        fields = positions.map { all[$0] }
        cells = Cells(fields: fields)
    }

    /// Throws unless each member of a value fits its column.
    package func check(_ text: [UInt8]) throws(DataError) {
        cells.longLeaf = nil
        guard let leaf = try decode(text) ?? cells.longLeaf else { return }
        throw cells.rows.leaves[leaf].misfit
    }

    package func decodeAgain(
        _ row: [RowValue], replace: (Range<Int>, borrowing RowGroup, RowStarts) -> Void
    ) {
        let stored: [RowValue] = positions.map { row[$0] }
        guard let text = text(of: stored) else { return }
        let unfit: Int?
        let storedError: RowValue = stored[columns.count + 2]
        let reasons: [String] = storedError.reasons.filter {
            $0.hasPrefix("key: ") || $0.hasPrefix("headers: ")
        }
        do { unfit = try decode(text) } catch {
            // The former columns are about to go, so the row must keep its value as bytes.
            if stored[columns.count] == .null, hasFormerValue(stored) {
                RowValue.replace(.value, by: text, replace)
            }
            return storedError.replaceReasons(by: reasons + ["value: \(error)"], replace)
        }
        describe(text, reasons: reasons + (unfit.map { [cells.rows.leaves[$0].unfitReason] } ?? []))
        var cursor: RowCursor = RowCursor(fields: fields)
        let starts: RowStarts = RowStarts(of: cells.rows)
        var leaf: Int = 0
        for (index, value) in cursor.next(in: cells.rows).enumerated() {
            let column: Column? = index < columns.count ? columns[index] : nil
            let leaves: Range<Int> = leaf..<leaf + (column?.leafCount ?? 1)
            leaf = leaves.upperBound
            guard value != stored[index], value != .null || column?.kind ?? .extra == .extra else {
                continue
            }
            replace(leaves, cells.rows, starts)
        }
    }

    /// Returns the JSON of a stored row, unless its columns have all of it already.
    private func text(of stored: [RowValue]) -> [UInt8]? {
        let (kept, id, error) = (
            stored[columns.count].bytes, stored[columns.count + 1].integer,
            stored[columns.count + 2]
        )
        let isMoved: Bool = hasFormerValue(stored)
        guard id != Int64(schemaID) || error != .null || isMoved else { return nil }
        if let kept { return Array(kept.dropFirst(kept.first == 0 ? 5 : 0)) }
        // The modes string, json and variant have put the whole value into one column.
        guard id != nil else {
            return zip(stored, columns).first { $0.0 != .null }.map { $0.text(in: $1) }
        }
        guard isMoved || RowValue.group(stored).has(among: columns, { $0.kind == .extra }) else {
            return nil
        }
        return Array(JSON.object(RowValue.group(stored).members(in: columns)).text.utf8)
    }

    private func hasFormerValue(_ stored: [RowValue]) -> Bool {
        RowValue.group(stored).has(among: columns, \.isFormer)
    }

    /// Fills the columns of the value, and returns a leaf whose member does not fit.
    private func decode(_ text: [UInt8]) throws(DataError) -> Int? {
        cells.rows.removeAll()
        cells.unfitLeaf = nil
        try plan.fill(unsafe text.span.bytes, &cells)
        return cells.unfitLeaf
    }

    /// Fills the columns that describe the value, and ends the row.
    private func describe(_ text: [UInt8], reasons: [String]) {
        let first: Int = columns.leafCount
        let error: [UInt8]? = reasons.isEmpty ? nil : Array(reasons.joined(separator: "; ").utf8)
        let texts: [[UInt8]?] = [cells.isLossy ? text : nil, nil, error, schemaName]
        for (leaf, bytes) in zip(first..<cells.rows.leaves.count, texts) {
            if leaf == first + 1 {
                cells.rows.append(schemaID, to: leaf)
            } else if let bytes {
                unsafe cells.rows.append(bytes.span.bytes, to: leaf)
            } else {
                cells.rows.appendNull(to: leaf..<leaf + 1)
            }
        }
        cells.rows.endRow()
    }
}

extension RowValue {
    /// The reasons in a value of `__error`.
    var reasons: [String] {
        (bytes ?? []).split(separator: UInt8(ascii: ";")).map {
            String(decoding: $0.drop { $0 == UInt8(ascii: " ") }, as: UTF8.self)
        }
    }

    /// Gives a stored row other reasons, if this value of its `__error` does not have exactly those.
    func replaceReasons(
        by others: [String], _ replace: (Range<Int>, borrowing RowGroup, RowStarts) -> Void
    ) {
        let text: [UInt8] = Array(others.joined(separator: "; ").utf8)
        guard text != bytes ?? [] else { return }
        Self.replace(.error, by: text.isEmpty ? nil : text, replace)
    }

    /// Gives a stored row another value in one of the record's columns.
    fileprivate static func replace(
        _ column: RecordColumn, by bytes: [UInt8]?,
        _ replace: (Range<Int>, borrowing RowGroup, RowStarts) -> Void
    ) {
        var row: RowGroup = RowGroup(fields: [column.field])
        if let bytes {
            unsafe row.append(bytes.span.bytes, to: 0)
        } else {
            row.appendNull(to: 0..<1)
        }
        row.endRow()
        replace(0..<1, row, RowStarts(of: row))
    }

    /// Whether a group has a value in a column that passes a test, at any depth; the columns of a list repeat.
    fileprivate func has(among columns: [Column], repeating: Bool = false, _ test: (Column) -> Bool)
        -> Bool
    {
        guard !columns.isEmpty else { return false }
        return parts.prefix(repeating ? .max : columns.count).enumerated().contains {
            index, value in
            let column: Column = columns[index % columns.count]
            return value != .null
                && (test(column) || value.has(among: column.parts, repeating: true, test))
        }
    }
}

extension Leaf {
    /// Why a writer's value for this leaf is refused.
    var misfit: DataError {
        DataError("it does not fit the column's type").inside(field: path.joined(separator: "."))
    }

    /// What `__error` says of a row whose value for this leaf was replaced by null.
    var unfitReason: String {
        "column \(path.joined(separator: ".")): its value is malformed or does not fit, and is null"
    }
}
