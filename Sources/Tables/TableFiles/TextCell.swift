package import Encoding
package import Fields
import Parquet

extension FileColumn {
    /// Reads a text that a writer of rows has for a table's column, as a cell of a file; nil if it does not fit.
    ///
    /// No other cell tells the decimal mark, so a comma counts only where it can have one meaning.
    package static func value(ofText text: String, in column: Column) -> JSON? {
        var own: FileColumn = FileColumn(name: column.name, kind: column.kind)
        if case .decimal(let precision, let scale) = column.field.type {
            (own.precision, own.scale) = (precision, scale)
        }
        let marks: [FileOptions.DecimalMark] =
            text.utf8.contains(UInt8(ascii: ","))
            ? [.point, .comma].filter { NumberText(text, $0) != nil } : []
        guard marks.count < 2 else { return nil }
        return own.value(ofCell: .string(text), marks.first ?? .point, FileOptions())
    }
}
