import Configuration
import Encoding
import Fields
import LakeColumns
import SchemaClient
import SchemaFormats

/// The changes of ALTER TABLE to a table's columns, which become one new version of its schema.
///
/// It checks them against the schema and the settings. What only the records can tell is left to ``ChangeOfType``
/// and ``SampleCheck``.
package struct TableAlteration {
    /// The columns that get another type.
    package private(set) var changedTypes: [ChangeOfType] = []
    private let table: any WritableTable
    private let isRepeated: Bool
    /// It is not the table's to change without its ``WritableTable/versions``.
    private var schema: TableSchema?
    /// The names of each column that is dropped or gets another type.
    private var changedNames: [(name: String, all: [String], type: ChangeOfType?)] = []
    private var hasChanged: Bool = false

    /// A statement `isRepeated` after another one has overtaken it, and then passes over what its first version has done.
    package init(of table: any WritableTable, isRepeated: Bool = false) throws {
        self.table = table
        self.isRepeated = isRepeated
        schema =
            try table.versions?.merged
            ?? TableSchema(table.newestSchema(of: .value), in: table.modes.value)
    }

    /// The version to register; nil if no column changes.
    package var newSchema: TableSchema? { hasChanged ? schema : nil }

    /// Adds a column, which is null in the rows that lack its field.
    package mutating func add(_ column: DeclaredColumn) throws(TableWriteError) {
        var schema: TableSchema = try schema(changing: column.name)
        let found: Int? = schema.position(of: column.name, among: table.columns[.value])
        var new: DeclaredColumn = column
        new.name =
            found.map { schema.fields[$0].name } ?? schema.generator.fieldName(of: column.name)
        if let found, schema.isDropped(at: found) {
            guard schema.generator == .plainJSON else { throw wasDropped(column.name) }
            schema.setDropped(false, at: found)
        } else if let found {
            guard isRepeated, try schema.stored(new, named: new.name) == schema.fields[found] else {
                throw TableWriteError(.conflict, "the table has a column \(column.name) already")
            }
        }
        guard !column.isRequired else {
            throw TableWriteError(
                .conflict,
                "the new column \(column.name) is null in older rows, so it cannot be NOT NULL")
        }
        try schema.write(new, at: found ?? schema.fields.count)
        try keep(schema)
    }

    /// Gives a column a type that holds all its values, or lets it be null; plain JSON takes any type that its records fit.
    package mutating func modify(_ column: DeclaredColumn) throws(TableWriteError) {
        var schema: TableSchema = try schema(changing: column.name)
        let position: Int = try position(of: column.name, in: schema)
        let old: DeclaredColumn = schema.fields[position]
        let new: DeclaredColumn = try schema.stored(column, named: old.name)
        let isWider: Bool = new.holds(old, in: schema.generator)
        guard isWider || schema.generator == .plainJSON else {
            throw TableWriteError(
                .conflict,
                "the column \(column.name) is \(old.typeName), and cannot be used as \(column.typeName)",
                advice: old.covering(new, in: schema.generator).flatMap { common in
                    common.fields.isEmpty && common.typeName != old.typeName
                        ? "The type \(common.typeName) holds both." : nil
                }
                    ?? "A column can only get a wider type, and a struct further fields. Add a new column, or \(rewriting(schema, with: new))."
            )
        }
        guard old.isRequired || !new.isRequired else {
            throw TableWriteError(
                .conflict,
                "the column \(column.name) may be null in older rows, so it cannot become NOT NULL")
        }
        try schema.write(new, at: position)
        try keep(schema)
        let change: ChangeOfType = ChangeOfType(
            of: own(old)?.name ?? column.name, from: old, to: new, in: schema.generator)
        changedTypes.append(change)
        changedNames.append((column.name, names(of: old, column.name), change))
    }

    /// Adds a column that the table lacks, and widens one that cannot hold this type; any other stays as it is.
    package mutating func widen(for column: DeclaredColumn) throws(TableWriteError) {
        guard !isOfKey(column.name) else { return }
        var wanted: DeclaredColumn = schema?.generator.storable(column) ?? column
        wanted.isRequired = false
        guard let schema,
            let position = schema.position(of: column.name, among: table.columns[.value])
        else { return try add(wanted) }
        guard !schema.isDropped(at: position) else { throw wasDropped(column.name) }
        let old: DeclaredColumn = schema.fields[position]
        guard let new = try? schema.stored(wanted, named: old.name),
            !old.holds(new, in: schema.generator),
            var common = old.covering(new, in: schema.generator)
        else { return }
        (common.name, common.isRequired) = (column.name, old.isRequired)
        try modify(common)
    }

    /// Hides a column from the table's readers.
    package mutating func drop(_ name: String) throws(TableWriteError) {
        var schema: TableSchema = try schema(changing: name)
        if isRepeated, let found = schema.position(of: name, among: table.columns[.value]),
            schema.isDropped(at: found)
        {
            return
        }
        let position: Int = try position(of: name, in: schema)
        guard schema.fields.count > (schema.droppedNames?.count ?? 0) + 1 else {
            throw TableWriteError(.conflict, "the last column of a table cannot be dropped")
        }
        changedNames.append((name, names(of: schema.fields[position], name), nil))
        schema.setDropped(true, at: position)
        try keep(schema)
    }

    /// Shows a dropped column again, with the values that its records have.
    package mutating func restore(_ name: String) throws(TableWriteError) {
        var schema: TableSchema = try schema(changing: name)
        guard let position = schema.position(of: name, among: table.columns[.value]),
            schema.isDropped(at: position) || isRepeated
        else {
            throw TableWriteError(.conflict, "the table has no dropped column \(name.prefix(200))")
        }
        guard schema.generator != .plainJSON else { throw wasDropped(name) }
        schema.setDropped(false, at: position)
        try keep(schema)
    }

    /// Throws if a change would break one of the settings that the table has after the statement.
    ///
    /// Flink checks its own expressions, in a statement that `redefines` them.
    package func checkUses(in overrides: [String: String], redefines: Bool) throws(TableWriteError)
    {
        for (name, all, type) in changedNames {
            for use in ColumnUse.all(of: all, in: overrides)
            where use.kind != .expression || !redefines {
                guard let type else { throw use.refusal(of: name, in: table.name, "dropped") }
                if type.breaks(use) {
                    throw use.refusal(of: name, in: table.name, "given this type")
                }
            }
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

    private func isOfKey(_ name: String) -> Bool {
        table.configuration.isKeyed && find(name, among: table.keyColumns.map(\.column)) != nil
    }

    private func own(_ field: DeclaredColumn) -> Column? {
        table.columns[.value].first { $0.sourceNames.contains(field.name) }
    }

    private func names(of field: DeclaredColumn, _ given: String) -> [String] {
        [given] + field.names + (own(field).map { [$0.name] } ?? [])
    }

    private func position(of name: String, in schema: TableSchema) throws(TableWriteError) -> Int {
        guard let position = schema.position(of: name, among: table.columns[.value]),
            !schema.isDropped(at: position)
        else {
            throw TableWriteError(.conflict, "the table's schema has no column \(name.prefix(200))")
        }
        return position
    }

    /// Returns how to make the table anew with another type for one column, which is how a MODIFY is undone.
    private func rewriting(_ schema: TableSchema, with new: DeclaredColumn) -> String {
        let fields: [DeclaredColumn] = schema.fields.indices.filter { !schema.isDropped(at: $0) }
            .map { schema.fields[$0].name == new.name ? new : schema.fields[$0] }
        let loadable: [DeclaredColumn.Kind] = [
            .string, .boolean, .int, .long, .float, .double, .decimal, .date, .timestamp,
            .timestamptz,
        ]
        // A load would guess the other types, and store the masks.
        guard !table.hasMasks, fields.allSatisfy({ loadable.contains($0.kind) }) else {
            return
                "write all rows again with REPLACE TABLE in Flink or Spark, or `strom.write(replace=True)` in Python"
        }
        let file: String = "./\(table.name).jsonl"
        let types: String = fields.map {
            " --type " + "\(own($0)?.name ?? $0.name)=\($0.typeName)".shellWord
        }.joined()
        return
            "stop the table's writers, and load its rows again: `\(commandLine("table read", table.name, options: " --json")) > \(file)`, "
            + "and then `\(commandLine("table load", table.name, file, options: " --replace" + types))`"
    }

    private func wasDropped(_ name: String) -> TableWriteError {
        let change: String =
            schema?.generator == .plainJSON ? "its name and type in `add`" : "its name in `restore`"
        return TableWriteError(
            .conflict, "the table had a column \(name), whose values its records still have",
            advice:
                "Give the new column another name. To get the old one back with its values, send PATCH /api/v1/topics/\(table.name)/table with \(change)."
        )
    }

    private func schema(changing name: String) throws(TableWriteError) -> TableSchema {
        guard let schema, table.versions != nil else {
            throw TableWriteError(
                .conflict, "the columns of \(table.name) come from its producers",
                advice: table.valueColumns.isEmpty
                    ? "`strom schema infer \(table.name)` gives columns to its JSON."
                    : "Register a schema with the change as the next version of \(table.name)-value."
            )
        }
        // The bytes of a key decide its partition, so they must never change.
        guard !isOfKey(name) else {
            throw TableWriteError(
                .conflict, "the column \(name) is in the primary key, so it cannot be changed")
        }
        return schema
    }

    private mutating func keep(_ changed: TableSchema) throws(TableWriteError) {
        try DeclaredColumn.checkCount(of: changed.fields, in: changed.generator)
        schema = changed
        hasChanged = true
    }
}
