package import Avro
package import Bytes
package import Encoding
import KafkaProtocol
package import SchemaCore

/// One version of an Avro record, compiled for taking its payloads apart into a ``Row`` and for putting them together.
///
/// Inserts, updates and merging all fill a row with the fields that they set, and leave the others missing. These keep
/// the bytes of the old row, or else are null or have their defaults.
///
/// The record may be the field `after` of Debezium's change events. An event of Strom's own is an update, whose other
/// fields describe a database that had no part in the change, so they are null or zero.
package final class WritePlan {
    /// A field, with the payloads that stand for no value.
    package struct Field {
        package let name: String
        package let aliases: [String]
        package let type: Int
        package let null: [UInt8]?
        /// Its default, or else null.
        package let absent: [UInt8]?
    }

    package let schema: AvroSchema
    /// The type of the row.
    package let record: Int
    package let fields: [Field]
    /// Empty unless the row lies in an event.
    package let eventFields: [Field]
    /// The position of the row among the fields of the event.
    package let after: Int?
    /// The type that holds the record, which is usually a union with null in an event.
    package let outer: Int
    /// The position of the record in that union.
    private let branch: Int?
    private var nullsFirst: Row = Row()
    private var defaultsFirst: Row = Row()
    private let encoder: AvroEncoder
    /// The plans of the records inside it, by their types.
    private var inner: [Int: WritePlan] = [:]

    /// The error for a payload that goes on behind its record.
    package static var extraBytes: DataError { DataError("it has bytes behind its last field") }
    /// The error for a field that has no value, no null and no default.
    package static var noValue: DataError { DataError("it cannot be null") }

    /// Throws if the payloads of the schema have no record as their row.
    package convenience init(_ schema: AvroSchema, unwraps: Bool) throws(DataError) {
        let root: [AvroType.Field] = schema.types[schema.root].fields
        let after: Int? = unwraps ? root.firstIndex { $0.name == "after" } : nil
        let outer: Int = after.map { root[$0].type } ?? schema.root
        guard unwraps == (after != nil), schema.types[schema.only(in: outer).type].kind == .record
        else {
            throw DataError("its schema is no \(unwraps ? "change event of Debezium" : "record")")
        }
        self.init(schema, outer: outer, after: after, AvroEncoder(schema))
    }

    private init(_ schema: AvroSchema, outer: Int, after: Int?, _ encoder: AvroEncoder) {
        func fields(of record: Int) -> [Field] {
            schema.types[record].fields.map {
                Field(
                    name: $0.name, aliases: $0.aliases, type: $0.type,
                    null: schema.null(of: $0.type), absent: schema.absent($0, of: record))
            }
        }
        (self.schema, self.outer, self.after, self.encoder) = (schema, outer, after, encoder)
        (record, branch) = schema.only(in: outer)
        self.fields = fields(of: record)
        eventFields = after == nil ? [] : fields(of: schema.root)
        nullsFirst.removeAll(cells: self.fields.count)
        defaultsFirst.removeAll(cells: self.fields.count)
        for (cell, field) in self.fields.enumerated() {
            guard let absent = field.absent, case let null = field.null ?? absent else { continue }
            nullsFirst.set(cell, to: unsafe null.span.bytes)
            defaultsFirst.set(cell, to: unsafe absent.span.bytes)
        }
    }

    /// The position of the field with this name or alias.
    package func position(of name: String) -> Int? {
        schema.types[record].positions[name] ?? fields.firstIndex { $0.aliases.contains(name) }
    }

    /// Takes a payload apart; false, with an empty row, if it has null in the place of the record.
    package func split(_ payload: RawSpan, into row: inout Row, event: inout Row) throws(DataError)
        -> Bool
    {
        guard let after else { return try split(payload, into: &row) }
        try split(payload, as: eventFields, into: &event)
        return try split(event[after], into: &row)
    }

    /// Takes apart a value of the type ``outer``.
    package func split(_ value: RawSpan, into row: inout Row) throws(DataError) -> Bool {
        var reader: PayloadReader = PayloadReader(value)
        row.removeAll()
        guard try schema.branch(of: outer, in: &reader) == record else { return false }
        try split(value.extracting(droppingFirst: reader.position), as: fields, into: &row)
        return true
    }

    private func split(_ payload: RawSpan, as fields: [Field], into row: inout Row)
        throws(DataError)
    {
        var reader: PayloadReader = PayloadReader(payload)
        row.removeAll(cells: fields.count)
        for cell in fields.indices {
            let start: Int = reader.position
            try schema.skip(fields[cell].type, in: &reader)
            row.set(cell, to: payload.extracting(start..<reader.position))
        }
        guard reader.remaining == 0 else { throw Self.extraBytes }
    }

    /// Appends a payload; with `prefersDefaults`, a field that both rows lack has its default also if it can be null.
    package func encode(
        _ new: borrowing Row, over old: borrowing Row, event: borrowing Row,
        prefersDefaults: Bool = false, into out: inout ByteBuffer
    ) throws(DataError) {
        guard let after else { return try encode(new, old, prefersDefaults, &out) }
        for cell in eventFields.indices {
            if cell == after {
                try encode(new, old, prefersDefaults, &out)
            } else if event.has(cell) {
                out.append(event[cell])
            } else if eventFields[cell].name == "op" {
                try write("u", as: eventFields[cell].type, over: nil, Policy(), &out)
            } else {
                try writeNeutral(eventFields[cell].type, &out)
            }
        }
    }

    private func encode(
        _ new: borrowing Row, _ old: borrowing Row, _ prefersDefaults: Bool, _ out: inout ByteBuffer
    ) throws(DataError) {
        if let branch { out.appendVarint(Int64(branch)) }
        for cell in 0..<nullsFirst.count {
            if new.has(cell) {
                out.append(new[cell])
            } else if old.has(cell) {
                out.append(old[cell])
            } else if !nullsFirst.has(cell) {
                throw Self.noValue.inside(field: fields[cell].name)
            } else if prefersDefaults {
                out.append(defaultsFirst[cell])
            } else {
                out.append(nullsFirst[cell])
            }
        }
    }

    /// Appends null if the type has it, and otherwise its zero: false, 0, the first symbol, or an empty text, array or map.
    private func writeNeutral(_ index: Int, _ out: inout ByteBuffer, depth: Int = 0)
        throws(DataError)
    {
        guard depth < SchemaLimits.depth else { throw .tooDeep }
        if let null = schema.null(of: index) { return out.append(contentsOf: null) }
        let type: AvroType = schema.types[index]
        let count: Int = [.record: 0, .float: 4, .double: 8, .fixed: type.size][type.kind] ?? 1
        guard out.count + count <= SchemaLimits.decodedSize else {
            throw DataError("it is too large")
        }
        for _ in 0..<count { out.append(0 as UInt8) }
        for part in type.kind == .union ? Array(type.parts.prefix(1)) : type.fields.map(\.type) {
            try writeNeutral(part, &out, depth: depth + 1)
        }
    }
}

