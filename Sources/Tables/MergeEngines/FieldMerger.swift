import Bytes
import Configuration
import Fields
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats

/// A change or an old row, taken apart.
struct SplitValue: ~Copyable {
    enum Format {
        case avro(AvroMerger)
        /// The schema is nil for JSON without one.
        case json(CompiledSchema?)

        var schema: CompiledSchema? {
            switch self {
            case .avro(let merger): merger.compiled
            case .json(let schema): schema
            }
        }

        var avro: AvroMerger? { if case .avro(let merger) = self { merger } else { nil } }
    }

    /// Nil if there is no value.
    var format: Format?
    var row: Row = Row()
    /// Debezium's event around the row, if the table unwraps.
    var event: Row = Row()
}

/// Merges the fields of a change into a row, for the engines `partial` and `aggregate`.
///
/// A change and a row may have different versions of a schema, as when two producers each know some columns. The new row
/// gets the first version that loses no value: that of the old row, that of the change, or the newest other one.
///
/// Only versions of the table's own subject count. A mask follows a renamed field within its subject, so a row that took
/// a schema from elsewhere could show a masked value under another name.
final class FieldMerger {
    private let rules: FieldRules
    private let schemas: ValueSchemas
    private let json: JSONMerger
    private var avroMergers: [SchemaIdentifier: AvroMerger] = [:]
    /// These keep their memory from one change to the next.
    private var new: SplitValue = SplitValue()
    private var old: SplitValue = SplitValue()
    private var out: ByteBuffer = ByteBuffer()
    /// Whether the Avro versions are known to have the fields of all functions.
    private var isChecked: Bool = false
    /// The schemas of changes that are known to be the table's.
    private var owned: Set<SchemaIdentifier> = []
    /// The last `strom.columns` header and its parsed names, cached because a producer repeats the same header.
    private var columns: (header: [UInt8], names: Set<String>) = ([], [])
    private(set) var unmatched: UnmatchedFunctions
    /// The JSON Schemas whose fields `unmatched` knows.
    private var noted: Set<SchemaIdentifier> = []

    init(_ rules: FieldRules, _ schemas: ValueSchemas) {
        self.rules = rules
        self.schemas = schemas
        json = JSONMerger(rules)
        unmatched = UnmatchedFunctions(rules.functions.keys)
    }

    /// About its memory.
    var byteCount: Int {
        avroMergers.values.reduce(out.capacity) { $0 + $1.compiled.byteCount }
    }

    private func names(in header: [UInt8]?) -> Set<String>? {
        guard let header else { return nil }
        if header != columns.header {
            columns = (header, Set(listItems(String(decoding: header, as: UTF8.self))))
        }
        return columns.names
    }

    /// Whether a row has no value besides those of the fields in a header `strom.columns` and those of its key.
    func hasOnly(_ header: [UInt8]?, or keyFields: [String], _ row: MergedRow) throws -> Bool {
        let spared: Set<String> = (names(in: header) ?? []).union(keyFields)
        try split(row, isChange: false, into: &old)
        guard let format = old.format else { return true }
        if let avro = format.avro { return avro.hasOnly(spared, old.row) }
        try json.unwrap(&old)
        return spared.isSuperset(of: old.row.namesWithValues)
    }

    /// Returns the value of the new row; nil if a change without a value finds no row.
    ///
    /// The change sets the fields that the header `strom.columns` names, or else those that are not null.
    func merge(_ change: MergedRow, setting header: [UInt8]?, into row: MergedRow) throws
        -> [UInt8]?
    {
        let names: Set<String>? = names(in: header)
        try split(change, isChange: true, into: &new)
        try split(row, isChange: false, into: &old)
        // An earlier version of Strom may have given the row a foreign schema.
        let isOwn: Bool =
            try old.format?.schema.map { try owns(.id($0.registered.id ?? 0)) } ?? true
        guard let first = (isOwn ? old.format : nil) ?? new.format ?? old.format else { return nil }
        var failure: DataError
        do throws(DataError) { return try merge(setting: names, as: first) } catch {
            failure = error
        }
        let newID: Int32? = new.format?.schema?.registered.id
        guard let id = first.schema?.registered.id ?? newID else { throw failure }
        let versions: [CompiledSchema] = try schemas.versions(of: .id(id))
        for schema in versions.filter({ $0.registered.id == newID }) + versions
        where schema.registered.id != first.schema?.registered.id && schema.type != .protobuf {
            // The last attempt has changed the cells.
            try split(change, isChange: true, into: &new)
            try split(row, isChange: false, into: &old)
            do throws(DataError) {
                return try merge(
                    setting: names,
                    as: schema.type == .avro ? .avro(merger(of: schema)) : .json(schema))
            } catch {
                if failure.isLacking { failure = error }
            }
        }
        throw schemas.refusal(failure)
    }

    /// Throws if a change in JSON without a schema cannot be merged; that costs half as much as merging it into nothing.
    func check(json text: RawSpan) throws(DataError) {
        try JSONMerger.split(text, into: &new.row)
        try json.checkOperands(in: new.row)
    }

