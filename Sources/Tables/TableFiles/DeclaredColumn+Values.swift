package import Encoding
package import Fields
import Parquet
import SchemaCore
package import TableWriting

/// Turns what a file has into the JSON that POST /rows takes for the column.
extension DeclaredColumn {
    /// Reads a text that a writer of rows has for a table's column, as a cell of a file; nil if it does not fit.
    ///
    /// No other cell tells the decimal mark, so a comma counts only where it can have one meaning.
    package static func value(ofText text: String, in column: Column) -> JSON? {
        var own: DeclaredColumn = DeclaredColumn(
            name: column.name, kind: Kind(described: column.kind.rawValue))
        if case .decimal(let precision, let scale) = column.field.type {
            (own.precision, own.scale) = (precision, scale)
        }
        let marks: [FileOptions.DecimalMark] =
            text.utf8.contains(UInt8(ascii: ",")) ? NumberText.marks(of: text) : []
        guard marks.count < 2 else { return nil }
        var options: FileOptions = FileOptions()
        options.decimal = marks.first
        var json: JSONWriter = JSONWriter()
        switch own.write(cell: text, options, to: &json) {
        case .null: return .null
        case .written: return try? JSON.read(Array(json.text.utf8), numbers: .exact)
        case .misfit, .nested: return nil
        }
    }

    /// Writes a cell of CSV in a column of any type.
    func write(cell: String, _ options: FileOptions, to json: inout JSONWriter)
        -> CellWriter.Outcome
    {
        let writer: CellWriter = CellWriter(self, options.decimal, options.dates)
        let outcome: CellWriter.Outcome = cell.withBytes { writer.write(cell: $0, to: &json) }
        guard outcome == .nested else { return outcome }
        return write(
            (try? JSON.read(Array(cell.utf8), numbers: .exact))
                ?? .string(cell.withBytes { CSV.original(of: $0).string }), options, to: &json)
    }

    /// Writes a value of JSON.
    func write(_ value: JSON, _ options: FileOptions, to json: inout JSONWriter)
        -> CellWriter.Outcome
    {
        switch (kind, value) {
        case (_, .null): return .null
        case (.string, .string), (.boolean, .bool), (.binary, .string), (.variant, _), (.union, _):
            json.write(value: value)
        case (.string, _), (.json, _), (.extra, _):
            json.write(value: .string(value.text(escaping: .minimal)))
        case (.boolean, .string(let text)):
            guard let flag = Bool(text.lowercased()) else { return .misfit }
            json.write(boolean: flag)
        case (.list, .array(let items)):
            json.write("[")
            for (index, item) in items.enumerated() {
                if index > 0 { json.write(",") }
                guard fields[0].write(part: item, options, to: &json) else { return .misfit }
            }
            json.write("]")
        case (.map, .object(let members)), (.struct, .object(let members)):
            json.write("{")
            for (index, (name, member)) in members.enumerated() {
                let field: DeclaredColumn? =
                    kind == .map ? fields[1] : Self.find(name, among: fields).map { fields[$0] }
                guard field != nil || member.isNull || isOpen else { return .misfit }
                if index > 0 { json.write(",") }
                json.write(value: .string(kind == .map ? name : field?.name ?? name))
                json.write(":")
                if field == nil { json.write(value: member) }
                if field?.write(part: member, options, to: &json) == false { return .misfit }
            }
            json.write("}")
        default:
            guard let text = value.string ?? (isNumber ? value.text : nil) else { return .misfit }
            let writer: CellWriter = CellWriter(self, .point, options.dates)
            return text.withBytes { writer.write(text: $0, to: &json) } ? .written : .misfit
        }
        return .written
    }

    /// Writes a value inside another, where null is written too; false if it does not fit.
    private func write(part: JSON, _ options: FileOptions, to json: inout JSONWriter) -> Bool {
        if part.isNull { json.writeNull() }
        return write(part, options, to: &json) != .misfit
    }
}
