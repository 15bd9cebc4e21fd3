import Arrow
import ClusterMetadata
import Configuration
import Fields
import KeyedTables
import LakeColumns
import Parquet
import RowPages
import SchemaFormats

/// The columns by which rows can be looked up.
extension OpenTable {
    /// A column or a field of a struct, with its name in calls.
    typealias NamedColumn = (name: String, column: Column)

    /// The decoded key or its fields; empty if keys are only bytes, or have had several types.
    var keyColumns: [NamedColumn] {
        guard columns[.key].count == 1, let key = columns[.key].first else { return [] }
        guard key.kind == .record else { return [(key.name, key)] }
        return key.parts.filter { $0.kind != .extra }.map { ("\(key.name).\($0.name)", $0) }
    }

    var keyNames: [String] { keyColumns.isEmpty ? ["__key"] : keyColumns.map(\.name) }

    /// Whether these columns are the whole key, or its raw bytes.
    func isWholeKey(_ names: [String]) -> Bool {
        names == ["__key"] || names.sorted() == keyNames.sorted()
    }

    var hasIndex: Bool { configuration.definition.index != nil }

    /// The fields of the key for which the value has a column of the same name and type.
    var repeatedKeyFields: [(key: Column, value: Column)] {
        isKeyed ? columns.repeatedKeyFields : []
    }

    /// The pairs of those that engines may show as one column: every version of the key has had the field, and no record
    /// has had different values in the two.
    var twins: [(key: Column, value: Column)] {
        let repeatedKeyFields = repeatedKeyFields
        guard !repeatedKeyFields.isEmpty else { return [] }
        let versions: [SubjectVersion] = (try? supplier(of: .key).versions()) ?? []
        let earlier: [[Column]] = (versions.count > 1 ? versions : []).compactMap { version in
            var own: TableColumns = TableColumns(mapping: 2)
            own.begin(.key, with: version.schema, taken: [])
            return own[.key].first?.parts
        }
        return repeatedKeyFields.filter { key, _ in
            !learned.apartFields.contains(key.name)
                && earlier.allSatisfy {
                    $0.flatMap(\.sourceNames).contains(where: key.sourceNames.contains)
                }
        }
    }

    /// The columns of a created table's primary key if its values are plain JSON, which may lack them.
    var omissibleKeyFields: [(key: Column, value: Column)] {
        configuration.definition.isCreatedTable && modes[.value] == .latest ? repeatedKeyFields : []
    }

    /// Fills the key's field of each pair from the value's column, and returns a field in which a record has two values.
    func joinTwins(_ pairs: [(key: Column, value: Column)], in page: RowPage) -> String? {
        let apart: [String] = placed(pairs).filter {
            !page.fill($0.key, fromTwin: $0.value).isEmpty
        }
        .map(\.key.field.name)
        if !apart.isEmpty { learn { $0.apartFields.formUnion(apart) } }
        return apart.first
    }

    /// Fills the value's column of each pair from the key's field.
    func fillFromKey(_ pairs: [(key: Column, value: Column)], in page: RowPage) {
        for (key, value) in placed(pairs) { _ = page.fill(value, fromTwin: key) }
    }

    private func placed(_ pairs: [(key: Column, value: Column)]) -> [(
        key: LeveledField, value: LeveledField
    )] {
        let top: [LeveledField] = LeveledField.all(of: columns.fields)
        let fields: [LeveledField] =
            top + top.filter { $0.field.id == columns[.key].first?.id }.flatMap(\.children)
        return pairs.compactMap { key, value in
            guard let own = fields.first(where: { $0.field.id == key.id }),
                let twin = fields.first(where: { $0.field.id == value.id })
            else { return nil }
            return (own, twin)
        }
    }

    /// Returns a warning if a key may have several rows.
    func warningOfKeys(recounts: Bool) -> String? {
        isKeyed ? source.warningOfKeys(recounts: recounts) : nil
    }

    /// Returns an empty tally of how a partition's keys are serialized and partitioned.
    func newNotes(_ partition: Int32) -> KeyStatistics {
        topic.newNotes(partition) ?? KeyStatistics(partition: partition, of: topic.partitions.count)
    }

    /// The fields of `strom.index` that are exactly one column, outside lists and maps.
    var indexedColumns: [(name: String, field: IndexedField, column: Column)] {
        (configuration.definition.index?.fields ?? []).compactMap { field in
            guard let part = RecordPart(rawValue: field.path[0]) else { return nil }
            var steps: ArraySlice<String> = field.path.dropFirst()
            if part == .key { steps.insert("__key_decoded", at: steps.startIndex) }
            if part == .value, columns.unwraps, steps.popFirst() != "after" { return nil }
            var choices: [Column] = columns[part]
            var path: [Column] = []
            for step in steps {
                let named: [Column] = choices.filter { $0.sourceNames.contains(step) }
                guard named.count == 1, let found = named.first else {
                    return nil
                }
                path.append(found)
                choices = found.parts
            }
            guard choices.isEmpty, let last = path.last else { return nil }
            return (path.map(\.name).joined(separator: "."), field, last)
        }
    }
}
