import Avro
import JSONSchemas
import Protobuf
import SchemaCore

/// The rules by which the types of a schema become columns.
package enum MappingVersion: Int, Sendable {
    /// Only Avro's logical types and Protobuf's `Timestamp` give dates, times and decimals.
    case first = 1
    /// Those of Kafka Connect, Debezium and JSON Schema do too.
    case second
}

/// A schema of any language, as mappings and plans ask about it.
///
/// A *type* is an index of Avro's types, or of Protobuf's messages or enums.
final class MappedSchema: Sendable {
    /// Appends the value of a type at the front of the bytes as JSON, and says how many of them it takes.
    typealias Printer = (_ type: Int, RawSpan, _ limit: Int, inout JSONWriter) throws(DataError) ->
        Int

    let schema: any Schema
    let version: MappingVersion

    init(_ schema: any Schema, version: MappingVersion = .second) {
        self.schema = schema
        self.version = version
    }

    var format: Source.Format {
        schema is AvroSchema ? .avro : schema is ProtobufSchema ? .protobuf : .json
    }

    /// The type of a whole payload.
    func root(message: [Int]) throws(SchemaError) -> Int {
        try (schema as? ProtobufSchema)?.message(at: message) ?? (schema as? AvroSchema)?.root ?? 0
    }

    /// Maps a type; `depth` is 0 if its fields are top-level columns.
    ///
    /// `records` are the Avro records around it, at which a recursion ends.
    func field(
        _ type: Int, depth: Int = 0, inside records: [Int] = [], _ budget: ColumnBudget
    ) throws(SchemaError) -> SourceField {
        switch schema {
        case let avro as AvroSchema:
            var mapping = AvroMapping(avro, version, budget, inside: records)
            return try mapping.root(type, depth: depth)
        case let protobuf as ProtobufSchema:
            var mapping = ProtobufMapping(protobuf.types, version, budget)
            return try mapping.message(type, depth: depth)
        case let json as JSONSchema:
            var mapping = JSONMapping(json, version, budget)
            return try mapping.value(at: [0], depth: depth)
        default: preconditionFailure("a schema is of one of three languages")
        }
    }

    /// Gives a field that was cut off one more level of records.
    func expand(_ field: inout SourceField) throws(SchemaError) {
        if field.isCut { field.expand(to: try self.field(field.step.type, .oneLevel)) }
    }

    /// The symbols of an enum, in the order of their numbers.
    func symbols(of type: Int) -> [(Int, String)] {
        if let avro = schema as? AvroSchema { return Array(avro.types[type].symbols.enumerated()) }
        let names = (schema as? ProtobufSchema)?.types.enums[type].names ?? [:]
        return names.map { ($0.key, $0.value) }.sorted { $0.0 < $1.0 }
    }

    /// Compiles the printer; nil for JSON, which is text already.
    func printer() -> Printer? {
        if let avro = schema as? AvroSchema {
            let fragments = AvroFragments(avro)
            return { type, bytes, limit, writer throws(DataError) in
                try fragments.decode(type, atFrontOf: bytes, limit: limit, into: &writer)
            }
        }
        guard let types = (schema as? ProtobufSchema)?.types else { return nil }
        return { type, bytes, _, writer throws(DataError) in
            try types.codec(message: type).decode(bytes, into: &writer)
            return bytes.byteCount
        }
    }
}
