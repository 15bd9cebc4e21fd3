import Avro
package import Encoding

/// The columns that a source table has gained, and whose values in its older rows are not known.
///
/// `ALTER TABLE` changes rows without change events. So a table that unwraps them lacks the values of a renamed column,
/// and those that a new column has from its default. Partitions are read side by side, so the first schema that a table meets
/// need not be the oldest. Only a registry tells their order; without one, each schema may be older or newer.
package struct AlteredColumns: Equatable, Sendable {
    package private(set) var names: [String]
    /// How many columns were missing in the last schema that added one; a rename looks like a drop and an addition.
    private var droppedCount: Int
    /// The place of the first schema in its lineage.
    private var firstVersion: Int?
    /// For each column of the first schema, whether older rows would have a default that is not known.
    private var firstUnknowns: [Bool]

    /// Reads what `json` gives.
    package init(_ json: JSON? = nil) {
        names = json?["names"]?.items?.compactMap(\.string) ?? []
        droppedCount = Int(json?["dropped"]?.integer ?? 0)
        firstVersion = json?["version"]?.integer.map { Int($0) }
        firstUnknowns = json?["unknowns"]?.items?.compactMap(\.boolean) ?? []
    }

    package var json: JSON {
        .object([
            ("names", .array(names.map(JSON.string))), ("dropped", JSON(droppedCount)),
            ("version", firstVersion.map { JSON($0) } ?? .null),
            ("unknowns", .array(firstUnknowns.map(JSON.bool))),
        ])
    }

    /// Examines the columns that a placed source lacks, or has added to the first `oldCount`; a second call changes nothing.
    ///
    /// `inline` is its schema in Connect's JSON, and `version` its place in its lineage.
    package mutating func note(
        _ source: Source, inline: String?, version: Int?, in columns: [Column], after oldCount: Int
    ) {
        let row: JSON? = inline.flatMap { JSON(reading: Array($0.utf8))?.connectField("after") }
        // The schema does not tell whether a default came with the column or after it. A column that is not nullable had
        // one, even if it has none now.
        func hasUnknownDefault(_ field: SourceField) -> Bool {
            // Debezium never tells the default of a struct, such as its plain `numeric`.
            if field.step.action == .scaled || field.kind == .record { return true }
            if let own = row?.connectField(field.name) {
                return own["default"] != nil || own["optional"]?.boolean == false
            }
            guard let avro = source.schema?.schema as? AvroSchema else { return true }
            return field.step.nullBranch < 0
                || JSON.object(avro.types[field.step.type].properties)["connect.default"] != nil
        }
        let fields = source.root.parts
        guard oldCount > 0 else {
            firstVersion = version
            firstUnknowns = fields.map(hasUnknownDefault)
            return
        }
        let dropped: Int = columns.count - fields.count
        let isOlder: Bool? = version.flatMap { own in firstVersion.map { own < $0 } }
        let mayRename: Bool =
            columns.count > oldCount && (isOlder == true || dropped > droppedCount)
        var found: [Int] = []
        if isOlder != false {
            let present = Set(fields.map(\.column))
            found += firstUnknowns.indices.prefix(oldCount).filter {
                !present.contains($0) && (mayRename || firstUnknowns[$0])
            }
        }
        if isOlder != true {
            found += fields.filter { $0.column >= oldCount && (mayRename || hasUnknownDefault($0)) }
                .map(\.column)
        }
        for column in found where !names.contains(columns[column].name) {
            names.append(columns[column].name)
        }
        if columns.count > oldCount, isOlder != true { droppedCount = dropped }
    }
}

extension JSON {
    fileprivate func connectField(_ name: String) -> JSON? {
        self["fields"]?.items?.first { $0["field"]?.string == name }
    }
}