// MARK: - Values that no ScalarStep takes

extension WritePlan {
    /// What happens where an object and its record have different fields.
    package struct Policy {
        /// Whether a member may name a field that the record lacks, provided that it is null.
        let ignoresUnknownNulls: Bool
        /// Whether a field without a value has its default also if it can be null.
        package let prefersDefaults: Bool

        package init(ignoresUnknownNulls: Bool = true, prefersDefaults: Bool = false) {
            self.ignoresUnknownNulls = ignoresUnknownNulls
            self.prefersDefaults = prefersDefaults
        }
    }

    /// Appends the payload of a schema that need not be a record; the records inside it are written as rows are.
    package static func encode(
        _ value: JSON, by schema: AvroSchema, _ policy: Policy, into out: inout ByteBuffer
    )
        throws(DataError)
    {
        try WritePlan(schema, outer: schema.root, after: nil, AvroEncoder(schema))
            .write(value, as: schema.root, over: nil, policy, &out)
    }

    /// Sets fields by their names; a record among them keeps the other fields that it has in `old`.
    package func set(
        _ members: [(String, JSON)], in new: inout Row, over old: borrowing Row, _ policy: Policy
    ) throws(DataError) {
        for (name, value) in members {
            guard let cell = position(of: name) else {
                if value.isNull, policy.ignoresUnknownNulls { continue }
                throw DataError("the schema has no such field").inside(field: name)
            }
            let kept: [UInt8]? = old.has(cell) ? old[cell].array : nil
            do throws(DataError) {
                try new.set(cell) { out throws(DataError) in
                    try write(value, as: fields[cell].type, over: kept, policy, &out)
                }
            } catch {
                throw error.inside(field: fields[cell].name)
            }
        }
    }

    private func write(
        _ value: JSON, as index: Int, over old: [UInt8]?, _ policy: Policy, _ out: inout ByteBuffer
    ) throws(DataError) {
        let (type, branch) = schema.only(in: index)
        let entries: [(key: String?, value: JSON)]
        switch (schema.types[type].kind, value) {
        case (.record, .object(let members)):
            let plan: WritePlan =
                inner[index] ?? WritePlan(schema, outer: index, after: nil, encoder)
            inner[index] = plan
            var new: Row = Row()
            var kept: Row = Row()
            new.removeAll(cells: plan.fields.count)
            if let old { _ = try plan.split(unsafe old.span.bytes, into: &kept) }
            try plan.set(members, in: &new, over: kept, policy)
            return try plan.encode(new, kept, policy.prefersDefaults, &out)
        case (.array, .array(let items)): entries = items.map { (nil, $0) }
        case (.map, .object(let members)): entries = members.map { ($0, $1) }
        default:
            let isNested: Bool = value.members != nil || value.items != nil
            let payload: [UInt8] = try encoder.payload(of: value, as: isNested ? type : index)
            return out.append(contentsOf: payload)
        }
        if let branch { out.appendVarint(Int64(branch)) }
        if !entries.isEmpty { out.appendVarint(Int64(entries.count)) }
        for (position, (key, item)) in entries.enumerated() {
            if let key = key.map({ Array($0.utf8) }) { out.appendSized(unsafe key.span.bytes) }
            do { try write(item, as: schema.types[type].parts[0], over: nil, policy, &out) } catch {
                throw error.inside(item: position)
            }
        }
        out.append(0 as UInt8)
    }
}

extension AvroSchema {
    /// For a union with one branch besides null, the type and the position of that branch; otherwise the type itself.
    package func only(in index: Int) -> (type: Int, branch: Int?) {
        let parts: [Int] = types[index].kind == .union ? types[index].parts : []
        let others: [Int] = parts.indices.filter { types[parts[$0]].kind != .null }
        return others.count == 1 ? (parts[others[0]], others[0]) : (index, nil)
    }
}
