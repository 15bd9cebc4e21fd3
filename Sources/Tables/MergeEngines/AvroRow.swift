import Avro
import SchemaCore

/// The payload of an Avro record, split into the encoded values of its fields.
struct AvroRow {
    let layout: AvroLayout
    private(set) var values: [ArraySlice<UInt8>] = []
    /// The fields of Debezium's event around the row; empty unless the table unwraps.
    private(set) var event: [ArraySlice<UInt8>] = []

    /// A row that only stands for its schema.
    init(layout: AvroLayout) { self.layout = layout }

    init(_ payload: ArraySlice<UInt8>, _ layout: AvroLayout) throws(DataError) {
        self.layout = layout
        guard let after = layout.event?.after else {
            values = try Self.split(payload, into: layout.fields, of: layout.schema)
            return
        }
        event = try Self.split(
            payload, into: layout.schema.types[layout.schema.root].fields, of: layout.schema)
        guard let branch = layout.event?.branch, event[after].starts(with: branch) else {
            throw DataError(.noEvent)
        }
        values = try Self.split(
            event[after].dropFirst(branch.count), into: layout.fields, of: layout.schema)
    }

    private static func split(
        _ payload: ArraySlice<UInt8>, into fields: [AvroType.Field], of schema: AvroSchema
    )
        throws(DataError) -> [ArraySlice<UInt8>]
    {
        var values: [ArraySlice<UInt8>] = []
        values.reserveCapacity(fields.count)
        var reader: PayloadReader = PayloadReader(unsafe payload.span.bytes)
        for field in fields {
            let start: Int = payload.startIndex + reader.position
            try schema.skip(field.type, in: &reader)
            values.append(payload[start..<payload.startIndex + reader.position])
        }
        guard reader.remaining == 0 else { throw DataError(.extraBytes) }
        return values
    }

    /// The fields that are not null.
    var fieldsWithValues: [AvroType.Field] {
        zip(layout.fields, values).filter { $1 != layout.schema.null(of: $0.type)?[...] }.map(\.0)
    }
}
