import Configuration
import SchemaClient
import SchemaCore
import SchemaFormats

/// Merges the fields of a change into a row, for the engines `partial` and `aggregate`.
///
/// A change and a row may have different versions of a schema, as when two producers each know some columns. The new row
/// gets the first version that loses no value: that of the old row, that of the change, or the newest other one.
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

    private let functions: [String: MergeEngine.Function]
    private let schemas: ValueSchemas
    private var layouts: [SchemaIdentifier: AvroLayout] = [:]
    /// The last `strom.columns` header and its parsed names, cached because a producer repeats the same header.
    private var columns: (header: [UInt8], names: Set<String>) = ([], [])
    private(set) var unmatched: UnmatchedFunctions
    /// The JSON Schemas whose fields `unmatched` knows.
    private var noted: Set<SchemaIdentifier> = []

    init(_ functions: [String: MergeEngine.Function], _ schemas: ValueSchemas) {
        self.functions = functions
        self.schemas = schemas
        unmatched = UnmatchedFunctions(functions.keys)
    }

    /// Returns the value of the new row; nil if a change without a value finds no row.
    ///
    /// The change sets the fields that the header `strom.columns` names, or else those that are not null.
    func merge(_ change: MergedRow, setting header: [UInt8]?, into row: MergedRow) throws
        -> [UInt8]?
    {
        if let header, header != columns.header {
            columns = (header, Set(listItems(String(decoding: header, as: UTF8.self))))
        }
        let names: Set<String>? = header == nil ? nil : columns.names
        let new: Value? = try value(of: change)
        let old: Value? = try value(of: row)
        guard let first = old ?? new else { return nil }
        var failure: DataError
        do throws(DataError) {
            return try merge(new, setting: names, into: old, as: first)
        } catch {
            failure = error
        }
        guard let id = (new?.schema ?? first.schema)?.registered.id else { throw failure }
        for schema in try [new?.schema].compactMap({ $0 }) + schemas.versions(of: .id(id))
        where schema !== first.schema {
            let target: Value =
                try schema.type == .avro
                ? .avro(AvroRow(layout: layout(of: .id(schema.registered.id ?? 0))))
                : .json(JSONRow(), schema)
            do throws(DataError) {
                return try merge(new, setting: names, into: old, as: target)
            } catch {
                if failure.isLacking { failure = error }
            }
        }
        throw schemas.refusal(failure)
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
        var merged: JSONRow = old?.json ?? JSONRow()
        try merged.merge(new?.json, setting: names, functions)
        if !unmatched.isEmpty { unmatched.note(merged.names) }
        guard let schema = target.schema else {
            guard new?.schema == nil, old?.schema == nil else {
                throw DataError(.noSchema)
            }
            return merged.bytes
        }
        for case let other? in [new?.schema, old?.schema] where other !== schema {
            let lacking = Set(other.schema.outerFieldNames).subtracting(
                schema.schema.outerFieldNames)
            if let name = lacking.sorted().first(where: merged.hasValue) { throw .lacking(name) }
        }
        // A schema may let a member be absent, but not null.
        do throws(DataError) { return try value(of: merged, in: schema) } catch {
            return try value(of: merged.withoutNulls, in: schema)
        }
    }

    /// Throws unless the row fits the schema.
    private func value(of row: JSONRow, in schema: CompiledSchema) throws(DataError) -> [UInt8] {
        let bytes: [UInt8] = row.bytes
        var writer: JSONWriter = JSONWriter()
        try unsafe schema.decode(bytes.span.bytes, message: [], into: &writer)
        return SchemaFrame(.id(schema.registered.id ?? 0)).bytes + bytes
    }

    private func value(of row: MergedRow) throws -> Value? {
        guard let bytes = row.value else { return nil }
        guard let identifier = try SchemaFrame.identifier(of: bytes, header: row.schemaHeader)
        else {
            return .json(try JSONRow(bytes), nil)
        }
        let payload: ArraySlice<UInt8> = bytes.dropFirst(row.schemaHeader == nil ? 5 : 0)
        if let known = layouts[identifier] { return .avro(try AvroRow(payload, known)) }
        let schema: CompiledSchema = try schemas.compiled(identifier)
        switch schema.type {
        case .avro:
            try checkFunctions(among: fieldNames(of: identifier, schema))
            return .avro(try AvroRow(payload, layout(of: identifier)))
        case .json:
            if !unmatched.isEmpty, noted.insert(identifier).inserted {
                unmatched.note(try fieldNames(of: identifier, schema), areDeclared: true)
            }
            return .json(try JSONRow(Array(payload)), schema)
        case .protobuf:
            throw DataError(.protobuf)
        }
    }

    /// The fields of all versions of a schema.
    private func fieldNames(of identifier: SchemaIdentifier, _ schema: CompiledSchema) throws
        -> [String]
    {
        try ([schema] + schemas.versions(of: identifier)).flatMap(\.schema.outerFieldNames)
    }

    /// Throws if an aggregate function names an unknown field, because the intended field would silently keep only its last value.
    private func checkFunctions(among names: [String]) throws {
        guard let name = Set(functions.keys).subtracting(names).min() else { return }
        throw schemas.refusal(DataError(.unknownField).inside(field: name))
    }

    private func layout(of identifier: SchemaIdentifier) throws -> AvroLayout {
        let layout: AvroLayout =
            try layouts[identifier] ?? AvroLayout(schemas.compiled(identifier), functions)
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
