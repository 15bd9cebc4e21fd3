import Avro
import Encoding
import SchemaCore

/// Writes rows as the payloads of one Avro schema, which may be that of Debezium's change events.
///
/// An event that it writes is an update whose `after` is the row. Its other fields describe a database that had no part
/// in the change, so they are null or zero.
struct AvroRows {
    private let schema: AvroSchema
    private let patcher: AvroPatcher
    /// The position of `after` among the fields of an event; nil if the whole payload is the row.
    private let after: Int?
    /// Whether a field that cannot be null has a default, which a new payload then has in the place of no value.
    let hasRequiredDefault: Bool

    private var fields: [AvroType.Field] { schema.types[schema.root].fields }
    private var rowType: Int { after.map { fields[$0].type } ?? schema.root }

    init(_ schema: AvroSchema, unwraps: Bool) throws(DataError) {
        let names: [String] = schema.types[schema.root].fields.map(\.name)
        guard !unwraps || names.contains("after") && names.contains("op") else {
            throw DataError("its schema is no change event of Debezium")
        }
        self.schema = schema
        patcher = AvroPatcher(schema)
        after = unwraps ? names.firstIndex(of: "after") : nil
        hasRequiredDefault = schema.types[schema.root].fields.contains {
            schema.null(of: $0.type) == nil && schema.absent($0, of: schema.root) != nil
        }
    }

    /// Whether a type is a record, or a union of null and one record.
    static func isRecord(_ index: Int, in schema: AvroSchema) -> Bool {
        let choices: [Int] =
            schema.types[index].kind == .union ? schema.types[index].parts : [index]
        return choices.map { schema.types[$0].kind }.filter { $0 != .null } == [.record]
    }

    /// Returns the row that a payload of some version has, encoded in this one.
    func row(from payload: ArraySlice<UInt8>, of other: AvroRows) throws(DataError) -> ArraySlice<
        UInt8
    > {
        var row: ArraySlice<UInt8> = payload
        if let after = other.after {
            row = try other.patcher.fields(of: payload, as: other.schema.root)[after]
        }
        guard other.schema.canonicalText != schema.canonicalText else { return row }
        var checker: PayloadReader = PayloadReader(unsafe row.span.bytes)
        try other.schema.skip(other.rowType, in: &checker)
        var reader: PayloadReader = PayloadReader(unsafe row.span.bytes)
        var rewritten: [UInt8] = []
        try schema.rewrite(
            &reader, from: other.rowType, of: other.schema, as: rowType, into: &rewritten)
        return rewritten[...]
    }

    /// Returns the payload of a row that has these values, and the fields of `old` otherwise.
    func payload(
        of row: JSON, over old: ArraySlice<UInt8>?, ignoresUnknownNulls: Bool,
        prefersDefaults: Bool = false
    ) throws(DataError) -> [UInt8] {
        var patcher: AvroPatcher = patcher
        patcher.ignoresUnknownNulls = ignoresUnknownNulls
        patcher.prefersDefaults = prefersDefaults
        var payload: [UInt8] = []
        guard let after else {
            try patcher.write(row, as: rowType, over: old, into: &payload)
            return payload
        }
        for (position, field) in fields.enumerated() {
            if position == after {
                try patcher.write(row, as: field.type, over: old, into: &payload)
            } else if field.name == "op" {
                try patcher.write("u", as: field.type, over: nil, into: &payload)
            } else {
                try patcher.writeNeutral(field.type, into: &payload)
            }
        }
        return payload
    }
}
