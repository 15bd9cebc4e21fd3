import ClusterMetadata
import Configuration
import Encoding
import Fields
import KeyedTables
import LakeColumns
import Parquet
import RecordText
import RowPages
import SchemaClient
import SchemaFormats
import ServiceMessages

/// What to ask the key index for, to find all rows that can pass a filter.
///
/// The filter is still applied to those rows. So a lookup may find too many, but it must miss none. A filter has a
/// condition only if the index reads its columns exactly as the table does; any other is answered by a scan.
enum KeyCondition {
    /// The stored bytes of keys; if they `mayDiffer`, a key can also be stored in another encoding of its schema.
    case bytes([[UInt8]], mayDiffer: Bool)
    /// The values of the key's columns; each encoding is asked by itself, because keys of different types can have equal columns.
    case values([[JSON]], names: [String], [KeyFinder.KeyEncoding])
    /// The values of a field of `strom.index`.
    case terms([String], field: String)

    /// A filter whose lists have more combinations is left to a scan.
    static let maxKeys: Int = 50_000
    private static let maxVersions: Int = 16

    /// Nil if the filter fixes neither the whole key nor an indexed field.
    init?(_ filter: ColumnFilter, of table: OpenTable) throws {
        let twins: [Int: Int] = table.checkedTwins
        let split: Set<String> = Set(table.columns.splitFields.flatMap(\.columns))
        // A reader of twins gets the value's column where the key has none, and an error where the two differ.
        let joined: [Int] = table.repeatedKeyFields.filter {
            twins[$0.key.id] == nil
                && table.query.twins.contains(ColumnName(steps: [$0.value.name]))
        }.map(\.key.id)
        func fixed(_ name: String, _ column: Column) -> [JSON]? {
            guard !split.contains(name), !joined.contains(column.id) else { return nil }
            let ids: [Int] = [column.id, twins[column.id] ?? column.id]
            return filter.fixedValues(ofField: ids)?.compactMap { $0.json(in: column) }
        }
        if let literals = filter.fixedValues(ofField: [RecordColumn.key.id]) {
            self = .bytes(
                literals.compactMap { if case .bytes(let bytes) = $0 { bytes } else { nil } },
                mayDiffer: false)
        } else if let whole = try Self.ofWholeKey(in: table, fixed) {
            self = whole
        } else if let field = try Self.ofField(in: table, fixed) {
            self = field
        } else {
            return nil
        }
    }

    /// About its memory.
    var byteCount: Int {
        switch self {
        case .bytes(let keys, _): keys.reduce(0) { $0 + 48 + $1.count }
        case .values(let keys, let names, _): 128 * keys.count * names.count
        case .terms(let terms, _): terms.reduce(0) { $0 + 48 + $1.utf8.count }
        }
    }

    /// Whether an index with this layout may lack a row that meets the condition.
    func missesRows(in layout: KeyLayout) -> Bool {
        switch self {
        case .bytes: false
        case .values(let keys, _, _):
            layout.encoding == .loose && layout.gaps.contains(.spelledNumber)
                && keys.first?.contains { $0.string == nil } == true
        case .terms: layout.gaps.contains(.keyless)
        }
    }

    private static func ofWholeKey(in table: OpenTable, _ fixed: (String, Column) -> [JSON]?) throws
        -> KeyCondition?
    {
        let columns: [OpenTable.NamedColumn] = table.keyColumns
        guard !columns.isEmpty else { return nil }
        var keys: [[JSON]] = [[]]
        for (name, column) in columns {
            guard column.kind.isListable, let values = fixed(name, column),
                keys.count * values.count <= maxKeys
            else { return nil }
            // Each key has a copy of its values.
            try table.memory.need(256 * keys.count * values.count * columns.count, for: .key)
            keys = keys.flatMap { key in values.map { key + [$0] } }
        }
        let names: [String] = columns.map(\.name)
        let isPlain: Bool = columns.allSatisfy { [.long, .string].contains($0.column.kind) }
        if table.hasCheckedKeys,
            let stored = StoredKeyForm(table.configuration.definition.checkedKeyForm),
            let form = stored.form, !form.isInHeader
        {
            let serializer: TypedKeySerializer = try TypedKeySerializer(
                of: names, in: table, KeyForms().requiring(stored))
            var byteCount: Int = 0
            let bytes: [[UInt8]] = try keys.compactMap { values in
                let key: [UInt8]? = try serializer.encoding(of: serializer.usual(values))?.bytes
                byteCount += 256 * columns.count + 2 * (key?.count ?? 0)
                try table.memory.need(byteCount, for: .key)
                return key
            }
            // A column is wider than Avro's `int` or an enum, so such a value can have its type and still be no key.
            return isPlain || bytes.count == keys.count
                ? .bytes(bytes, mayDiffer: !form.isJSON) : nil
        }
        guard isPlain else { return nil }
        guard table.modes.key != .string else { return .values(keys, names: names, [.plain]) }
        let versions: [CompiledSchema] = try table.supplier(of: .key).schemas.get().versions()
        guard table.modes.key == .auto, versions.count <= maxVersions,
            versions.allSatisfy(hasOnlyColumns),
            table.configuration.validation.keyStrategy == .topicName
        else { return nil }
        // Keys without a frame are asked for in any case, since producers may have changed their converter.
        return .values(
            keys, names: names,
            [.plain] + versions.compactMap(\.registered.id).map(KeyFinder.KeyEncoding.schema))
    }

