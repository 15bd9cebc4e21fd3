import Configuration
import Fields
import LakeColumns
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

    var hasIndex: Bool {
        TopicSettings.keepsChanges(overrides)
            || IndexedField.list(overrides[IndexedField.setting] ?? "") != nil
    }

    /// The fields of `strom.index` that are exactly one column, outside lists and maps.
    var indexedColumns: [(name: String, field: IndexedField, kind: Column.Kind)] {
        (IndexedField.list(overrides[IndexedField.setting] ?? "") ?? []).compactMap { field in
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
            return (path.map(\.name).joined(separator: "."), field, last.kind)
        }
    }
}
