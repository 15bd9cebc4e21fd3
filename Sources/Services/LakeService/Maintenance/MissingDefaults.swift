import Encoding
import Iceberg
import LakeColumns
import Parquet
import SchemaFormats
import Syscalls

/// What the rows in a table's older files still lack: the defaults of new Avro fields, the new columns of plain JSON, and
/// the columns that they take from their keys.
///
/// Iceberg has `initial-default` only from version 3 on, and it would also apply to tombstones and to other event types.
/// So the files are rewritten. The commit that gives a schema's rows a default notes it in a property of the table, with
/// the round's instant. Every later file has it, because all copies of old rows pass a ``DefaultFiller`` and a
/// ``ColumnFiller``. Merges rewrite the earlier files, and the property is removed when none is left. Each history has a property of its own.
struct MissingDefaults {
    /// A column's default, and the schemas whose rows get it.
    struct Entry {
        let value: StoredDefault
        var schemas: [SchemaIdentifier]
    }

    static let propertyName: String = "strom.missing.defaults"

    private(set) var entries: [Entry] = []
    /// The JSON Schemas by which the keys and the values are to be decoded again.
    private(set) var jsonSchemaIDs: [RecordPart: Int32] = [:]
    /// The ids of the value's columns whose nulls stand for a field of the key, and of those fields.
    private(set) var keyFields: [(value: Int, key: Int)] = []
    /// The last round whose files may lack one of them.
    private(set) var instant: Timestamp = Timestamp(rawValue: 0)

    init(of table: TableMetadata) throws(TableError) {
        guard let text = table.properties[Self.propertyName] else { return }
        let json = JSON(reading: Array(text.utf8))
        let items: [JSON] = json?["defaults"]?.items ?? []
        entries = items.compactMap { item in
            let texts: [String] = item["schemas"]?.items?.compactMap(\.string) ?? []
            return item["value"].flatMap { StoredDefault($0) }.map {
                Entry(value: $0, schemas: texts.compactMap { SchemaIdentifier(text: $0) })
            }
        }
        guard let time = json?["instant"]?.integer, 0..<1 << 56 ~= time,
            entries.count == items.count
        else { throw .unreadable("the property \(Self.propertyName) is damaged") }
        instant = Timestamp(rawValue: time)
        keyFields = (json?["keyFields"]?.items ?? []).compactMap { pair in
            guard let value = pair["value"]?.integer, let key = pair["key"]?.integer else {
                return nil
            }
            return (Int(value), Int(key))
        }
        for part in RecordPart.allCases {
            jsonSchemaIDs[part] = json?["\(part.rawValue)Schema"]?.integer.flatMap {
                Int32(exactly: $0)
            }
        }
    }

    /// Notes in a table that the files up to this round lack these defaults, the columns of a JSON Schema, or fields of the key.
    static func add(
        _ gains: [DefaultGain], jsonSchemaIDs: [RecordPart: Int32] = [:],
        keyFields: [(value: Int, key: Int)] = [], at instant: Timestamp,
        to table: inout TableMetadata
    ) throws(TableError) {
        guard !gains.isEmpty || !jsonSchemaIDs.isEmpty || !keyFields.isEmpty else { return }
        let known: MissingDefaults = try MissingDefaults(of: table)
        var entries: [Entry] = known.entries
        for (schema, value) in gains {
            if !entries.contains(where: { $0.value == value }) {
                entries.append(Entry(value: value, schemas: []))
            }
            for index in entries.indices where entries[index].value.column == value.column {
                entries[index].schemas.removeAll { $0 == schema }
                if entries[index].value == value { entries[index].schemas.append(schema) }
            }
        }
        let items: [JSON] = entries.filter { !$0.schemas.isEmpty }.map { entry in
            let schemas: [JSON] = entry.schemas.map { .string($0.text) }
            return .object([("value", entry.value.json), ("schemas", .array(schemas))])
        }
        var members: [(String, JSON)] = [
            ("instant", .int(instant.rawValue)), ("defaults", .array(items)),
        ]
        for part in RecordPart.allCases {
            guard let id = jsonSchemaIDs[part] ?? known.jsonSchemaIDs[part] else { continue }
            members.append(("\(part.rawValue)Schema", JSON(id)))
        }
        let pairs: [JSON] = (keyFields.isEmpty ? known.keyFields : keyFields).map {
            .object([("value", JSON($0.value)), ("key", JSON($0.key))])
        }
        if !pairs.isEmpty { members.append(("keyFields", .array(pairs))) }
        table.properties[propertyName] = JSON.object(members).text
    }

