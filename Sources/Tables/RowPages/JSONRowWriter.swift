import Arrow
import Avro
import Encoding
import Fields
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats

/// Writes some columns of a page's rows as JSON, for readers that have no library for Arrow.
///
/// It writes one column after the other, and then joins the cells of each row.
struct JSONRowWriter: ~Copyable {
    private let isWanted: [Bool]
    private let rowCount: Int
    private var known: [Int: Column] = [:]
    private var cells: JSONWriter = JSONWriter()
    /// Where each cell begins, and where the last one ends.
    private var bounds: [Int] = [0]

    /// `isWanted` may end before the page does.
    ///
    /// With `showsVariants`, the structs that store Variants are their JSON.
    init(of table: TableColumns, where isWanted: [Bool], showsVariants: Bool) {
        self.isWanted = isWanted
        rowCount = isWanted.count { $0 }
        var unseen: [Column] = table[.value] + table[.key]
        if showsVariants { unseen = unseen.map(\.showingVariants) }
        while let column = unseen.popLast() {
            known[column.id] = column
            unseen += column.parts
        }
    }

    /// Writes a column; `reserve` is told from time to time how much memory the answer needs.
    mutating func add(
        _ chosen: LeveledField, of rows: borrowing RowGroup, reserve: (Int) throws -> Void
    ) throws {
        // The column is nil for one that describes the record, such as its offset.
        let column: Column? = known[chosen.field.id]
        if let column, ![.record, .union, .list, .map, .variant].contains(column.kind) {
            addPlain(column, at: chosen, of: rows)
        } else {
            var cursor: RowCursor = RowCursor(
                chosen.field, at: chosen.leaf, definition: chosen.definition)
            for (row, isWanted) in isWanted.enumerated() {
                let value: RowValue = cursor.next(in: rows)[0]
                guard isWanted else { continue }
                cells.write(
                    value: column.map(value.json) ?? Self.json(of: value, as: chosen.field.type))
                // A Variant's text can be many times its bytes.
                let isLarge: Bool = cells.count - (bounds.last ?? 0) > 65536
                bounds.append(cells.count)
                if row.isMultiple(of: 64) || isLarge { try reserve(byteCount) }
            }
        }
        try reserve(byteCount)
    }

    private var byteCount: Int { 3 * cells.count + 16 * bounds.count }

    private mutating func addPlain(
        _ column: Column, at chosen: LeveledField, of rows: borrowing RowGroup
    ) {
        let kind: Column.Kind = column.kind
        let format: TimeFormat? = RowValue.timeFormats[kind]
        var scale: Int = 0
        if case .decimal(_, let own) = chosen.field.type { scale = own }
        rows.withEntries(of: chosen.leaf) { levels, values in
            var end: Int = 0
            for row in isWanted.indices {
                let isNull: Bool = levels[at: 2 * row + 1] < chosen.definition
                let start: Int = end + (values.width == 0 ? 4 : 0)
                if !isNull { end = values.end(ofValueAt: end) }
                guard isWanted[row] else { continue }
                if isNull {
                    cells.writeNull()
                } else {
                    write(values.bytes.extracting(start..<end), as: kind, format, scale: scale)
                }
                bounds.append(cells.count)
            }
        }
    }

    /// Writes a value that is encoded as in a file of Parquet.
    @inline(always) private mutating func write(
        _ value: RawSpan, as kind: Column.Kind, _ format: TimeFormat?, scale: Int
    ) {
        var number: Int64 {
            value.byteCount == 4
                ? Int64(value.littleEndian(Int32.self, at: 0))
                : value.littleEndian(Int64.self, at: 0)
        }
        switch kind {
        case .string:
            let start: Int = cells.count
            guard (try? cells.write(utf8: value)) == nil else { return }
            cells.truncate(to: start)
            cells.write(value: .string(value.string))
        case .json, .extra: cells.write(verbatim: value.string)
        case .binary: cells.write(base64: value)
        case .boolean: cells.write(boolean: value[at: 0] != 0)
        case .float: cells.write(float: Float(bitPattern: value.littleEndian(UInt32.self, at: 0)))
        case .double: cells.write(double: Double(bitPattern: UInt64(bitPattern: number)))
        case .decimal where value.byteCount > 8:
            DecimalNumber.write(value, precision: .max, scale: scale, to: &cells)
        case .decimal:
            if number < 0 { cells.write("-") }
            let start: Int = cells.count
            cells.write(unsigned: number.magnitude)
            if scale > 0 { cells.insertPoint(before: scale, ofDigitsFrom: start) }
        default:
            if let format { format.write(number, to: &cells) } else { cells.write(integer: number) }
        }
    }

    /// Returns the array of the rows, each of which is an array.
    func joined() -> [UInt8] {
        var text: JSONWriter = JSONWriter()
        text.write("[")
        for row in 0..<rowCount {
            if row > 0 { text.write(",") }
            text.write("[")
            for cell in stride(from: row, to: bounds.count - 1, by: rowCount) {
                if cell > row { text.write(",") }
                text.write(verbatim: cells.bytes.extracting(bounds[cell]..<bounds[cell + 1]))
            }
            text.write("]")
        }
        text.write("]")
        return text.bytes.array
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
