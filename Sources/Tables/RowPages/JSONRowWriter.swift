import Arrow
import Avro
import Encoding
import Fields
import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats

/// Writes some columns of a page's rows as JSON, for readers that have no library for Arrow.
struct JSONRowWriter {
    private(set) var rowCount: Int = 0
    /// The column is nil for one that describes the record, such as its offset.
    private var readers: [(cursor: RowCursor, type: ColumnType, column: Column?)]
    private var text: [UInt8] = []

    init(_ chosen: [LeveledField], of table: TableColumns) {
        var known: [Int: Column] = [:]
        var unseen: [Column] = table[.value] + table[.key]
        while let column = unseen.popLast() {
            known[column.id] = column
            unseen += column.parts
        }
        readers = chosen.map {
            (
                RowCursor($0.field, at: $0.leaf, definition: $0.definition), $0.field.type,
                known[$0.field.id]
            )
        }
    }

    var byteCount: Int { text.count }

    /// The array of the rows so far.
    var bytes: [UInt8] { [UInt8(ascii: "[")] + text.dropLast() + [UInt8(ascii: "]")] }

    /// Writes the next row, or passes over it.
    mutating func next(in rows: borrowing RowGroup, isWanted: Bool) {
        var values: [JSON] = []
        for index in readers.indices {
            let value: RowValue = readers[index].cursor.next(in: rows)[0]
            if isWanted {
                values.append(
                    readers[index].column.map(value.json)
                        ?? Self.json(of: value, as: readers[index].type))
            }
        }
        guard isWanted else { return }
        text += (JSON.array(values).text + ",").utf8
        rowCount += 1
    }

    private static func json(of value: RowValue, as type: ColumnType) -> JSON {
        switch (value, type) {
        case (.integer(let number), .timestamptz):
            var writer: JSONWriter = JSONWriter()
            TimeFormat.timestampMicros.write(number, to: &writer)
            return .decimal(writer.text)
        case (.integer(let number), _): return .int(number)
        case (.bytes(let bytes), _):
            return .string(
                type == .string ? String(decoding: bytes, as: UTF8.self) : Base64.text(bytes))
        case (.group(let parts), .struct(let fields)):
            return .object(zip(parts, fields).map { ($1.name, json(of: $0, as: $1.type)) })
        case (.group(let parts), _):
            return .array(parts.map { json(of: $0, as: type.children[0].type) })
        default: return .null
        }
    }
}
