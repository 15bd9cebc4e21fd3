package import Encoding
package import Fields
package import Parquet
import Protobuf
package import SchemaCore
package import SchemaFormats

/// The columns of a topic's table, and what their evolution must remember.
///
/// Evolution adds optional fields, widens types and joins split fields. Only the committer evolves the columns, so only it gives ids to fields.
package struct TableColumns: Equatable, Sendable {
    /// The version of the rules by which fields become columns, 1 or 2; it never changes.
    package let mapping: Int
    /// Whether the columns of a value are those of `after` in Debezium's change events.
    package let unwraps: Bool
    /// The topic's `strom.lake.unwrap.placeholder` and `strom.lake.numeric.scale`, which may change.
    package var placeholder: String?
    /// The variants of that placeholder in Parquet's PLAIN encoding.
    package var placeholders: [[UInt8]] { DebeziumPlaceholder(placeholder).inParquet }
    package var numericScale: Int?
    /// Whether a row takes its ``repeatedKeyFields`` from its key if its value lacks them.
    package var fillsFromKey: Bool = false
    /// Empty unless it unwraps.
    package private(set) var altered: AlteredColumns = AlteredColumns()
    /// Nil unless it is an upsert table with mapping 2.
    private(set) var keySchemas: [KeySchema]?
    /// Empty with mapping 1, which has no defaults.
    package internal(set) var usedSchemas: [UsedSchema] = []
    /// The columns of decoded record values.
    private var value: [Column] = []
    /// `__key_decoded`, and one more for each other type that keys have had.
    private var key: [Column] = []
    /// The greatest id that a field has.
    package private(set) var lastFieldID: Int

    /// Creates a table with only the columns that every record has.
    package init(mapping: Int = 1, isUpsert: Bool = false, unwraps: Bool = false) {
        self.mapping = mapping
        self.unwraps = unwraps
        keySchemas = isUpsert && mapping > 1 ? [] : nil
        lastFieldID = RecordColumn.lastID(mapping: mapping)
    }

    /// Reads what `json` gives.
    package init?(_ json: JSON) {
        mapping = Int(json["mapping"]?.integer ?? 1)
        guard (1...2).contains(mapping), let value = json["value"].flatMap({ [Column]($0) }),
            let key = json["key"].flatMap({ [Column]($0) }),
            let last = json["lastFieldId"]?.integer.flatMap(Int32.init(exactly:))
        else { return nil }
        self.value = value
        self.key = key
        lastFieldID = Int(last)
        unwraps = json["unwrap"]?.string == "debezium"
        placeholder = json["placeholder"]?.string
        numericScale = json["numericScale"]?.integer.flatMap { 0...38 ~= $0 ? Int($0) : nil }
        fillsFromKey = json["fillsFromKey"]?.boolean ?? false
        altered = AlteredColumns(json["altered"])
        keySchemas = json["keySchemas"]?.items?.compactMap { KeySchema($0) }
        usedSchemas = json["schemas"]?.items?.compactMap { UsedSchema($0) } ?? []
    }

    package var json: JSON {
        var members = [
            ("lastFieldId", JSON(lastFieldID)), ("value", value.json), ("key", key.json),
        ]
        if mapping > 1 { members.append(("mapping", JSON(mapping))) }
        if unwraps { members += [("unwrap", .string("debezium")), ("altered", altered.json)] }
        if let placeholder { members.append(("placeholder", .string(placeholder))) }
        if let numericScale { members.append(("numericScale", JSON(numericScale))) }
        if fillsFromKey { members.append(("fillsFromKey", .bool(true))) }
        if let keySchemas { members.append(("keySchemas", .array(keySchemas.map(\.json)))) }
        if !usedSchemas.isEmpty { members.append(("schemas", .array(usedSchemas.map(\.json)))) }
        return .object(members)
    }

    /// The table's schema: the decoded value, then the columns of every record, with the decoded key after `__key`.
    package var fields: [Field] {
        var own = recordFields
        own.insert(contentsOf: key.map(\.field), at: RecordColumn.key.rawValue + 1)
        return value.map(\.field) + own
    }

    /// The fields whose values lie in several columns.
    package var splitFields: [SplitField] { SplitField.all(in: value) + SplitField.all(in: key) }

    /// The name of a column that older files may have with a narrower type.
    package var widenedColumn: String? { (value + key).first(where: \.isWidened)?.name }

    /// The schemas of keys that share their record name with another.
    var changedKeySchemas: [KeySchema] {
        let all = keySchemas ?? []
        return all.filter { one in all.contains { $0.name == one.name && $0 != one } }
    }

    /// The number of changed key schemas that are embedded in the key bytes, by id or inline, and so affect the partition.
    package var movingKeySchemaCount: Int {
        changedKeySchemas.count { if case .guid = $0.use.identifier { false } else { true } }
    }

    /// Whether it lists as many schemas of keys as it can, so that further ones are compared by their bytes.
    package var isFullOfKeySchemas: Bool { keySchemas?.count == KeySchema.maxCount }

    /// Makes new field ids start above `id`, because files may still have columns that another writer has dropped.
    package mutating func skipIDs(upTo id: Int) { lastFieldID = max(lastFieldID, id) }

    /// Renames the value columns whose names a reader needs for its own; this is safe because files identify columns by id.
    package mutating func free(_ taken: [String]) {
        Evolution.rename(&value, from: taken, beside: names(of: key))
    }

    /// Adds the columns of the modes that need no schema, if they are missing.
    package mutating func evolve(for modes: ColumnModes) {
        for (part, mode) in [(RecordPart.value, modes.value), (.key, modes.key)] {
            guard var source = Source(mode, for: part) else { continue }
            self = (try? placing(&source.root, of: part)) ?? self
        }
    }

    /// Adds the columns that the schema's records need.
    ///
    /// It adds none if they would be too many, or if the schema has no such message. Those records are bad.
    /// No new column gets one of the `taken` names, which have dots for the fields of structs. `widens` says
    /// whether all formats of the table allow a column to get a wider type.
    package mutating func evolve(
        for use: SchemaUse, schema: any Schema, lineage: Lineage? = nil, taken: [String] = [],
        widens: Bool = true
    ) {
        guard var source = try? source(schema, for: use, lineage: lineage),
            let evolved = try? placing(&source.root, of: use.part, taken: taken, widens: widens)
        else { return }
        let oldCount: Int = value.count
        self = evolved
        if unwraps, use.part == .value {
            altered.note(
                source, inline: use.inline, version: lineage?.own, in: value, after: oldCount)
        }
        if let new = newKeySchema(use, schema, lineage) { keySchemas?.append(new) }
        noteDefaults(of: use, schema, lineage)
    }

    /// Adds the columns that a schema's records need, with the schema and its lineage from a supplier, whose errors pass through.
    package mutating func evolve(
        for use: SchemaUse, by supplier: any TableSupplier, taken: [String] = [],
        widens: Bool = true
    ) throws {
        guard let schema = try supplier.schema(for: use) else { return }
        evolve(
            for: use, schema: schema, lineage: try lineage(for: use, from: supplier), taken: taken,
            widens: widens)
    }

    /// Creates the first columns of the key or value from a schema that no record has used yet.
    ///
    /// A Protobuf schema with several messages creates none, because only a record tells which message is meant.
    package mutating func begin(_ part: RecordPart, with schema: any Schema, taken: [String]) {
        guard mapping > 1, self[part].isEmpty,
            var first = try? source(schema, for: SchemaUse(part, nil), lineage: nil),
            Self.hasOneRoot(schema)
        else { return }
        self = (try? placing(&first.root, of: part, taken: taken)) ?? self
    }

    /// Adds the columns of all versions of a part's subject, except Protobuf schemas with several messages.
    ///
    /// In plain JSON, the newest version decides the type of each column. Otherwise numbers get their common type.
    /// Unless it `joins`, each type of a field has its own column.
    package mutating func evolve(
        forVersionsOf part: RecordPart, in mode: ColumnMode, by supplier: any TableSupplier,
        taken: [String], widens: Bool, joins: Bool = true
    ) throws {
        let storedID: Int = lastFieldID
        let versions: [SubjectVersion]
        do { versions = try supplier.versions() } catch is SchemaError { return }
        let isPlainJSON: Bool = !unwraps && mode.isPlainJSON(newest: versions.last?.schema)
        for version in versions where Self.hasOneRoot(version.schema) {
            try evolve(
                for: SchemaUse(part, .id(version.id)), by: supplier, taken: taken, widens: widens)
            if joins, !isPlainJSON { joinNumbers(of: part) }
        }
        guard isPlainJSON, let newest = versions.last?.schema else { return }
        keepLongs(of: part, in: versions)
        if joins { join(part, byJSONSchema: newest, storedUpTo: storedID) }
    }

    /// Creates the first columns of the key or value as readers of rows have seen them, if version `first` would give others.
    ///
    /// Readers name the columns by all versions of the subject, the oldest first, while a table begins with the schema of
    /// its first record. After a rename or a change of type, the two orders give other names or types.
    package mutating func follow(
        _ versions: [any Schema], of part: RecordPart, beginningWith first: Int, taken: [String],
        widens: Bool
    ) {
        guard mapping > 1, self[part].isEmpty, versions.count > 1,
            versions.allSatisfy(Self.hasOneRoot)
        else { return }
        let hasSourceTable: Bool = unwraps && part == .value
        func placing(_ order: [Int], widens: Bool) -> TableColumns {
            order.reduce(self) { columns, index in
                let lineage: Lineage = Lineage(versions: versions, own: index)
                guard
                    var source = try? source(
                        versions[index], for: SchemaUse(part, nil), lineage: lineage),
                    var next = try? columns.placing(
                        &source.root, of: part, taken: taken, widens: widens)
                else { return columns }
                if hasSourceTable {
                    next.altered.note(
                        source, inline: nil, version: index, in: next.value,
                        after: columns.value.count)
                }
                return next
            }
        }
        let known: TableColumns = placing(Array(versions.indices), widens: true)
        let usual: TableColumns = placing([first] + versions.indices, widens: widens)
        guard known[part].outline != usual[part].outline || !known.splitFields.isEmpty else {
            return
        }
        // Whether a later version alters the source table's rows matters only once it has records.
        self = hasSourceTable ? placing(Array(0...first), widens: true) : known
        // No file has the narrower types.
        if part == .key { key.forgetWidening() } else { value.forgetWidening() }
    }

    /// Whether the schema has at most one message, so that it is known without a record.
    package static func hasOneRoot(_ schema: any Schema) -> Bool {
        (try? (schema as? ProtobufSchema)?.message(at: [1])) == nil
    }

    func lineage(for use: SchemaUse, from supplier: any TableSupplier) throws -> Lineage? {
        guard mapping > 1, let identifier = use.identifier else { return nil }
        return try supplier.lineage(of: identifier, recordName: nil)
    }

    func source(_ schema: any Schema, for use: SchemaUse, lineage: Lineage?) throws(SchemaError)
        -> Source
    {
        var source = try Source(
            schema, message: use.message, for: use.part, version: mapping == 1 ? .first : .second,
            lineage: lineage, unwraps: unwraps && use.part == .value)
        if let numericScale { source.root.fixDecimals(at: numericScale) }
        return source
    }

    /// Compiles a schema; nil if the table must first evolve, and an error if it cannot have the columns.
    ///
    /// With `only`, the plan fills only the columns with these ids.
    func plan(
        for use: SchemaUse, schema: any Schema, lineage: Lineage?, only wanted: Set<Int>? = nil
    )
        throws(SchemaError) -> Plan?
    {
        var source = try source(schema, for: use, lineage: lineage)
        guard let whole = try plan(source, for: use.part),
            newKeySchema(use, schema, lineage) == nil, knowsDefaults(of: use, whole)
        else { return nil }
        let plan: Plan? = wanted == nil ? whole : try plan(source, for: use.part, only: wanted)
        guard unwraps, use.part == .value else { return plan }
        // The committer must also hear of a schema that only lacks columns.
        var noted = try placing(&source.root, of: .value).altered
        noted.note(source, inline: use.inline, version: lineage?.own, in: value, after: value.count)
        return noted.names == altered.names ? plan : nil
    }

    private func newKeySchema(_ use: SchemaUse, _ schema: any Schema, _ lineage: Lineage?)
        -> KeySchema?
    {
        guard let keySchemas, keySchemas.count < KeySchema.maxCount else { return nil }
        return KeySchema(use, schema, lineage).flatMap { new in
            keySchemas.contains { $0.use == new.use } ? nil : new
        }
    }

    /// Compiles a plan for a source's fields; nil if the table must first evolve.
    func plan(_ source: Source, for part: RecordPart, only wanted: Set<Int>? = nil)
        throws(SchemaError) -> Plan?
    {
        var placed = source
        guard try placing(&placed.root, of: part) == self else { return nil }
        return Plan(placed, columns: self[part], leaves: leaves(of: part), only: wanted)
    }

    /// Returns the columns evolved for the root's fields, and sets the `column` of each field.
    func placing(
        _ root: inout SourceField, of part: RecordPart, taken: [String] = [], widens: Bool = false
    ) throws(SchemaError) -> Self {
        var evolved = self
        var evolution = Evolution(
            lastID: lastFieldID, fit: mapping == 1 ? .exact : widens ? .widening : .wider)
        let taken: [String] = taken.map { $0.lowercased() }
        if part == .key {
            evolution.place(&root.parts, in: &evolved.key, reserved: names(of: value).union(taken))
        } else {
            let reserved = names(of: key).union(self.reserved + taken)
            evolution.place(&root.parts, in: &evolved.value, reserved: reserved)
        }
        evolved.lastFieldID = evolution.lastID
        // The key mostly repeats fields of the value, so each of them has its own budget of columns.
        var budget = ColumnBudget.table
        try budget.spend(on: evolved[part])
        return evolved
    }

    /// The columns of the decoded key or value.
    package subscript(part: RecordPart) -> [Column] { part == .key ? key : value }

    /// Lets a join change the columns of a part, and take new ids.
    mutating func change(_ part: RecordPart, by body: (inout Evolution, inout [Column]) -> Void) {
        var evolution: Evolution = Evolution(lastID: lastFieldID, fit: .exact)
        if part == .key { body(&evolution, &key) } else { body(&evolution, &value) }
        lastFieldID = evolution.lastID
    }

    /// The fields of the decoded key for which the value has a column of the same name and type.
    package var repeatedKeyFields: [(key: Column, value: Column)] {
        guard key.count == 1, key[0].kind == .record else { return [] }
        return key[0].parts.filter { $0.kind != .extra }.compactMap { own in
            value.first { $0.name == own.name && [$0].outline == [own].outline }.map { (own, $0) }
        }
    }

    /// The same table without the columns of the value.
    var withoutValue: TableColumns {
        var table: TableColumns = self
        table.value = []
        return table
    }

    /// The range of leaves of the decoded key or value.
    func leaves(of part: RecordPart) -> Range<Int> {
        let first = part == .key ? value.leafCount + RecordColumn.key.rawValue + 1 : 0
        return first..<first + self[part].leafCount
    }

    private var recordFields: [Field] { RecordColumn.all(mapping: mapping).map(\.field) }

    private func names(of columns: [Column]) -> Set<String> {
        Set(columns.map { $0.name.lowercased() })
    }

    /// The names of Strom's own columns, and of Iceberg's and Arrow's metadata columns.
    ///
    /// Spark or pyiceberg refuses a table that has a column with one of the latter.
    private var reserved: [String] {
        recordFields.map(\.name) + [
            "__key_decoded", "_file", "_pos", "_deleted", "_spec_id", "_partition", "_row_id",
            "_last_updated_sequence_number", "__filename", "__batch_index", "__fragment_index",
            "__last_in_fragment",
        ]
    }
}
