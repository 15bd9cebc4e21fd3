import Avro
import Configuration
import SchemaClient
import SchemaCore
import SchemaFormats

/// Merges the fields of a change into a row, for the engines `partial` and `aggregate`.
///
/// A change and a row may have different versions of a schema, as when two producers each know some columns. The new row
/// gets the first version that loses no value: that of the old row, that of the change, or the newest other one.
///
/// Only versions of the table's own subject count. A mask follows a renamed field within its subject, so a row that took
/// a schema from elsewhere could show a masked value under another name.
final class FieldMerger {
    private enum Value {
        case avro(AvroRow)
        /// The schema is nil for JSON without one.
        case json(JSONRow, CompiledSchema?)

        var schema: CompiledSchema? {
            switch self {
            case .avro(let row): row.layout.compiled
            case .json(_, let schema): schema
            }
        }

        var avro: AvroRow? { if case .avro(let row) = self { row } else { nil } }
        var json: JSONRow? { if case .json(let row, _) = self { row } else { nil } }
        var isAvro: Bool { if case .avro = self { true } else { false } }
    }

    private let rules: FieldRules
    private let schemas: ValueSchemas
    private var layouts: [SchemaIdentifier: AvroLayout] = [:]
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
        unmatched = UnmatchedFunctions(rules.functions.keys)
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
        switch try value(of: row, isChange: false) {
        case .avro(let row):
            return row.fieldsWithValues.allSatisfy {
                spared.contains($0.name) || $0.aliases.contains(where: spared.contains)
            }
        case .json(let json, _):
            return try spared.isSuperset(of: self.row(in: json).namesWithValues)
        case nil: return true
        }
    }

    /// Returns the value of the new row; nil if a change without a value finds no row.
    ///
    /// The change sets the fields that the header `strom.columns` names, or else those that are not null.
    func merge(_ change: MergedRow, setting header: [UInt8]?, into row: MergedRow) throws
        -> [UInt8]?
    {
        let names: Set<String>? = names(in: header)
        let new: Value? = try value(of: change, isChange: true)
        let old: Value? = try value(of: row, isChange: false)
        // An earlier version of Strom may have given the row a foreign schema.
        let isOwn: Bool = try old?.schema.map { try owns(.id($0.registered.id ?? 0)) } ?? true
        guard let first = (isOwn ? old : nil) ?? new ?? old else { return nil }
        var failure: DataError
        do throws(DataError) {
            return try merge(new, setting: names, into: old, as: first)
        } catch {
            failure = error
        }
        guard let id = (first.schema ?? new?.schema)?.registered.id else { throw failure }
        let versions: [CompiledSchema] = try schemas.versions(of: .id(id))
        for schema in versions.filter({ $0.registered.id == new?.schema?.registered.id }) + versions
        where schema.registered.id != first.schema?.registered.id && schema.type != .protobuf {
            do throws(DataError) {
                let target: Value =
                    try schema.type == .avro
                    ? .avro(AvroRow(layout: layout(of: schema))) : .json(JSONRow(), schema)
                return try merge(new, setting: names, into: old, as: target)
            } catch {
                if failure.isLacking { failure = error }
            }
        }
        throw schemas.refusal(failure)
    }

    /// Throws if a change in JSON without a schema cannot be merged; that costs half as much as merging it into nothing.
    func check(json bytes: [UInt8]) throws(DataError) {
        try JSONRow(bytes).checkOperands(of: rules.functions)
    }

    private func row(in json: JSONRow) throws(DataError) -> JSONRow {
        rules.unwraps ? try json.after(placeholder: rules.placeholder) : json
    }

    /// Merges two values into one with the schema of `target`.
    private func merge(
        _ new: Value?, setting names: Set<String>?, into old: Value?, as target: Value
    )
        throws(DataError) -> [UInt8]
    {
        guard new?.isAvro != !target.isAvro, old?.isAvro != !target.isAvro else {
            throw DataError(.mixedFormats)
        }
        if case .avro(let row) = target {
            return try row.layout.merge(new?.avro, setting: names, into: old?.avro)
        }
        var merged: JSONRow = try old?.json.map(row) ?? JSONRow()
        try merged.merge(new?.json.map(row), setting: names, rules.functions)
        if !unmatched.isEmpty { unmatched.note(merged.names) }
        func whole(_ row: JSONRow) -> JSONRow {
            rules.unwraps ? (new ?? old)?.json?.event(after: row) ?? row : row
        }
        guard let schema = target.schema else {
            guard new?.schema == nil, old?.schema == nil else {
                throw DataError(.noSchema)
            }
            return whole(merged).bytes
        }
        for case let other? in [new?.schema, old?.schema]
        where other.registered.id != schema.registered.id {
            let lacking = Set(other.schema.outerFieldNames).subtracting(
                schema.schema.outerFieldNames)
            if let name = lacking.intersection(whole(merged).namesWithValues).min() {
                throw .lacking(name)
            }
        }
        // A schema may let a member be absent, but not null.
        do throws(DataError) { return try value(of: whole(merged), in: schema) } catch {
            return try value(of: whole(merged.withoutNulls).withoutNulls, in: schema)
        }
    }

    /// Throws unless the row fits the schema.
    private func value(of row: JSONRow, in schema: CompiledSchema) throws(DataError) -> [UInt8] {
        let bytes: [UInt8] = row.bytes
        var writer: JSONWriter = JSONWriter()
        try unsafe schema.decode(bytes.span.bytes, message: [], into: &writer)
        return SchemaFrame(.id(schema.registered.id ?? 0)).bytes + bytes
    }

    private func owns(_ identifier: SchemaIdentifier) throws -> Bool {
        if !owned.contains(identifier), try schemas.owns(identifier) { owned.insert(identifier) }
        return owned.contains(identifier)
    }

    private func value(of row: MergedRow, isChange: Bool) throws -> Value? {
        guard let bytes = row.value else { return nil }
        guard let identifier = try SchemaFrame.identifier(of: bytes, header: row.schemaHeader)
        else {
            return .json(try JSONRow(bytes), nil)
        }
        if isChange, try !owns(identifier) {
            _ = try schemas.compiled(identifier)
            throw schemas.refusal(DataError(.foreignSchema))
        }
        let payload: ArraySlice<UInt8> = bytes.dropFirst(row.schemaHeader == nil ? 5 : 0)
        if let known = layouts[identifier], isChecked { return .avro(try AvroRow(payload, known)) }
        let schema: CompiledSchema = try schemas.compiled(identifier)
        switch schema.type {
        case .avro:
            let layout: AvroLayout = try layout(of: schema)
            layouts[identifier] = layout
            try checkFunctions(
                among: [layout]
                    + schemas.versions(of: identifier).compactMap { try? self.layout(of: $0) })
            return .avro(try AvroRow(payload, layout))
        case .json:
            if !unmatched.isEmpty, !rules.unwraps, noted.insert(identifier).inserted {
                let versions: [CompiledSchema] = try [schema] + schemas.versions(of: identifier)
                unmatched.note(versions.flatMap(\.schema.outerFieldNames), areDeclared: true)
            }
            return .json(try JSONRow(Array(payload)), schema)
        case .protobuf:
            throw DataError(.protobuf)
        }
    }

    /// Throws if an aggregate function names an unknown field, because the intended field would silently keep only its last value.
    private func checkFunctions(among versions: [AvroLayout]) throws {
        let names: [String] = versions.flatMap(\.fields).flatMap { [$0.name] + $0.aliases }
        if let name = Set(rules.functions.keys).subtracting(names).min() {
            throw schemas.refusal(DataError(.unknownField).inside(field: name))
        }
        isChecked = true
    }

    private func layout(of schema: CompiledSchema) throws(DataError) -> AvroLayout {
        let identifier: SchemaIdentifier = .id(schema.registered.id ?? 0)
        if let known = layouts[identifier] { return known }
        let layout: AvroLayout = try AvroLayout(schema, rules)
        layouts[identifier] = layout
        return layout
    }
}

extension DataError {
    static func lacking(_ field: String) -> DataError {
        DataError(.lackingField).inside(field: field)
    }

    /// Whether the schema only lacks a field; any other error explains better why a change cannot be merged.
    fileprivate var isLacking: Bool { flaw == .lackingField || flaw == .unknownColumn }
}
