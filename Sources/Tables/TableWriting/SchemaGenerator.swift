import Encoding
import Fields
package import SchemaFormats

/// Makes the schemas of a table's columns, and reads the columns back from such a schema.
///
/// The members of each object are sorted, so that the same columns give the same text in every release.
package enum SchemaGenerator: String, CaseIterable {
    case avro, json
    /// JSON without schema ids. Other producers share such a topic, so its objects are open and their members keep their names.
    case plainJSON = "plain-json"

    /// The names of its records begin with this, which tells that no other program relies on their exact form.
    static let namespace: String = "strom.table"

    /// For each type without parts, its `type` and its `logicalType` or `format`.
    private var scalars: KeyValuePairs<DeclaredColumn.Kind, (type: String, annotation: String?)> {
        guard self == .avro else {
            return [
                .boolean: ("boolean", nil), .int: ("integer", "int32"), .long: ("integer", nil),
                .double: ("number", nil),
                .string: ("string", nil), .date: ("string", "date"),
                .timestamptz: ("string", "date-time"),
            ]
        }
        return [
            .boolean: ("boolean", nil), .int: ("int", nil), .long: ("long", nil),
            .float: ("float", nil),
            .double: ("double", nil), .string: ("string", nil), .binary: ("bytes", nil),
            .decimal: ("bytes", "decimal"),
            .date: ("int", "date"), .timeMillis: ("int", "time-millis"),
            .timestamp: ("long", "local-timestamp-micros"),
            .timestamptz: ("long", "timestamp-micros"),
            .localNanos: ("long", "local-timestamp-nanos"),
            .timestampNanos: ("long", "timestamp-nanos"),
        ]
    }

    package var type: SchemaType { self == .avro ? .avro : .json }

    /// Returns the name of a column's field; Avro allows only the letters of ASCII, digits and underscores.
    package func fieldName(of name: String) -> String {
        guard self != .plainJSON else { return name }
        var plain: String = name.utf16.first.map { 0x30...0x39 ~= $0 } == true ? "_" : ""
        for unit in name.utf16 {
            let isKept: Bool = 0x30...0x39 ~= unit || 0x61...0x7a ~= unit | 0x20
            plain +=
                unit > 0x7f
                ? "u" + String(unit, radix: 16) : isKept ? String(Unicode.Scalar(UInt8(unit))) : "_"
        }
        return plain
    }

    /// Returns the schema of the key or the value that has these columns; in Avro, the fields of a key are never null.
    func schema(of part: RecordPart, _ columns: [DeclaredColumn]) throws(TableWriteError) -> JSON {
        var root: DeclaredColumn = DeclaredColumn(
            name: Self.rootName(of: part), kind: .struct, fields: columns)
        for index in columns.indices where part == .key {
            root.fields[index].isRequired = self == .avro
        }
        return try presentType(of: root, named: root.name, in: part)
    }

    static func rootName(of part: RecordPart) -> String {
        namespace + (part == .key ? ".Key" : ".Value")
    }

    /// Returns a column of the value as a field of an Avro record, or as the schema of a property.
    func field(of column: DeclaredColumn) throws(TableWriteError) -> JSON {
        try field(of: column, inside: Self.rootName(of: .value), in: .value)
    }

    private func field(of column: DeclaredColumn, inside outer: String, in part: RecordPart)
        throws(TableWriteError) -> JSON
    {
        let name: String = fieldName(of: column.name)
        let type: JSON = try type(of: column, named: "\(outer).\(name)_", in: part)
        guard self == .avro else { return type }
        return .object(
            (column.isRequired ? [] : [("default", .null)]) + [
                ("name", .string(name)), ("type", type),
            ])
    }

    private func type(of column: DeclaredColumn, named name: String, in part: RecordPart)
        throws(TableWriteError) -> JSON
    {
        let present: JSON = try presentType(of: column, named: name, in: part)
        guard !column.isRequired else { return present }
        guard self != .avro else { return .array(["null", present]) }
        return .object(
            (present.members ?? []).map { $0 == "type" ? ($0, .array(["null", $1])) : ($0, $1) })
    }

    /// The type without null; `name` is the full name that a record of Avro gets.
    private func presentType(of column: DeclaredColumn, named name: String, in part: RecordPart)
        throws(TableWriteError) -> JSON
    {
        switch column.kind {
        case .struct: return try structType(of: column, named: name, in: part)
        case .list:
            return .object([
                ("items", try type(of: column.fields[0], named: name, in: part)), ("type", "array"),
            ])
        case .map:
            let values: JSON = try type(of: column.fields[1], named: name, in: part)
            return .object(
                self == .avro
                    ? [("type", "map"), ("values", values)]
                    : [("additionalProperties", values), ("type", "object")])
        default: break
        }
        // Released keys have no format for an int, and a key's schema must not change.
        let kind: DeclaredColumn.Kind =
            self != .avro && part == .key && column.kind == .int ? .long : column.kind
        guard let (type, annotation) = scalars.first(where: { $0.key == kind })?.value else {
            throw TableWriteError(
                .invalidRequest,
                "the column \(column.name) cannot be stored: JSON Schema has no type for \(column.typeName)",
                advice: "Use the format avro.")
        }
        guard let annotation else {
            return self == .avro ? .string(type) : .object([("type", .string(type))])
        }
        let digits: [(String, JSON)] =
            kind == .decimal
            ? [("precision", JSON(column.precision)), ("scale", JSON(column.scale))] : []
        return .object(
            [(self == .avro ? "logicalType" : "format", .string(annotation))] + digits + [
                ("type", .string(type))
            ])
    }

    private func structType(of column: DeclaredColumn, named name: String, in part: RecordPart)
        throws(TableWriteError) -> JSON
    {
        let names: [String] = column.fields.map { fieldName(of: $0.name) }
        guard Set(names.map { Array($0.utf8) }).count == names.count else {
            throw TableWriteError(
                .invalidRequest,
                "two columns of \(column.name) would have the same name in the schema")
        }
        let fields: [JSON] = try column.fields.map { own throws(TableWriteError) in
            try field(of: own, inside: name, in: part)
        }
        guard self != .avro else {
            return .object([
                ("fields", .array(fields)), ("name", .string(name)), ("type", "record"),
            ])
        }
        let required: [JSON] = zip(names, column.fields).filter { $1.isRequired }.map {
            .string($0.0)
        }
        var members: [(String, JSON)] =
            self == .plainJSON && part == .value ? [] : [("additionalProperties", .bool(false))]
        members.append(("properties", .object(Array(zip(names, fields)))))
        if !required.isEmpty { members.append(("required", .array(required))) }
        return .object(members + [("title", .string(column.name)), ("type", "object")])
    }

    /// Returns a field of Avro, or the schema of a property, so that it takes null and may be missing.
    func optional(_ field: JSON) -> JSON {
        guard let type = field["type"], case let choices = type.items ?? [type],
            !choices.contains("null") || self == .avro && field["default"] == nil
        else { return field }
        if self == .avro, field["default"]?.isNull == false {
            return field.setting("type", to: .array(choices + ["null"]))
        }
        let wider: JSON = field.setting(
            "type", to: .array(["null"] + choices.filter { $0 != "null" }))
        return self == .avro ? wider.setting("default", to: .some(.null)) : wider
    }

    /// Returns a column with a double for each number that JSON Schema has no type for.
    func storable(_ column: DeclaredColumn) -> DeclaredColumn {
        guard self == .avro || column.kind != .decimal && column.kind != .float else {
            return DeclaredColumn(name: column.name, kind: .double)
        }
        var own: DeclaredColumn = column
        own.fields = column.fields.map(storable)
        return own
    }

    /// Returns the column that a field of Avro, or the schema of a property, stands for.
    func column(_ name: String, ofField field: JSON) -> DeclaredColumn {
        guard self == .avro else { return column(name, ofType: field) }
        var own: DeclaredColumn = column(name, ofType: field["type"] ?? .null)
        own.aliases = field["aliases"]?.items?.compactMap(\.string) ?? []
        own.hasDefault = field["default"] != nil
        return own
    }

    /// Returns the column that a type stands for, named as its field; a type that no column gives is a Variant.
    func column(_ name: String, ofType given: JSON) -> DeclaredColumn {
        func withoutNull(_ type: JSON?) -> JSON? {
            guard let choices = type?.items?.filter({ $0 != "null" }) else { return type }
            return choices.count == 1 ? choices[0] : nil
        }
        let schema: JSON = (self == .avro ? withoutNull(given) : given) ?? .null
        let type: String? = schema.string ?? withoutNull(schema["type"])?.string
        if let fields = schema["fields"]?.items, self == .avro {
            return DeclaredColumn(
                name: name, kind: .struct,
                fields: fields.map { field in
                    var own: DeclaredColumn = column(field["name"]?.string ?? "", ofField: field)
                    own.isRequired = field["type"]?.items?.contains("null") != true
                    return own
                })
        }
        if let properties = schema["properties"]?.members, type == "object" {
            let required: Set<String> = Set(schema["required"]?.items?.compactMap(\.string) ?? [])
            return DeclaredColumn(
                name: name, kind: .struct,
                fields: properties.map { name, property in
                    var own: DeclaredColumn = column(name, ofType: property)
                    own.isRequired = required.contains(name)
                    return own
                })
        }
        if let items = schema["items"], type == "array" {
            return DeclaredColumn(name: name, kind: .list, fields: [column(name, ofType: items)])
        }
        if let values = schema["values"] ?? schema["additionalProperties"], values.boolean == nil {
            return DeclaredColumn(
                name: name, kind: .map,
                fields: [DeclaredColumn(name: name, kind: .string), column(name, ofType: values)])
        }
        let annotation: String? = schema[self == .avro ? "logicalType" : "format"]?.string
        func kind(_ annotation: String?) -> DeclaredColumn.Kind? {
            scalars.first { $0.value.type == type && $0.value.annotation == annotation }?.key
        }
        // Readers ignore a format of JSON Schema that they do not know, such as email.
        return DeclaredColumn(
            name: name, kind: kind(annotation) ?? (self == .avro ? nil : kind(nil)) ?? .variant,
            precision: Int(schema["precision"]?.integer ?? 0),
            scale: Int(schema["scale"]?.integer ?? 0))
    }
}
