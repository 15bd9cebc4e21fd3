import Avro
import Encoding
import Fields
import SchemaClient
package import SchemaCore
import SchemaFormats

/// Why the versions of a schema do not suit a table that merges fields.
///
/// A merged row has one version. Rows keep their fields for ever, so one version must hold the fields of all others.
package struct SchemaConflict {
    package let error: DataError
    /// The text of a version that has the fields of all others, if merely adding fields makes one.
    package private(set) var combinedSchema: String?

    /// Nil if there is no conflict among these versions, of which the newest is the last.
    init?(among all: [CompiledSchema]) {
        guard let newest = all.last else { return nil }
        guard newest.type != .protobuf else {
            error = DataError(.protobuf)
            return
        }
        let versions: [CompiledSchema] = all.filter { $0.type == newest.type }.reversed()
        guard
            !versions.contains(where: { wide in
                versions.allSatisfy { Self.holds(wide.schema, $0.schema) }
            })
        else { return nil }
        let field: String? = versions.lazy.compactMap {
            Self.misfit(of: $0.schema, in: newest.schema)
        }.first
        error =
            field.map { DataError(.noWideVersion).inside(field: $0) } ?? DataError(.noWideVersion)
        let texts: [JSON] = versions.compactMap {
            try? JSON.read(Array($0.registered.text.utf8), numbers: .exact)
        }
        guard let first = texts.first else { return }
        let combined: String = texts.dropFirst().reduce(first, Self.combined).text
        if texts.allSatisfy({ $0.text != combined }) { combinedSchema = combined }
    }

    private static func holds(_ wide: any Schema, _ other: any Schema) -> Bool {
        guard let wide = wide as? AvroSchema, let other = other as? AvroSchema else {
            return Set(other.outerFieldNames).isSubset(of: wide.outerFieldNames)
        }
        return wide.holds(other.root, of: other, as: wide.root)
    }

    /// The name of the first field whose values do not fit into another version.
    private static func misfit(of other: any Schema, in wide: any Schema) -> String? {
        guard let wide = wide as? AvroSchema, let other = other as? AvroSchema else {
            return Set(other.outerFieldNames).subtracting(wide.outerFieldNames).min()
        }
        return other.types[other.root].fields.first { field in
            guard let place = wide.position(of: field, in: wide.root) else { return true }
            return !wide.holds(field.type, of: other, as: wide.types[wide.root].fields[place].type)
        }?.name
    }

    /// Adds the fields and symbols that a type lacks of another version; a field of Avro without a default becomes optional.
    private static func combined(_ type: JSON, _ other: JSON) -> JSON {
        if let branches = type.items {
            return .array(branches.map { (other.items ?? [other]).reduce($0, combined) })
        }
        if let own = type["symbols"]?.items, let others = other["symbols"]?.items {
            return type.setting("symbols", to: .array(own + others.filter { !own.contains($0) }))
        }
        if let own = type["properties"]?.members, let others = other["properties"]?.members {
            return type.setting(
                "properties", to: .object(own + others.filter { type["properties"]?[$0.0] == nil }))
        }
        guard var fields = type["fields"]?.items, let others = other["fields"]?.items else {
            return type
        }
        for field in others {
            let given: JSON = field["type"] ?? "null"
            if let place = fields.firstIndex(where: { $0["name"] == field["name"] }) {
                fields[place] = fields[place].setting(
                    "type", to: combined(fields[place]["type"] ?? "null", given))
            } else if field["default"] != nil {
                fields.append(field)
            } else {
                let branches: [JSON] = ["null"] + (given.items ?? [given]).filter { $0 != "null" }
                fields.append(
                    field.setting("type", to: .array(branches)).setting("default", to: .some(.null))
                )
            }
        }
        return type.setting("fields", to: .array(fields))
    }
}
