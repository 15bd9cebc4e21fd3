import Encoding
import Iceberg
import Parquet

/// The Avro schema by which Hudi describes a table.
enum HudiSchema {
    /// Nil if Avro has no form for a name or a type; readers then take the schema of a file.
    static func json(of fields: [Field]) -> JSON? {
        json(of: Field(id: 0, name: "", type: .struct(fields), isRequired: true))
    }

    private static func json(of field: Field) -> JSON? {
        let type = json(of: field.type, named: "type\(field.id)")
        return field.isRequired ? type : type.map { .array(["null", $0]) }
    }

    private static func json(of type: ColumnType, named name: JSON) -> JSON? {
        switch type {
        case .boolean, .int, .long, .float, .double, .string: return type.icebergJSON
        case .binary: return "bytes"
        case .date: return .object([("type", "int"), ("logicalType", "date")])
        case .timestamptz: return .object([("type", "long"), ("logicalType", "timestamp-micros")])
        case .decimal(let precision, let scale):
            return .object([
                ("type", "bytes"), ("logicalType", "decimal"), ("precision", JSON(precision)),
                ("scale", JSON(scale)),
            ])
        case .struct(let fields):
            let items = fields.compactMap(member)
            guard items.count == fields.count else { return nil }
            return .object([("type", "record"), ("name", name), ("fields", .array(items))])
        case .list(let element):
            return json(of: element).map { .object([("type", "array"), ("items", $0)]) }
        case .map(let key, let value) where key.type == .string:
            return json(of: value).map { .object([("type", "map"), ("values", $0)]) }
        // Avro has `local-timestamp-micros`, but hudi-rs 0.5 panics at it.
        case .map, .variant, .timestamp: return nil
        }
    }

    private static func member(_ field: Field) -> JSON? {
        let isName: Bool =
            field.name.first?.isNumber == false
            && field.name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
        guard isName, let type = json(of: field) else { return nil }
        let members: [(String, JSON)] = [("name", .string(field.name)), ("type", type)]
        return .object(members + (field.isRequired ? [] : [("default", .null)]))
    }
}
