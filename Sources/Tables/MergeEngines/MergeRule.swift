package import Configuration
import Encoding
import Fields
package import KafkaProtocol
package import SchemaClient
import SchemaCore
import SchemaFormats
package import SchemaRegistry

/// Applies one change to the old row of its key, as a table's `strom.merge` and `strom.deletes` say.
///
/// It throws a `DataError` for a change that cannot be merged, and another error if the registry must be asked first.
package final class MergeRule {
    package let table: TopicDefinition
    private let schemas: ValueSchemas
    private let engine: MergeEngine
    private let maxRowBytes: Int
    private var fields: FieldMerger
    private var reader: ChangeReader
    private var knownConflict: SchemaConflict??

    /// The header that lists the fields which a change sets.
    private static let columnsHeader: [UInt8] = Array("strom.columns".utf8)
    /// The header of a delete that counts even where deletes are ignored.
    private static let eraseHeader: [UInt8] = Array("strom.erase".utf8)

    /// Nil if the engine is not known.
    package init?(
        of name: String, _ table: TopicDefinition, _ strategy: SchemaValidation.Strategy,
        maxRowBytes: Int = .max
    ) {
        guard case .merged(let engine?) = table.role else { return nil }
        self.table = table
        self.engine = engine
        self.maxRowBytes = maxRowBytes
        schemas = ValueSchemas(of: name, strategy)
        (fields, reader) = Self.parts(for: engine, table, schemas)
    }

    private static func parts(
        for engine: MergeEngine, _ table: TopicDefinition, _ schemas: ValueSchemas
    )
        -> (FieldMerger, ChangeReader)
    {
        (
            FieldMerger(FieldRules(of: table), schemas),
            ChangeReader(for: engine, unwraps: table.rows.unwraps, schemas)
        )
    }

    /// Whether the outcome of a change depends on the old row; that of an ``ExpiryTombstone`` always does.
    package var needsOldRows: Bool { engine != .last }

    /// Whether a new row has fields of the old one.
    package var mergesFields: Bool { if case .fields = engine { true } else { false } }

    /// Whether it needs the headers of the tombstones among the old rows.
    package var remembersDeletes: Bool {
        if case .versioned = engine { table.mergeOptions.remembersDeletes } else { false }
    }

    /// A description of an aggregate function's field that is probably misspelt; nil if there is none.
    package var doubt: String? { fields.unmatched.doubt }

    /// Why the versions of the table's schema cannot all be merged with each other; nil also while none are known.
    package var conflict: SchemaConflict? {
        if let knownConflict { return knownConflict }
        guard mergesFields, table.rows.value != "latest" else { return nil }
        knownConflict = .some(
            SchemaConflict(among: schemas.ownVersions.filter { !$0.registered.isDeleted }))
        return knownConflict ?? nil
    }

    /// Switches to the registry's latest schemas, which are at least as new as the changes that were read so far.
    package func use(_ registry: RecordSchemas) { use(schemas.schemas(in: registry)) }

    /// Switches to these schemas of the table's values.
    package func use(_ latest: PartSchemas) {
        schemas.use(latest)
        knownConflict = nil
        (fields, reader) = Self.parts(for: engine, table, schemas)
    }

    /// Notes that further changes have been read, whose schemas may be newer than those that it knows.
    package func expireSchemas() { schemas.expire() }

    /// Prepares for a wait in a cache, and returns about how much memory it then keeps alive.
    package func shrink() -> Int { (16 << 10) + schemas.shrink() + fields.byteCount }

    /// Throws if a change could not be merged, whatever the old row is.
    package func check(_ change: borrowing Record) throws {
        if mergesFields, !table.rows.unwraps, change.headerCount == 0, let value = change.value,
            value.has("{", at: 0)
        {
            try fields.check(json: value)
        } else {
            _ = try apply(change, to: MergedRow())
        }
        guard mergesFields, change.value != nil else { return }
        guard schemas.newestType == .avro, change.value?[at: 0] != 0,
            change.header(named: MergedRow.schemaHeader) == nil
        else { return }
        throw schemas.refusal(DataError(.noAvro))
    }

    /// Merges a change into the old row of its key.
    ///
    /// With `keepsRows`, the outcome has the new row even if the engine needs no old rows.
    package func apply(_ change: borrowing Record, to old: MergedRow, keepsRows: Bool = false)
        throws
        -> MergeOutcome
    {
        guard let offset = ExpiryTombstone.offset(in: change) else {
            return try applyEngine(change, to: old, keepsRows: keepsRows)
        }
        guard old.value != nil, old.offset == offset else { return .ignored }
        let (row, headers): (MergedRow, MergeOutcome.Headers?)
        switch try applyEngine(change, to: old, keepsRows: keepsRows) {
        case .ignored: return .ignored
        case .taken(let new): (row, headers) = (new, nil)
        case .merged(let new, let own): (row, headers) = (new, own)
        }
        return .merged(
            row,
            headers: (headers ?? change.headers(without: [])).filter {
                $0.name != ExpiryTombstone.conditionName
            })
    }

    private func applyEngine(_ change: borrowing Record, to old: MergedRow, keepsRows: Bool) throws
        -> MergeOutcome
    {
        let ignoresDeletes: Bool = table.deletes == .ignore
        let new: MergedRow =
            needsOldRows || keepsRows || ignoresDeletes ? MergedRow(change) : MergedRow()
        if ignoresDeletes, try reader.isDelete(new), change.header(named: Self.eraseHeader) == nil {
            return .ignored
        }
        return switch engine {
        case .last: .taken(new)
        case .first: try reader.isDelete(new) || reader.isDelete(old) ? .taken(new) : .ignored
        case .versioned: try versioned(change, new, after: old)
        case .fields: try merged(change, new, into: old)
        }
    }

    private func versioned(_ change: borrowing Record, _ new: MergedRow, after old: MergedRow)
        throws -> MergeOutcome
    {
        let given: ChangeReader.Versioned = try reader.versioned(new)
        guard given.isDelete || given.version != nil else { return .ignored }
        guard given.version != nil || remembersDeletes else { return .taken(new) }
        let known: Quantity? = try version(ofOld: old)
        if let version = given.version, let known, try version.isLess(than: known) {
            return .ignored
        }
        guard given.isDelete, remembersDeletes else { return .taken(new) }
        var row: MergedRow = new
        row.deletedVersion =
            change.header(named: Self.eraseHeader) == nil ? (given.version ?? known)?.header : nil
        var headers: MergeOutcome.Headers = change.headers(without: [MergedRow.versionHeader])
        if let version = row.deletedVersion {
            headers.append((String(decoding: MergedRow.versionHeader, as: UTF8.self), version))
        }
        return .merged(row, headers: headers)
    }

    /// The old row may have no version, if it was written before the version field was configured.
    private func version(ofOld row: MergedRow) throws -> Quantity? {
        let found: ChangeReader.Versioned
        do { found = try reader.versioned(row) } catch is DataError { return nil }
        guard found.isDelete else { return found.version }
        if remembersDeletes, let header = row.deletedVersion { return Quantity(header: header) }
        return found.isOfEvent ? found.version : nil
    }

    private func merged(_ change: borrowing Record, _ new: MergedRow, into old: MergedRow) throws
        -> MergeOutcome
    {
        let columns: [UInt8]? = change.header(named: Self.columnsHeader)
        let isDelete: Bool = try reader.isDelete(new)
        guard !isDelete || columns != nil else { return .taken(new) }
        let row: MergedRow = try reader.isDelete(old) ? MergedRow() : old
        guard !isDelete || row.value != nil else { return .ignored }
        let value: [UInt8]? =
            try isDelete && fields.hasOnly(columns, or: keyFields(of: change), row)
            ? nil : fields.merge(isDelete ? MergedRow() : new, setting: columns, into: row)
        guard value?.count ?? 0 <= max(maxRowBytes, new.value?.count ?? 0) else {
            throw DataError(.tooLarge)
        }
        // A merged row is complete, and starts with its schema id.
        return .merged(
            MergedRow(value: value),
            headers: new.schemaHeader == nil && columns == nil
                ? nil : change.headers(without: [Self.columnsHeader, MergedRow.schemaHeader]))
    }

    /// The names of the fields of a change's key, which its rows may repeat.
    private func keyFields(of change: borrowing Record) throws -> [String] {
        let key: [UInt8] = change.key?.array ?? []
        let header: [UInt8]? = change.header(named: MergedRow.keySchemaHeader)
        do {
            guard let identifier = try SchemaFrame.identifier(of: key, header: header) else {
                var row: Row = Row()
                try JSONMerger.split(unsafe key.span.bytes, into: &row)
                return row.names
            }
            return try schemas.compiled(identifier).schema.outerFieldNames
        } catch is DataError {
            return []
        }
    }
}
