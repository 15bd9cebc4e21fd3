package import Avro
package import Bytes
import Encoding
import SchemaCore

/// Serializes keys whose columns are scalars in one ``KeyForm``: their values between bytes that all keys share.
package struct KeyPlan {
    /// For each value, its position among the key's columns.
    private var steps: [(column: Int, step: ScalarStep)] = []
    /// The bytes before each value, and those behind the last.
    private let literals: [[UInt8]]
    private let isJSON: Bool

    /// Nil unless the form is an Avro record of exactly these columns, or an object in JSON with their numbers and texts.
    package init?(_ form: KeyForm, _ schema: AvroSchema?, columns: [Column]) {
        let fields: [AvroType.Field] = schema.map { $0.types[$0.root].fields } ?? []
        let names: [String] =
            schema == nil ? form.sample?.members?.map(\.0) ?? [] : fields.map(\.name)
        guard !form.isInHeader, form.connect == nil, form.isJSON == (schema == nil),
            !names.isEmpty, names.count == columns.count, Set(names).count == names.count
        else { return nil }
        isJSON = form.isJSON
        literals = form.literals + (isJSON ? [] : names.map { _ in [] })
        for (position, name) in names.enumerated() {
            guard let index = columns.firstIndex(where: { $0.sourceNames.last == name }),
                case let column = columns[index],
                case let type = JSON.object([("type", column.kind == .long ? "integer" : "string")]),
                let step = schema.map({ ScalarStep(column, as: fields[position].type, of: $0) })
                    ?? ScalarStep(column, as: type)
            else { return nil }
            steps.append((index, step))
        }
    }

    /// Appends the key whose columns are these cells of a row; false, with some bytes appended, if one is -1, null or unusual.
    package func append(_ cells: [Int], of row: borrowing Row, to out: inout ByteBuffer) -> Bool {
        for (position, (column, step)) in steps.enumerated() {
            guard cells[column] >= 0 else { return false }
            let value: RawSpan = row[cells[column]]
            out.append(contentsOf: literals[position])
            // Producers of JSON differ in the characters that they escape.
            let isPlain: Bool =
                !isJSON
                || value.endOfPlainText(from: 1) >= value.byteCount - 1 && !value.contains("\u{7f}")
            guard isPlain, !row.isNull(cells[column]), step.append(value, to: &out) else {
                return false
            }
        }
        out.append(contentsOf: literals[steps.count])
        return true
    }
}
