import Avro
package import Encoding
package import Fields
import Parquet
import SchemaCore

/// Reads a text as the reader of files reads a cell of this column; nil if it does not fit.
package typealias CellReader = (String, Column) -> JSON?

/// Decides for every writer of rows whether a number, a boolean or a text fits a column without loss.
///
/// It gives the value the form that the encoders take. What it does not know stays as it is, for them to judge.
struct ScalarFit {
    let column: Column
    let readCell: CellReader
    /// Whether the table's schema gives a column of integers only 32 bits.
    var isInt: Bool = false
    /// False for a column of the primary key.
    var mayWiden: Bool = true

    func value(of given: JSON) throws(DataError) -> JSON {
        switch (column.kind, given) {
        case (.long, .decimal(let digits)):
            guard let whole = DecimalNumber(digits)?.integer else { throw tooNarrow(for: given) }
            return try value(of: .int(whole))
        case (.long, .int(let whole)) where isInt && Int32(exactly: whole) == nil:
            throw tooNarrow(for: given)
        case (.decimal, .int), (.decimal, .decimal):
            guard fitsDecimal(given.text) else { throw tooNarrow(for: given) }
        case (.double, .int(let whole)) where Double(exactly: whole) == nil:
            throw DataError("a double would round \(whole)")
        case (.boolean, .int(0)), (.boolean, .int(1)): return .bool(given.integer == 1)
        case (.string, .int), (.string, .decimal), (.string, .bool): return .string(given.text)
        case (.date, .int), (.timestamp, .int), (.timestamptz, .int):
            throw DataError(
                "the number \(given.text) has no unit; give a \(column.kind == .date ? "date" : "time") as text, such as 2026-01-02"
            )
        case (_, .string(let text)): return try value(ofText: text) ?? given
        default: break
        }
        return given
    }

    /// Nil leaves the text as it is.
    private func value(ofText text: String) throws(DataError) -> JSON? {
        switch column.kind {
        case .boolean: return readCell(text, column)
        case .long, .decimal, .float, .double:
            if let read = readCell(text, column) {
                return read.integer == nil ? read : try value(of: read)
            }
            guard case .decimal? = try? JSON.read(Array(text.utf8), numbers: .exact) else {
                return nil
            }
            return try value(of: .decimal(text))
        case .date, .timestamp, .timestamptz:
            let format: TimeFormat =
                column.kind == .date
                ? .date : column.kind == .timestamp ? .localMicros : .timestampMicros
            guard text.utf8.contains(0x20) || format.number(from: text) == nil else { return nil }
            if let read = readCell(text, column) { return read }
            let bytes: [UInt8] = Array(text.utf8)
            // The readers of JSON would cut it short.
            guard let nanos = unsafe TimeText.instant(bytes.span.bytes), column.kind != .timestamp
            else { return nil }
            let (unit, excess): (Int, String) =
                column.kind == .date
                ? (86_400_000_000_000, "a time of day") : (1000, "a fraction of a microsecond")
            let flaw: String =
                nanos.isMultiple(of: Int128(unit)) ? "a year in UTC outside 1 to 9999" : excess
            throw DataError("\(text) has \(flaw), which the column cannot hold")
        case .localNanos, .timestampNanos: return readCell(text, column)
        default: return nil
        }
    }

    private func fitsDecimal(_ digits: String) -> Bool {
        guard case .decimal(let precision, let scale) = column.field.type,
            let number = DecimalNumber(digits)?.unscaled(scale: scale)
        else { return false }
        return number.magnitude < .ten(toThe: precision)
    }

    private func tooNarrow(for value: JSON) -> DataError {
        var type: String = isInt ? "int" : column.kind.rawValue
        if case .decimal(let precision, let scale) = column.field.type {
            type += "(\(precision), \(scale))"
        }
        let reason: String = "\(value.text.prefix(100)) does not fit the type \(type)"
        return mayWiden ? DataError(curedByWidening: reason) : DataError(reason)
    }
}

extension DataError {
    /// Names the remedy for a column that is missing or too narrow.
    init(curedByWidening reason: String) {
        self.init(
            reason
                + "; widen=True of strom.write, --widen of `strom table load` and widen of PATCH /table add and widen columns"
        )
    }
}
