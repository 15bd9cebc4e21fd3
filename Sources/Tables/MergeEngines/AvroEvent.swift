import Avro
import SchemaCore
import SchemaFormats

/// Where one version of Debezium's change events has its row.
struct AvroEvent {
    /// The position of `after` among the event's fields.
    let after: Int
    /// The type of the row.
    let record: Int
    /// What precedes the row in `after`, which is usually a union with null.
    let branch: [UInt8]
    private let schema: AvroSchema
    private let patcher: AvroPatcher

    init(_ schema: AvroSchema) throws(DataError) {
        let fields: [AvroType.Field] = schema.types[schema.root].fields
        guard let after = fields.firstIndex(where: { $0.name == "after" }) else {
            throw DataError(.noEvent)
        }
        let type: AvroType = schema.types[fields[after].type]
        let choices: [Int] = type.kind == .union ? type.parts : [fields[after].type]
        guard let number = choices.firstIndex(where: { schema.types[$0].kind == .record }) else {
            throw DataError(.noEvent)
        }
        self.schema = schema
        self.after = after
        patcher = AvroPatcher(schema)
        record = choices[number]
        branch = type.kind == .union ? [UInt8](zigzag: number) : []
    }

    /// Returns an event with a merged row, and with the other fields of `source` as far as this version has them.
    ///
    /// `before` is null. It would have the old row of only one source, or a copy of values that a mask of `after` hides.
    func payload(of row: [UInt8], like source: AvroRow) throws(DataError) -> [UInt8] {
        let writer: AvroSchema = source.layout.schema
        let given: [AvroType.Field] = writer.types[writer.root].fields
        var payload: [UInt8] = []
        for (place, field) in schema.types[schema.root].fields.enumerated() {
            guard place != after else {
                payload += branch + row
                continue
            }
            var value: [UInt8] = []
            if field.name != "before",
                let index = given.firstIndex(where: { $0.name == field.name })
            {
                let bytes: ArraySlice<UInt8> = source.event[index]
                var reader: PayloadReader = PayloadReader(unsafe bytes.span.bytes)
                let isKept: Bool =
                    (try? schema.rewrite(
                        &reader, from: given[index].type, of: writer, as: field.type, into: &value))
                    != nil
                if isKept {
                    payload += value
                    continue
                }
            }
            try patcher.writeNeutral(field.type, into: &payload)
        }
        return payload
    }
}