    /// Returns a merge for each file that may lack something, judging by its age and the statistics of its columns.
    func rewrites(of table: TableMetadata, in folder: TableFolder) throws(TableError) -> [FileMerge]
    {
        guard !entries.isEmpty || !jsonSchemaIDs.isEmpty || !keyFields.isEmpty else { return [] }
        let copies: [FieldNumbering] = FieldNumbering.all(in: table)
        let leaves: [Leaf] = Leaf.all(of: table.fields)
        let keyIDs: [Int] = leaves.filter { leaf in
            leaf.path.contains { $0.hasPrefix("__key_decoded") }
                && leaf.path.last?.hasPrefix("__extra") != true
        }.map(\.id)
        /// Whether a column of the decoded key is null in a row that has a key, as far as the statistics tell.
        func mayLackKeys(_ file: DataFile) -> Bool {
            func nullCount(_ id: Int) -> Int64? { file.columns.first { $0.id == id }?.nullCount }
            guard jsonSchemaIDs[.key] != nil, file.isOwn else { return false }
            return copies.contains { copy in
                guard
                    let keys = file.columns.first(where: { $0.id == copy.id(RecordColumn.key.id) }),
                    keys.nullCount == nil || keys.nullCount != keys.valueCount
                else { return false }
                return keys.nullCount == nil
                    || keyIDs.contains { nullCount($0) != keys.nullCount }
            }
        }
        var undecoded: Set<Int> = []
        var schemaIDs: [Int] = []
        if jsonSchemaIDs[.value] != nil {
            undecoded.formUnion(
                leaves.filter {
                    $0.path.last == "__value" || $0.path.last?.hasPrefix("__extra") == true
                }.map(\.id))
            schemaIDs = copies.map { $0.id(RecordColumn.schemaID.id) }
        }
        func mayLackColumns(_ file: DataFile) -> Bool {
            file.isOwn
                && file.columns.contains {
                    undecoded.contains($0.id)
                        ? $0.nullCount == nil || $0.nullCount != $0.valueCount
                        : schemaIDs.contains($0.id) && $0.nullCount != 0
                }
        }
        /// Whether a row that has a value has a null in a column.
        func hasNulls(in id: Int, _ file: DataFile, _ copy: FieldNumbering) -> Bool {
            func nullCount(_ id: Int) -> Int64? { file.columns.first { $0.id == id }?.nullCount }
            return file.isOwn
                && nullCount(id) ?? 0 > nullCount(copy.id(RecordColumn.schemaID.id)) ?? 0
        }
        return try folder.rewrites(in: table) { file in
            !file.isWritten(after: instant)
                && (mayLackKeys(file) || mayLackColumns(file)
                    || copies.contains { copy in
                        entries.contains { $0.mayBeMissing(in: file, copy) }
                            || keyFields.contains { hasNulls(in: copy.id($0.value), file, copy) }
                    })
        }
    }
}

extension MissingDefaults.Entry {
    fileprivate func mayBeMissing(in file: DataFile, _ copy: FieldNumbering) -> Bool {
        // The name of another writer's file does not tell its age, but its nulls may.
        let nullCount: Int64? = file.columns.first { $0.id == copy.id(value.column) }?.nullCount
        guard file.isOwn || nullCount != 0 else { return false }
        guard value.part == .value else { return true }
        guard let ids = file.integers(in: copy.id(RecordColumn.schemaID.id)) else { return false }
        return schemas.contains { if case .id(let id) = $0 { ids ~= Int64(id) } else { false } }
    }
}