    /// Whether two keys of this schema cannot differ outside their columns.
    private static func hasOnlyColumns(_ version: CompiledSchema) -> Bool {
        guard version.type == .json else { return TableColumns.hasOneRoot(version.schema) }
        let schema: JSON? = JSON(reading: Array(version.registered.text.utf8))
        return schema?["additionalProperties"] == .bool(false)
            && schema?["patternProperties"] == nil
    }

    private static func ofField(in table: OpenTable, _ fixed: (String, Column) -> [JSON]?) throws
        -> KeyCondition?
    {
        // Mapping 1 has times as numbers.
        guard table.columns.mapping > 1 else { return nil }
        let filled: [Int] = table.omissibleKeyFields.map(\.value.id)
        for (name, field, column) in table.indexedColumns {
            // The column `value` may hold a whole value instead of a field.
            guard column.kind.isListable, !filled.contains(column.id), name != "value",
                column.sourceNames.count == 1, let part = RecordPart(rawValue: field.path[0]),
                table.modes[part].usesSchemas,
                try table.modes[part] != .latest || table.isPlainJSON(part),
                let values = fixed(name, column)
            else { continue }
            // JSON has many spellings for a time or a decimal, and the index compares those as text.
            guard
                try [.long, .string, .boolean].contains(column.kind)
                    || table.supplier(of: part).schemas.get().versions().allSatisfy({
                        $0.type == .avro
                    })
            else { continue }
            return .terms(values.map(\.plainText), field: field.name)
        }
        return nil
    }
}

extension OpenTable {
    /// Whether the table has refused every record that breaks the rules for its keys, ever since it was created.
    fileprivate var hasCheckedKeys: Bool {
        overrides[UncheckedKeys.name] == nil && UncheckedKeys.basis(ofCheckIn: configuration) != nil
    }

    /// By the id of a field of the key, that of the value's column in which the table has refused any other value.
    fileprivate var checkedTwins: [Int: Int] {
        guard hasCheckedKeys else { return [:] }
        // A sum in a merged row is not what its changes had.
        let apart: Set<String> = Set(
            configuration.definition.sums + columns.splitFields.flatMap(\.columns))
        return Dictionary(
            twins.filter { apart.isDisjoint(with: $0.value.sourceNames + [$0.value.name]) }
                .map { ($0.key.id, $0.value.id) }
        ) { first, _ in first }
    }
}

extension Column.Kind {
    /// Whether a literal of this kind stands for one stored value.
    fileprivate var isListable: Bool {
        [.long, .string, .boolean, .decimal, .date, .timestamp, .timestamptz].contains(self)
    }
}

extension ColumnFilter.Literal {
    /// The value as a lookup gives it; nil if no row can have it.
    fileprivate func json(in column: Column) -> JSON? {
        switch (self, column.kind) {
        case (.bytes(let bytes), _):
            return String(validating: bytes, as: UTF8.self).map(JSON.string)
        case (.floating, _), (.integer(_, isExact: false), _): return nil
        case (.integer(let number, _), .boolean): return .bool(number != 0)
        case (.integer(let number, _), let kind):
            if case .decimal(_, let scale) = column.field.type {
                return .decimal(DecimalNumber(number, scale: scale).description)
            }
            let value: JSON? = Int64(exactly: number).map { JSON.int($0).spelled(as: kind) }
            // A schema takes a local time only without a zone.
            guard kind == .timestamp, let text = value?.string, text.hasSuffix("Z") else {
                return value
            }
            return .string(String(text.dropLast()))
        }
    }
}
