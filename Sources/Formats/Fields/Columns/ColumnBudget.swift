package import SchemaCore

/// Limits the leaf columns and the names of a schema or a table.
///
/// A short schema can expand to very many columns, because a named type is repeated at each use.
package struct ColumnBudget {
    /// The maximum depth of structs, lists and maps in one column.
    static let maxDepth: Int = 32

    package static var table: ColumnBudget { ColumnBudget() }
    /// For fields that are only read, whose plan then takes a few megabytes at most.
    static var reading: ColumnBudget { ColumnBudget(maxLeaves: 20_000) }
    /// Cuts off the records inside the first one, so that the schema's own size is the limit.
    static var oneLevel: ColumnBudget {
        ColumnBudget(maxLeaves: .max, maxNameBytes: .max, maxRecordDepth: 1)
    }

    /// The maximum number of leaves, each of which takes buffers in memory and a chunk in each file.
    var maxLeaves: Int = 2_000
    /// The maximum total size of the names, which the table's metadata stores.
    var maxNameBytes: Int = 1 << 20
    var maxRecordDepth: Int = .max
    private(set) var leafCount: Int = 0
    private(set) var nameByteCount: Int = 0

    /// Counts a field that is not nested.
    mutating func leaf(_ kind: Column.Kind, _ action: Step.Action) throws(SchemaError)
        -> SourceField
    {
        try spend(leaves: 1)
        return SourceField(kind, action)
    }

    /// Counts a type that becomes JSON text, though it has fields or entries.
    mutating func cut(_ type: Int) throws(SchemaError) -> SourceField {
        var field = try leaf(.json, .json)
        field.step.type = type
        field.isCut = true
        return field
    }

    /// Counts the names of a field.
    mutating func counted(_ field: SourceField) throws(SchemaError) -> SourceField {
        try spend(names: [field.key] + field.aliases)
        return field
    }

    /// Counts columns with all that is inside them.
    package mutating func spend(on columns: [Column]) throws(SchemaError) {
        for column in columns where !column.isFormer {
            try spend(names: column.keys)
            try column.kind.isNested ? spend(on: column.parts) : spend(leaves: column.leafCount)
        }
    }

    /// Counts leaves.
    package mutating func spend(leaves count: Int) throws(SchemaError) {
        leafCount += count
        guard leafCount <= maxLeaves else {
            throw SchemaError("the table would have more than \(maxLeaves) leaf columns")
        }
    }

    private mutating func spend(names: [[UInt8]]) throws(SchemaError) {
        nameByteCount = names.reduce(nameByteCount) { $0 + 8 + $1.count }
        guard nameByteCount <= maxNameBytes else {
            throw SchemaError("the names of the table's columns would take more than 1 MiB")
        }
    }
}
