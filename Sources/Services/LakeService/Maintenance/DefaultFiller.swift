import Iceberg
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaFormats

/// Gives the rows that are copied from a table's files their ``MissingDefaults``.
struct DefaultFiller {
    private var defaults: [(entry: MissingDefaults.Entry, value: DefaultValue)] = []
    private let copies: [FieldNumbering]
    private var keyFields: [(value: Int, key: Int)] = []
    private let keys: KeyVersions?
    /// The bytes of the defaults outside lists and maps, and inside them.
    private var sizes: (once: Int, inLists: Int) = (0, 0)

    /// Creates the filler of a table or a history; `fields` are always those of the table.
    init(of table: TableMetadata, fields: [Field], keys: KeyVersions?) throws(LakeError) {
        self.keys = keys
        copies = FieldNumbering.all(in: table)
        lazy var repeated = Set(Leaf.all(of: fields).filter { $0.repetition > 0 }.map(\.id))
        do throws(TableError) {
            let missing: MissingDefaults = try MissingDefaults(of: table)
            keyFields = missing.keyFields
            for entry in missing.entries {
                guard let field = fields.field(id: entry.value.column),
                    let value = try? DefaultValue(file: entry.value.file, as: field)
                else { throw .unreadable("\(MissingDefaults.propertyName) does not fit the table") }
                defaults.append((entry, value))
                if repeated.isSuperset(of: Leaf.all(of: [field]).map(\.id)) {
                    sizes.inLists += value.byteCount
                } else {
                    sizes.once += value.byteCount
                }
            }
        } catch {
            throw LakeError(error)
        }
    }

    /// About how many bytes a row of this size gains, if it has an entry of a list for each eight bytes.
    func growth(ofRow byteCount: Int) -> Int {
        copies.count * (sizes.once + sizes.inLists * (1 + byteCount / 8))
    }

    /// Fills in the defaults; a second call changes nothing.
    func fill(_ rows: inout RowGroup) {
        for copy in copies {
            for pair in keyFields { rows.fill(pair, copy) }
            for part in [RecordPart.value, .key] {
                let own = defaults.filter { $0.entry.value.part == part }
                guard !own.isEmpty else { continue }
                let schemas: [SchemaIdentifier?] =
                    part == .key ? rows.keySchemas(copy, keys) : rows.valueSchemas(copy)
                for (entry, value) in own {
                    let older = Set<SchemaIdentifier?>(entry.schemas)
                    value.fill(
                        field: copy.id(entry.value.column), of: &rows,
                        where: schemas.map { older.contains($0) })
                }
            }
        }
    }
}

extension RowGroup {
    /// Gives the key's field to the rows that have a value without that column.
    fileprivate mutating func fill(_ pair: (value: Int, key: Int), _ copy: FieldNumbering) {
        let found: [Int] = [pair.value, pair.key, RecordColumn.schemaID.id].compactMap { id in
            leaves.firstIndex { $0.id == copy.id(id) }
        }
        guard found.count == 3, leaves[found[0]].type == leaves[found[1]].type else { return }
        let cells: [[Bound?]] = found.map { values(of: $0) }
        var missing: [Int: Bound] = [:]
        for row in 0..<rowCount where cells[0][row] == nil && cells[2][row] != nil {
            missing[row] = cells[1][row]
        }
        if !missing.isEmpty { replaceValues(of: found[0], by: missing) }
    }

    /// The schema of each row's value; nil if that was not decoded, or is Avro's null.
    fileprivate func valueSchemas(_ copy: FieldNumbering) -> [SchemaIdentifier?] {
        var schemas = [SchemaIdentifier?](repeating: nil, count: rowCount)
        forEachEntry(ofField: copy.id(RecordColumn.schemaID.id)) { row, _, id in
            schemas[row] = .id(id.integer(at: 0, as: Int32.self).byteSwapped)
        }
        forEachEntry(ofField: copy.id(RecordColumn.error.id)) { row, _, reason in
            if reason.array.starts(with: "value: ".utf8) { schemas[row] = nil }
        }
        forEachEntry(ofField: copy.id(RecordColumn.schemaName.id)) { row, _, name in
            if name.array.elementsEqual("null".utf8) { schemas[row] = nil }
        }
        return schemas
    }

    /// The schema of each row's key.
    ///
    /// A key that was not decoded has no struct that could take a default.
    fileprivate func keySchemas(_ copy: FieldNumbering, _ keys: KeyVersions?) -> [SchemaIdentifier?]
    {
        let ids = RecordColumn.headerIDs
        let headers = keyHeaders(ids: (copy.id(ids.name), copy.id(ids.value)))
        var schemas = [SchemaIdentifier?](repeating: nil, count: rowCount)
        var times = [Int64](repeating: -1, count: rowCount)
        forEachEntry(ofField: copy.id(RecordColumn.timestamp.id)) { row, _, micros in
            times[row] = micros.integer(at: 0, as: Int64.self).byteSwapped / 1_000
        }
        forEachEntry(ofField: copy.id(RecordColumn.key.id)) { row, _, key in
            schemas[row] = keys?.schema(of: key.array, header: headers[row], at: times[row])
        }
        return schemas
    }
}
