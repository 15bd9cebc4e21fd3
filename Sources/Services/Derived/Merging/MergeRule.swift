import Configuration
import Encoding
import Fields
import KafkaProtocol
import SchemaCore
import SchemaFormats
import SchemaRegistry

/// Applies one change to the old row of its key, as a table's `strom.merge` and `strom.deletes` say.
///
/// It throws a `DataError` for a change that cannot be merged, and another error if the registry must be asked first.
final class MergeRule {
    let schemas: ValueSchemas
    private let engine: MergeEngine
    private let ignoresDeletes: Bool
    /// Whether the values are Debezium's events, of which some are deletes.
    private let unwraps: Bool
    private let maxRowBytes: Int
    private var fields: FieldMerger
    /// Reads the operation of an event, and the version.
    private var reader: FieldReader

    /// The header that lists the fields which a change sets.
    private static let columnsHeader: [UInt8] = Array("strom.columns".utf8)
    /// The header of a delete that counts even where deletes are ignored.
    private static let eraseHeader: [UInt8] = Array("strom.erase".utf8)

    /// Nil if the engine is not known.
    init?(of topic: String, _ settings: TopicConfiguration) {
        guard case .merged(let engine?) = settings.definition.role else { return nil }
        self.engine = engine
        schemas = ValueSchemas(of: topic, settings.validation.valueStrategy)
        ignoresDeletes = settings.definition.deletes == .ignore
        unwraps = settings.definition.rows.unwraps
        maxRowBytes = settings.maxMessageBytes
        (fields, reader) = Self.parts(for: engine, schemas)
    }

    private static func parts(for engine: MergeEngine, _ schemas: ValueSchemas)
        -> (FieldMerger, FieldReader)
    {
        var paths: [[String]] = [["op"]]
        var functions: [String: MergeEngine.Function] = [:]
        if case .versioned(let path) = engine { paths.append(path) }
        if case .fields(let named) = engine { functions = named }
        let steps: [[PathStep]] = paths.map { $0.map { .member(Array($0.utf8)) } }
        return (FieldMerger(functions, schemas), FieldReader(steps, of: .value, supplier: schemas))
    }

    var needsOldRows: Bool { engine != .last }

    /// A description of an aggregate function's field that is probably misspelt; nil if there is none.
    var doubt: String? { fields.unmatched.doubt }

    /// Switches to the registry's latest schemas, which are at least as new as the changes of the current round.
    func use(_ registry: RecordSchemas) {
        schemas.use(registry)
        (fields, reader) = Self.parts(for: engine, schemas)
    }

    /// Merges a change, appends the resulting record to `batches`, and returns the new row; nil if the old row stays.
    func apply(
        _ change: borrowing Record, to old: MergedRow, at offset: Offset, timestamp: Int64,
        into batches: inout DerivedBatches
    ) throws -> MergedRow? {
        let header: [UInt8]? =
            change.headerCount > 0 ? change.header(named: OldRows.schemaHeader) : nil
        let new: MergedRow = MergedRow(
            value: needsOldRows || ignoresDeletes ? change.value?.array : nil, schemaHeader: header)
        if ignoresDeletes, try isDelete(new), change.header(named: Self.eraseHeader) == nil {
            return nil
        }
        switch engine {
        case .last: break
        case .first: guard try isDelete(new) || isDelete(old) else { return nil }
        case .versioned:
            guard new.value != nil else { break }
            guard let version = try version(of: new) else { return nil }
            // The old row may have no version, if it was written before the version field was configured.
            if let known = try? self.version(of: old), try version.isLess(than: known) {
                return nil
            }
        case .fields:
            let columns: [UInt8]? =
                change.headerCount > 0 ? change.header(named: Self.columnsHeader) : nil
            guard new.value != nil || columns != nil else { break }
            guard let value = try fields.merge(new, setting: columns, into: old) else { return nil }
            guard value.count <= max(maxRowBytes, new.value?.count ?? 0) else {
                throw DataError(.tooLarge)
            }
            unsafe batches.add(
                like: change, at: offset, timestamp: timestamp, value: value.span.bytes,
                headers: header == nil && columns == nil ? nil : Self.otherHeaders(of: change))
            return MergedRow(value: value)
        }
        batches.add(like: change, at: offset, timestamp: timestamp, value: change.value)
        return new
    }

    /// Returns a change's headers without those for columns and schema, since a merged row is complete and starts with its schema id.
    private static func otherHeaders(of change: borrowing Record) -> [(
        name: String, value: [UInt8]?
    )] {
        var headers: [(name: String, value: [UInt8]?)] = []
        change.forEachHeader { header in
            guard !header.name.equals(columnsHeader), !header.name.equals(OldRows.schemaHeader)
            else { return }
            headers.append(
                (String(decoding: header.name.array, as: UTF8.self), header.value?.array))
        }
        return headers
    }

    private func isDelete(_ row: MergedRow) throws -> Bool {
        guard unwraps, let value = row.value else { return row.value == nil }
        let bytes: RawSpan = unsafe value.span.bytes
        try read(bytes, of: row)
        return reader.any(0, in: bytes) { operation in
            reader.test(operation, as: .text) { $0.byteCount == 1 && $0.has("d", at: 0) }
        }
    }

    /// Lets the reader find its fields in the value of a row.
    private func read(_ value: RawSpan, of row: MergedRow) throws {
        let header: [UInt8] = row.schemaHeader ?? []
        let outcome: FieldReader.Outcome =
            header.isEmpty
            ? try reader.read(value, header: nil)
            : try unsafe reader.read(value, header: header.span.bytes)
        switch outcome {
        case .bad(let error), .unproven(let error): throw error
        case .plain, .decoded: break
        }
    }

    /// Nil if the row's version is null.
    private func version(of row: MergedRow) throws -> Quantity? {
        guard let value = row.value else { return nil }
        let bytes: RawSpan = unsafe value.span.bytes
        try read(bytes, of: row)
        var version: Quantity?
        var isNull: Bool = false
        _ = reader.any(1, in: bytes) { found in
            switch found.content {
            case .null: isNull = true
            case .integer(let number): version = .exact(Int128(number), scale: 0)
            case .floating(let number): version = .floating(number)
            case .instant(let time), .timeOfDay(let time): version = .exact(time, scale: 0)
            case .number, .string:
                let isText: Bool = found.content == .string
                _ = reader.test(found, as: .typed) { text in
                    version = isText ? Quantity(text: text.array) : Quantity(number: text.array)
                    return true
                }
            case .binary, .boolean, .unfit, .container: break
            }
            return true
        }
        guard version != nil || isNull else {
            throw DataError(.noVersion)
        }
        return version
    }
}
