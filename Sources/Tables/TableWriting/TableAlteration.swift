import Configuration
import Fields
import LakeColumns
package import SchemaClient
import SchemaFormats

/// The changes of ALTER TABLE to a table's columns, which become one new version of its schema.
package struct TableAlteration {
    private let table: any WritableTable
    private var schema: TableSchema?
    private var hasChanged: Bool = false

    package init(of table: any WritableTable) throws {
        self.table = table
        schema =
            table.columns.unwraps
            ? nil : TableSchema(try table.newestSchema(of: .value), in: table.modes.value)
    }

    /// The version to register; nil if no column changes.
    package var newSchema: RegisteredSchema? { hasChanged ? schema?.registered : nil }

    /// Adds a column.
    package mutating func add(_ column: DeclaredColumn) throws(TableWriteError) {
        try change(column.name) { schema, columns throws(TableWriteError) in
            try schema.add(column, beside: columns)
        }
    }

    /// Widens a column, or lets it be null.
    package mutating func modify(_ column: DeclaredColumn) throws(TableWriteError) {
        try change(column.name) { schema, columns throws(TableWriteError) in
            try schema.modify(column, among: columns)
        }
    }

    /// Drops a column.
    package mutating func drop(_ name: String) throws(TableWriteError) {
        try change(name) { schema, columns throws(TableWriteError) in
            try schema.drop(name, among: columns)
        }
    }

    /// Returns the value of `strom.index` by which rows can be looked up by these columns too.
    package func indexSetting(for names: [String]) throws(TableWriteError) -> String {
        let fields: [(part: RecordPart, name: String)] = try names.map {
            name throws(TableWriteError) in
            if let own = find(name, among: table.keyColumns.map(\.column)) { return (.key, own) }
            let added: String? = schema?.fields.last {
                $0.name == schema?.generator.fieldName(of: name)
            }?.name
            guard let own = find(name, among: table.valueColumns) ?? added else {
                throw TableWriteError(
                    .invalidRequest, "the table has no column \(name.prefix(200))")
            }
            return (.value, own)
        }
        return try NewTable.indexSetting(for: fields, isKeyed: table.configuration.isKeyed)
    }

    /// Returns the name of the field of the column that a statement calls by this name.
    private func find(_ name: String, among columns: [Column]) -> String? {
        let names: [String] = [name, SchemaGenerator.avro.fieldName(of: name)]
        return columns.first { $0.name == name || $0.sourceNames.contains(where: names.contains) }?
            .sourceNames.last
    }

    private mutating func change(
        _ name: String, _ body: (inout TableSchema, [Column]) throws(TableWriteError) -> Void
    ) throws(TableWriteError) {
        guard var changed = schema else {
            throw TableWriteError(
                .conflict, "the columns of \(table.name) come from its producers",
                advice: table.valueColumns.isEmpty
                    ? "`strom schema infer \(table.name)` gives columns to its JSON."
                    : "Register a schema with the change as the next version of \(table.name)-value."
            )
        }
        // The bytes of a key decide its partition, so they must never change.
        guard
            !table.configuration.isKeyed || find(name, among: table.keyColumns.map(\.column)) == nil
        else {
            throw TableWriteError(
                .conflict, "the column \(name) is in the primary key, so it cannot be changed")
        }
        try body(&changed, table.columns[.value])
        schema = changed
        hasChanged = true
    }
}
