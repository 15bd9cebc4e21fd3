import Encoding
import Iceberg
import Parquet

/// Paimon's JSON form of a schema.
///
/// A schema's id is the highest id of its leaves. Evolution only adds fields, so the schema of any
/// older file follows from that id and the table's current columns.
enum PaimonSchema {
    static func json(of fields: [Field], id: Int) -> JSON {
        .object([
            ("version", .int(3)), ("id", JSON(id)), ("fields", json(of: fields, upTo: id)),
            ("highestFieldId", JSON(fields.map { highestId(in: $0, upTo: id) }.max() ?? 0)),
            ("partitionKeys", .array([])), ("primaryKeys", .array([])),
            ("options", .object([("bucket", "-1"), ("file.format", "parquet")])),
            ("timeMillis", .int(0)),
        ])
    }

    /// The highest id among the field and those inside it; 0 if the schema has none of its leaves.
    private static func highestId(in field: Field, upTo last: Int) -> Int {
        guard let inner = field.type.children.map({ highestId(in: $0, upTo: last) }).max() else {
            return field.id <= last ? field.id : 0
        }
        return inner == 0 ? 0 : max(inner, field.id)
    }

    private static func json(of fields: [Field], upTo last: Int) -> JSON {
        let items: [JSON] = fields.filter { highestId(in: $0, upTo: last) > 0 }.map { field in
            .object([
                ("id", JSON(field.id)), ("name", .string(field.name)),
                ("type", type(of: field, upTo: last)),
            ])
        }
        return .array(items)
    }

    private static func type(of field: Field, upTo last: Int) -> JSON {
        func named(_ name: String) -> JSON { .string(field.isRequired ? name + " NOT NULL" : name) }
        return switch field.type {
        case .long: named("BIGINT")
        case .binary: named("BYTES")
        case .timestamp: named("TIMESTAMP(6)")
        case .timestamptz: named("TIMESTAMP(6) WITH LOCAL TIME ZONE")
        case .struct(let fields):
            .object([("type", named("ROW")), ("fields", json(of: fields, upTo: last))])
        case .list(let element):
            .object([("type", named("ARRAY")), ("element", type(of: element, upTo: last))])
        case .map(let key, let value):
            .object([
                ("type", named("MAP")), ("key", type(of: key, upTo: last)),
                ("value", type(of: value, upTo: last)),
            ])
        case .boolean, .int, .float, .double, .date, .string, .decimal, .variant:
            named(field.type.icebergJSON.string?.uppercased() ?? "")
        }
    }
}
