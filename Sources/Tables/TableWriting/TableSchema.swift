import Encoding
package import Fields
package import LakeColumns
package import SchemaClient
import SchemaFormats

/// The newest schema of a table's values, if Strom may change it: it was generated, or it describes plain JSON.
///
/// The schema is the table's definition, so every engine sees the same columns. A column that is dropped stays in it as an
/// optional field, because older records have it, and the property `strom.dropped` lists such fields.
package struct TableSchema {
    package let generator: SchemaGenerator
    /// Whether a statement has made it; otherwise it was inferred or written by hand.
    package let isGenerated: Bool
    /// The names of the dropped fields; nil if the table was never altered by a broker.
    package private(set) var droppedNames: [String]?
    /// The fields of the value, with the dropped ones.
    private(set) var fields: [DeclaredColumn]
    private var json: JSON

    private static let droppedProperty: String = "strom.dropped"

    /// Nil for a schema that belongs to the topic's producers.
    package init?(_ schema: CompiledSchema?, in mode: ColumnMode) {
        guard let schema, schema.type != .protobuf else { return nil }
        generator = schema.type == .avro ? .avro : mode == .latest ? .plainJSON : .json
        isGenerated = schema.recordName == SchemaGenerator.namespace + ".Value"
        guard isGenerated || generator == .plainJSON,
            let json = try? JSON.read(Array(schema.registered.text.utf8), numbers: .exact),
            case let root = generator.column("", ofType: json), root.kind == .struct
        else { return nil }
        self.json = json
        fields = root.fields
        droppedNames = json[Self.droppedProperty]?.items?.compactMap(\.string)
    }

    /// The struct of all fields.
    package var root: DeclaredColumn { DeclaredColumn(name: "", kind: .struct, fields: fields) }

    /// Whether a column was dropped.
    package func hasDropped(_ column: Column) -> Bool {
        droppedNames?.contains(where: column.sourceNames.contains) ?? false
    }

    /// The version to register after the changes.
    package var registered: RegisteredSchema {
        let marked: JSON = json.setting(
            Self.droppedProperty, to: .array((droppedNames ?? []).map(JSON.string)))
        return RegisteredSchema(generator.type, text: marked.text, references: [])
    }

    /// Adds a column, which is null in the rows that exist.
    package mutating func add(_ column: DeclaredColumn, beside columns: [Column])
        throws(TableWriteError)
    {
        let name: String = generator.fieldName(of: column.name)
        guard droppedNames?.contains(name) != true else {
            throw TableWriteError(
                .conflict,
                "the table had a column \(column.name), whose values its records still have",
                advice: "Give the new column another name.")
        }
        guard position(of: column.name, among: columns) == nil else {
            throw TableWriteError(.conflict, "the table has a column \(column.name) already")
        }
        guard !column.isRequired else {
            throw TableWriteError(
                .conflict,
                "the new column \(column.name) is null in older rows, so it cannot be NOT NULL")
        }
        try DeclaredColumn.checkCount(of: fields + [column])
        var own: DeclaredColumn = column
        own.name = name
        try write(own, at: fields.count)
    }

    /// Gives a column a type that holds all its values, or lets it be null.
    package mutating func modify(_ column: DeclaredColumn, among columns: [Column])
        throws(TableWriteError)
    {
        let position: Int = try requirePosition(of: column.name, among: columns)
        let old: DeclaredColumn = fields[position]
        var new: DeclaredColumn = column
        new.name = old.name
        // Reading it back gives its fields the names that they have in the schema.
        let field: JSON = try generator.field(of: new)
        let stored: DeclaredColumn = generator.column(
            old.name, ofType: generator == .avro ? field["type"] ?? .null : field)
        guard stored.holds(old, widensIntegers: generator == .plainJSON) else {
            throw TableWriteError(
                .conflict,
                "the column \(column.name) is \(old.typeName), and cannot be used as \(column.typeName)",
                advice:
                    "A column can only get a wider type, and a struct further fields. Add a new column instead."
            )
        }
        guard old.isRequired || !new.isRequired else {
            throw TableWriteError(
                .conflict,
                "the column \(column.name) may be null in older rows, so it cannot become NOT NULL")
        }
        try write(new, at: position)
    }

    /// Hides a column from the table's readers.
    package mutating func drop(_ name: String, among columns: [Column]) throws(TableWriteError) {
        let position: Int = try requirePosition(of: name, among: columns)
        guard fields.count > (droppedNames?.count ?? 0) + 1 else {
            throw TableWriteError(.conflict, "the last column of a table cannot be dropped")
        }
        var old: DeclaredColumn = fields[position]
        droppedNames = (droppedNames ?? []) + [old.name]
        guard exchange(&old.isRequired, with: false) else { return }
        try write(old, at: position)
    }

    /// Finds a field by the name that a statement, the schema or the table's description has for it.
    private func position(of name: String, among columns: [Column]) -> Int? {
        let names: [String] =
            [name, generator.fieldName(of: name)]
            + (columns.first { $0.name == name }?.sourceNames ?? [])
        return names.lazy.compactMap { own in
            fields.firstIndex { $0.name.utf8.elementsEqual(own.utf8) }
        }.first
    }

    private func requirePosition(of name: String, among columns: [Column]) throws(TableWriteError)
        -> Int
    {
        guard let position = position(of: name, among: columns),
            droppedNames?.contains(fields[position].name) != true
        else {
            throw TableWriteError(.conflict, "the table's schema has no column \(name.prefix(200))")
        }
        return position
    }

    /// Replaces or appends one field, and leaves the rest of the schema as it is.
    private mutating func write(_ column: DeclaredColumn, at position: Int) throws(TableWriteError)
    {
        let field: JSON = try generator.field(of: column)
        let range: Range<Int> = position..<min(position + 1, fields.count)
        fields.replaceSubrange(range, with: [column])
        guard generator != .avro else {
            var all: [JSON] = json["fields"]?.items ?? []
            all.replaceSubrange(range, with: [field])
            return json = json.setting("fields", to: .array(all))
        }
        json = json.setting(
            "properties", to: (json["properties"] ?? .null).setting(column.name, to: field))
        guard !column.isRequired, let required = json["required"]?.items else { return }
        let rest: [JSON] = required.filter { $0 != .string(column.name) }
        json = json.setting("required", to: rest.isEmpty ? nil : .array(rest))
    }
}
