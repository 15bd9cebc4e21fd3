import Encoding
package import SchemaClient
package import SchemaFormats

/// The schemas and the settings of a table that a statement creates.
package struct NewTable {
    package let generator: SchemaGenerator
    package private(set) var schemas: [(part: RecordPart, schema: RegisteredSchema)] = []
    /// The values that the table implies.
    package private(set) var settings: [String: String] = [:]

    /// `key` and `index` name some of the columns; the value repeats those of the key.
    package init(
        columns: [DeclaredColumn], key: [String], index: [String], by generator: SchemaGenerator
    )
        throws(TableWriteError)
    {
        self.generator = generator
        try DeclaredColumn.checkCount(of: columns, in: generator)
        func column(_ name: String) throws(TableWriteError) -> DeclaredColumn {
            guard let found = columns.first(where: { $0.name == name }) else {
                throw TableWriteError(
                    .invalidRequest, "the table has no column \(name.prefix(200))")
            }
            return found
        }
        for (part, own) in [(RecordPart.key, try key.map(column)), (.value, columns)]
        where !own.isEmpty {
            let text: String = try generator.schema(of: part, own).text
            schemas.append((part, RegisteredSchema(generator.type, text: text, references: [])))
        }
        settings["cleanup.policy"] = key.isEmpty ? "delete" : "compact"
        for (part, _) in schemas where generator == .plainJSON {
            settings["strom.lake.\(part.rawValue)"] = "latest"
        }
        if !key.isEmpty { settings["strom.keys.partitioner"] = "murmur2" }
        guard !key.isEmpty || !index.isEmpty else { return }
        settings["strom.index"] = try Self.indexSetting(
            for: index.map(column).map {
                (key.contains($0.name) ? .key : .value, generator.fieldName(of: $0.name))
            },
            isKeyed: !key.isEmpty)
    }

    /// Whether a schema has been made for the columns of a table.
    package static func hasGenerated(_ schema: CompiledSchema) -> Bool {
        schema.recordName?.hasPrefix(SchemaGenerator.namespace + ".") == true
    }

    /// Returns the value of `strom.index` by which rows can be looked up by these fields too.
    package static func indexSetting(for fields: [(part: RecordPart, name: String)], isKeyed: Bool)
        throws(TableWriteError) -> String
    {
        guard isKeyed else {
            throw TableWriteError(.invalidRequest, "an index needs a primary key")
        }
        return (["key"] + fields.map { "\($0.part.rawValue).\($0.name)" }).joined(separator: ",")
    }
}
