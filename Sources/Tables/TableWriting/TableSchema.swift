import Encoding
package import Fields
package import LakeColumns
package import SchemaClient
import SchemaFormats

/// A version of a table's value subject as a list of fields, which can be changed one by one.
///
/// A column that is dropped stays in it as an optional field, because older records have it, and the property
/// `strom.dropped` lists such fields.
package struct TableSchema {
    package let generator: SchemaGenerator
    /// Whether a statement has made it; otherwise it was inferred or written by hand.
    package let isGenerated: Bool
    /// The names of the dropped fields; nil if the table was never altered by a broker.
    package private(set) var droppedNames: [String]?
    /// The fields of the value, with the dropped ones.
    private(set) var fields: [DeclaredColumn]
    private var json: JSON
    private let references: [SchemaReference]

    static let droppedProperty: String = "strom.dropped"

    /// Nil unless it is a record of Avro or an object of JSON.
    package init?(_ schema: CompiledSchema?, in mode: ColumnMode) {
        guard let schema, schema.type != .protobuf else { return nil }
        generator = schema.type == .avro ? .avro : mode == .latest ? .plainJSON : .json
        isGenerated = schema.recordName == SchemaGenerator.rootName(of: .value)
        guard let json = try? JSON.read(Array(schema.registered.text.utf8), numbers: .exact),
            case let root = generator.column("", ofType: json), root.kind == .struct
        else { return nil }
        self.json = json
        references = schema.registered.references
        fields = root.fields
        droppedNames = json[Self.droppedProperty]?.items?.compactMap(\.string)
    }

    /// Whether a column was dropped.
    package func hasDropped(_ column: Column) -> Bool {
        droppedNames?.contains(where: column.sourceNames.contains) ?? false
    }

    /// Returns the version to register; a `number` makes its text differ from that of every earlier version.
    package func registered(as number: Int? = nil) -> RegisteredSchema {
        var marked: JSON = json.setting(
            Self.droppedProperty, to: droppedNames.map { .array($0.map(JSON.string)) })
        if let number { marked = marked.setting("strom.version", to: JSON(number)) }
        return RegisteredSchema(generator.type, text: marked.text, references: references)
    }

    // MARK: Statements

    /// Finds a field by the name that a statement, the schema or the table's description has for it.
    func position(of name: String, among columns: [Column]) -> Int? {
        let names: [String] =
            [name, generator.fieldName(of: name)]
            + (columns.first { $0.name == name }?.sourceNames ?? [])
        return names.lazy.compactMap { own in
            fields.firstIndex { $0.name.utf8.elementsEqual(own.utf8) }
        }.first
    }

    func isDropped(at position: Int) -> Bool {
        droppedNames?.contains(where: fields[position].names.contains) ?? false
    }

    /// Hides a field from the table's readers, or shows it again.
    mutating func setDropped(_ isDropped: Bool, at position: Int) {
        let field: DeclaredColumn = fields[position]
        droppedNames =
            (droppedNames ?? []).filter { !field.names.contains($0) }
            + (isDropped ? [field.name] : [])
        guard isDropped else { return }
        guard generator == .plainJSON else { return makeOptional(at: position) }
        // The type of a hidden member must not make a record bad.
        put(.object([]), named: field.name, isRequired: false, at: position)
    }

    /// Returns a column as it would be read back from the schema, in which its fields may have other names.
    func stored(_ column: DeclaredColumn, named name: String) throws(TableWriteError)
        -> DeclaredColumn
    {
        var stored: DeclaredColumn = generator.column(
            name, ofField: try generator.field(of: column))
        stored.isRequired = column.isRequired
        return stored
    }

    /// Replaces or appends one field, and leaves the rest of the schema as it is.
    mutating func write(_ column: DeclaredColumn, at position: Int) throws(TableWriteError) {
        droppedNames = droppedNames ?? []
        try put(column, at: position)
    }

    // MARK: Merging

    /// Returns the fields of another version that this one lacks, or could not hold.
    func names(lackedOf other: TableSchema) -> [String] {
        zip(other.fields, positions(of: other)).filter { field, position in
            position.map { !fields[$0].replaces(field, in: generator) } ?? true
        }.map(\.0.name)
    }

    /// Returns this version with the fields of an earlier one put in; a declared field keeps a type that no other holds.
    func merging(_ earlier: TableSchema, declared: TableSchema) -> TableSchema {
        var merged: TableSchema = self
        merged.droppedNames = declared.droppedNames
        // The next statement declares this version, whose title must still tell that Strom has made the table.
        if declared.isGenerated, generator != .avro {
            merged.json = json.setting("title", to: declared.json["title"])
        }
        let positions: [Int?] = positions(of: earlier)
        for case let (index, position?) in positions.enumerated() {
            let (old, own): (DeclaredColumn, DeclaredColumn) = (
                earlier.fields[index], fields[position]
            )
            guard !own.replaces(old, in: generator) else { continue }
            if own.holds(old, in: generator) {
                merged.makeOptional(at: position)
                continue
            }
            if !old.holds(own, in: generator) {
                let common: DeclaredColumn? = own.covering(old, in: generator)
                if let common, (try? merged.put(common, at: position)) != nil { continue }
                guard declared.fields.contains(where: { old.names.contains($0.name) }) else {
                    continue
                }
            }
            merged.put(
                earlier.declaration(at: index), named: old.name,
                isRequired: own.isRequired && old.isRequired, at: position)
        }
        // One schema decodes all plain JSON, and older records lack a new member.
        for position in Set(fields.indices).subtracting(positions.compactMap { $0 })
        where generator == .plainJSON && fields[position].isRequired {
            merged.makeOptional(at: position)
        }
        merged.addMissingFields(of: earlier)
        return merged
    }

    /// Appends the fields of another version that it lacks; they are optional, because its own records lack them too.
    mutating func addMissingFields(of other: TableSchema) {
        for (index, position) in positions(of: other).enumerated() where position == nil {
            let field: DeclaredColumn = other.fields[index]
            put(
                other.declaration(at: index), named: field.name,
                isRequired: field.isRequired && field.hasDefault && !other.isDropped(at: index),
                at: fields.count)
        }
    }

    /// For each field of another version, the position of the one that has its name, or has had it.
    private func positions(of other: TableSchema) -> [Int?] {
        var known: [[UInt8]: Int] = [:]
        for (position, field) in fields.enumerated() {
            for alias in field.aliases { known[Array(alias.utf8)] = position }
        }
        for (position, field) in fields.enumerated() { known[Array(field.name.utf8)] = position }
        return other.fields.map { $0.names.lazy.compactMap { known[Array($0.utf8)] }.first }
    }

    // MARK: The text

    /// A field of the Avro record, or the schema of a property.
    private func declaration(at position: Int) -> JSON {
        generator == .avro
            ? json["fields"]?.items?[position] ?? .null
            : json["properties"]?.members?[position].1 ?? .null
    }

    private mutating func makeOptional(at position: Int) {
        put(
            declaration(at: position), named: fields[position].name, isRequired: false, at: position
        )
    }

    private mutating func put(_ column: DeclaredColumn, at position: Int) throws(TableWriteError) {
        var field: JSON = try generator.field(of: column)
        if generator == .avro, position < fields.count {
            let old: JSON = declaration(at: position)
            for name in ["aliases", "doc"] { field = field.setting(name, to: old[name]) }
            field = generator.keepingDefaults(of: old, in: field)
        }
        put(field, named: column.name, isRequired: column.isRequired, at: position)
    }

    private mutating func put(_ given: JSON, named name: String, isRequired: Bool, at position: Int)
    {
        let range: Range<Int> = position..<min(position + 1, fields.count)
        let field: JSON = isRequired ? given : generator.optional(given)
        var column: DeclaredColumn = generator.column(name, ofField: field)
        column.isRequired = isRequired
        fields.replaceSubrange(range, with: [column])
        guard generator != .avro else {
            var all: [JSON] = json["fields"]?.items ?? []
            all.replaceSubrange(range, with: [field])
            return json = json.setting("fields", to: .array(all))
        }
        json = json.setting(
            "properties", to: (json["properties"] ?? .null).setting(name, to: field))
        guard !isRequired, let required = json["required"]?.items else { return }
        let rest: [JSON] = required.filter { $0 != .string(name) }
        json = json.setting("required", to: rest.isEmpty ? nil : .array(rest))
    }
}