    /// Merges the two values that were split into one with the schema of `target`.
    private func merge(setting names: Set<String>?, as target: SplitValue.Format) throws(DataError)
        -> [UInt8]
    {
        func fits(_ format: SplitValue.Format?) -> Bool {
            format == nil || (format?.avro == nil) == (target.avro == nil)
        }
        guard fits(new.format), fits(old.format) else { throw DataError(.mixedFormats) }
        out.removeAll()
        if let avro = target.avro {
            try avro.merge(&new, setting: names, into: &old, &out)
            return out.array
        }
        let retracts: Bool = new.format == nil
        if old.format != nil { try json.unwrap(&old) }
        if !retracts {
            try json.unwrap(&new)
            swap(&new.event, &old.event)
        }
        try json.merge(new.row, setting: names, retracts: retracts, into: &old.row)
        if !unmatched.isEmpty { unmatched.note(old.row.names) }
        json.wrap(&old)
        if let schema = target.schema { return try value(in: schema) }
        guard new.format?.schema == nil, old.format?.schema == nil else {
            throw DataError(.noSchema)
        }
        old.row.write(json: &out, isCompact: true)
        return out.array
    }

    /// Returns the merged object with the id of a JSON Schema, if it fits that.
    private func value(in schema: CompiledSchema) throws(DataError) -> [UInt8] {
        for case let other? in [new.format?.schema, old.format?.schema]
        where other.registered.id != schema.registered.id {
            let lacking: Set<String> = Set(other.schema.outerFieldNames).subtracting(
                schema.schema.outerFieldNames)
            if let name = lacking.intersection(old.row.namesWithValues).min() {
                throw .lacking(name)
            }
        }
        func checked() throws(DataError) -> [UInt8] {
            var writer: JSONWriter = JSONWriter()
            out.removeAll()
            old.row.write(json: &out, isCompact: true)
            let bytes: [UInt8] = out.array
            try unsafe schema.decode(bytes.span.bytes, message: [], into: &writer)
            return SchemaFrame(.id(schema.registered.id ?? 0)).bytes + bytes
        }
        if let bytes = try? checked() { return bytes }
        // A schema may let a member be absent, but not null.
        try json.unwrap(&old)
        old.row.removeNulls()
        json.wrap(&old)
        old.row.removeNulls()
        return try checked()
    }

    private func owns(_ identifier: SchemaIdentifier) throws -> Bool {
        if !owned.contains(identifier), try schemas.owns(identifier) { owned.insert(identifier) }
        return owned.contains(identifier)
    }

    private func split(_ row: MergedRow, isChange: Bool, into value: inout SplitValue) throws {
        value.format = nil
        guard let bytes = row.value else { return value.row.removeAll() }
        let identifier: SchemaIdentifier? = try SchemaFrame.identifier(
            of: bytes, header: row.schemaHeader)
        let format: SplitValue.Format =
            try identifier.map { try self.format(of: $0, isChange: isChange) } ?? .json(nil)
        let start: Int = identifier != nil && row.schemaHeader == nil ? 5 : 0
        let payload: RawSpan = unsafe bytes.span.bytes.extracting(droppingFirst: start)
        if let avro = format.avro {
            try avro.split(payload, into: &value)
        } else {
            try JSONMerger.split(payload, into: &value.row)
        }
        value.format = format
    }

    private func format(of identifier: SchemaIdentifier, isChange: Bool) throws -> SplitValue.Format
    {
        if isChange, try !owns(identifier) {
            _ = try schemas.compiled(identifier)
            throw schemas.refusal(DataError(.foreignSchema))
        }
        if isChecked, let known = avroMergers[identifier] { return .avro(known) }
        let schema: CompiledSchema = try schemas.compiled(identifier)
        switch schema.type {
        case .avro:
            let merger: AvroMerger = try merger(of: schema)
            avroMergers[identifier] = merger
            // The mergers of other versions are not kept, since few of them have changes.
            let others: [CompiledSchema] =
                rules.functions.isEmpty ? [] : try schemas.versions(of: identifier)
            try checkFunctions(among: [merger] + others.compactMap { try? AvroMerger($0, rules) })
            return .avro(merger)
        case .json:
            if !unmatched.isEmpty, !rules.unwraps, noted.insert(identifier).inserted {
                let versions: [CompiledSchema] = try [schema] + schemas.versions(of: identifier)
                unmatched.note(versions.flatMap(\.schema.outerFieldNames), areDeclared: true)
            }
            return .json(schema)
        case .protobuf:
            throw DataError(.protobuf)
        }
    }

    /// Throws if an aggregate function names an unknown field, because the intended field would silently keep only its last value.
    private func checkFunctions(among versions: [AvroMerger]) throws {
        let names: [String] = versions.flatMap(\.plan.fields).flatMap { [$0.name] + $0.aliases }
        if let name = Set(rules.functions.keys).subtracting(names).min() {
            throw schemas.refusal(DataError(.unknownField).inside(field: name))
        }
        isChecked = true
    }

    private func merger(of schema: CompiledSchema) throws(DataError) -> AvroMerger {
        let identifier: SchemaIdentifier = .id(schema.registered.id ?? 0)
        if let known = avroMergers[identifier] { return known }
        let merger: AvroMerger = try AvroMerger(schema, rules)
        avroMergers[identifier] = merger
        return merger
    }
}

extension ByteBuffer {
    /// A span of a class's property cannot be passed on.
    fileprivate var array: [UInt8] { bytes.array }
}

extension DataError {
    static func lacking(_ field: String) -> DataError {
        DataError(.lackingField).inside(field: field)
    }

    /// Whether the schema only lacks a field; any other error explains better why a change cannot be merged.
    fileprivate var isLacking: Bool { flaw == .lackingField || flaw == .unknownColumn }
}
