import Avro
import Bytes
import Configuration
import Encoding
import Fields
import JSONSchemas
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import SchemaClient
import SchemaCore
import SchemaFormats

/// Turns rows into the values of a topic's records, and changes some columns in the value of a stored record.
///
/// A new value has the newest schema of the topic's subject. A changed one keeps its version if that can hold the change.
final class ValueEncoder {
    private let table: any WritableTable
    let shape: InputColumn
    /// Nil if the whole value is one column of bytes, text or JSON.
    private let newest: CompiledSchema?
    /// Whether values name their schema.
    private let hasFrames: Bool
    /// Whether the schema's fields are the columns; otherwise the whole value is the column `value`.
    private let isStruct: Bool
    private let jsonDecoder: JSONValueDecoder?
    /// The schemas that were used, by their ids.
    private var versions: [Int32: VersionEncoder] = [:]
    private var versionChoice: VersionChoice?
    /// The version of new values, and the bytes before their payloads.
    private var current: VersionEncoder?
    private var frame: [UInt8] = []
    private let nothing: Row = Row()

    /// Throws unless rows of the table can be written.
    init(of table: any WritableTable, _ readCell: @escaping CellReader) throws {
        self.table = table
        shape = InputColumn(parts: table.valueColumns, declared: table.versions?.root, readCell)
        hasFrames = table.modes.value != .latest
        newest = try table.newestSchema(of: .value)
        isStruct =
            switch newest?.schema {
            case let json as JSONSchema:
                if case .object = ValueForm(at: [0], in: json).kind { true } else { false }
            case let avro as AvroSchema: avro.types[avro.only(in: avro.root).type].kind == .record
            default: newest != nil
            }
        jsonDecoder = newest.flatMap {
            $0.type == .json
                ? JSONValueDecoder($0.schema, id: $0.registered.id ?? 0, in: table.columns) : nil
        }
        let isWritable: Bool =
            if let newest {
                table.columns.unwraps
                    ? newest.type == .avro && hasFrames
                    : TableColumns.hasOneRoot(newest.schema)
                        && (newest.type != .json || jsonDecoder != nil)
            } else {
                !table.columns.unwraps
                    && (table.valueColumns.isEmpty || !table.modes.value.usesSchemas)
            }
        guard isWritable else { throw Self.unwritable(table.name) }
        if let rule = newest?.registered.encryptingRule {
            throw TableWriteError(
                .conflict,
                "the schema of topic \(table.name) has the rule \(rule), which encrypts data; Strom would write it unencrypted"
            )
        }
        guard newest == nil || hasFrames || !table.configuration.validation.checksValues else {
            throw TableWriteError(
                .conflict,
                "the values of topic \(table.name) have no schema ids, which confluent.value.schema.validation demands"
            )
        }
        current = try newest.map(version)
        guard let newest, hasFrames else { return }
        frame =
            SchemaFrame(
                .id(newest.registered.id ?? 0), message: newest.type == .protobuf ? [0] : []
            ).bytes
    }

    private static func unwritable(_ topic: String) -> TableWriteError {
        TableWriteError(
            .conflict, "cannot insert or update rows of topic \(topic)",
            advice:
                "Strom writes bytes, text, Avro, JSON, and Debezium's events in Avro, with the subject \(topic)-value. "
                + "Rows in Protobuf cannot be updated, and rows in Connect's JSON can only be deleted."
        )
    }

    /// Whether the value has a column of this name.
    func hasColumn(_ name: String) -> Bool { shape.position(of: name) != nil }

    /// Returns the names in the schema of the columns that a row has.
    func fieldNames(of row: [(String, JSON)]) -> [String] {
        row.compactMap { shape[$0.0]?.fieldName }
    }

    /// Whether a field that cannot be null has a default, which a new payload then has in the place of no value.
    var hasRequiredDefault: Bool {
        current?.plan.map { $0.after == nil ? $0.fields : $0.eventFields }?.contains {
            $0.null == nil && $0.absent != nil
        } == true
    }

    /// Appends the value of a new row, or returns false for null; a column that the row lacks is null, or with `prefersDefaults` has its default.
    func append(_ row: borrowing Row, prefersDefaults: Bool = false, to out: inout ByteBuffer)
        throws -> Bool
    {
        guard let current else {
            return try wholeValue(of: row.members).map { out.append(contentsOf: $0) } != nil
        }
        let policy: WritePlan.Policy = WritePlan.Policy(prefersDefaults: prefersDefaults)
        let start: Int = out.count
        out.append(contentsOf: frame)
        if let plan = current.plan {
            try current.append(row, over: nothing, policy, by: plan, to: &out)
        } else if !current.append(json: row, to: &out) {
            out.truncate(to: start)
            try append(fields: .object(shape.fields(of: row.members)), policy, to: &out)
        }
        return true
    }

    /// Returns the value of a new row.
    func value(of row: borrowing Row, prefersDefaults: Bool = false) throws -> [UInt8]? {
        var isPresent: Bool = false
        let bytes: [UInt8] = try ByteBuffer.collect {
            isPresent = try append(row, prefersDefaults: prefersDefaults, to: &$0)
        }
        return isPresent ? bytes : nil
    }

    /// Returns a stored record with new values in some columns.
    func record(_ stored: StoredRecord, changing row: borrowing Row) throws -> ProducedRecord {
        var record: ProducedRecord = stored.record
        let header: [UInt8]? = record.headers.last { $0.name == RecordPart.value.header }?.value
        guard let newest, let current, isStruct else {
            if newest != nil { record.headers.removeAll { $0.name == RecordPart.value.header } }
            record.value = try value(of: row)
            return record
        }
        guard newest.type != .protobuf else { throw Self.unwritable(table.name) }
        let fields: JSON = current.plan == nil ? .object(try shape.fields(of: row.members)) : .null
        // Whether a masked value fits another version would tell about that value to anybody who can register one.
        if table.hasMasks, !hasFrames, let jsonDecoder {
            let old: [UInt8] = stored.fields?.bytes ?? record.value ?? []
            try jsonDecoder.check(fields.bytes)
            record.headers.removeAll { $0.name == RecordPart.value.header }
            record.value = try shape.setting(
                row.members, in: Array(old.dropFirst(old.first == 0 ? 5 : 0)), removesNulls: false)
            return record
        }
        guard !table.hasMasks || stored.fields == nil else {
            throw maskedRefusal("only its lake table has this row")
        }
        let bytes: [UInt8] =
            try stored.fields.map { fields in
                try ByteBuffer.collect { try append(fields: fields, .init(), to: &$0) }
            } ?? record.value ?? []
        let (own, frameCount) = try version(
            of: bytes, header: stored.fields == nil ? header : nil, at: record.timestamp ?? -1)
        let payload: [UInt8] = Array(bytes.dropFirst(frameCount))
        let isNewest: Bool = own.compiled.registered.id == newest.registered.id
        // Avro tells only by writing the change whether a version holds it.
        if hasFrames, stored.fields == nil, !isNewest, own.forms?.declares(fields) ?? true,
            let changed = try? changing(payload, of: own, by: row, fields, as: own, isNewest: false)
        {
            record.value = bytes.prefix(frameCount) + changed
            return record
        }
        if table.hasMasks, !isNewest,
            (try? newest.schema.incompatibilities(readingAny: own.compiled.schema))?.isEmpty != true
        {
            throw maskedRefusal(
                "the newest version of its schema is not backward compatible with that of this row")
        }
        let changed: [UInt8] = try changing(
            payload, of: own, by: row, fields, as: current, isNewest: true)
        let keepsFrame: Bool = hasFrames && isNewest && stored.fields == nil
        if !keepsFrame { record.headers.removeAll { $0.name == RecordPart.value.header } }
        record.value = (keepsFrame ? Array(bytes.prefix(frameCount)) : frame) + changed
        return record
    }

    private func maskedRefusal(_ reason: String) -> TableWriteError {
        TableWriteError(
            .conflict, "topic \(table.name) has masked fields, and \(reason)",
            advice: "Insert the whole row instead of updating it.")
    }

    // MARK: New values

    /// The value of a topic without a schema, which has one column.
    private func wholeValue(of row: [(String, JSON)]) throws -> [UInt8]? {
        let name: String = table.valueColumns.isEmpty ? "__value" : "value"
        if let other = row.first(where: { $0.0 != name }) {
            throw TableWriteError(
                .badData, "topic \(table.name) has no column \(other.0.prefix(200)), only \(name)",
                advice: "`strom schema infer \(table.name)` gives columns to its JSON.")
        }
        guard let given = row.last?.1, !given.isNull else { return nil }
        let bytes: [UInt8]? =
            switch table.modes.value {
            case .string: given.string.map { Array($0.utf8) }
            case .json:
                given.string.map { Array($0.utf8) }.flatMap { JSON(reading: $0) == nil ? nil : $0 }
                    ?? given.bytes
            case .variant: given.bytes
            default: given.string.flatMap { Base64.bytes($0) }
            }
        guard let bytes else {
            throw DataError("it is no string\(name == "value" ? "" : " in Base64")").inside(
                field: name)
        }
        return bytes
    }

    private func append(fields: JSON, _ policy: WritePlan.Policy, to out: inout ByteBuffer)
        throws(DataError)
    {
        out.append(contentsOf: frame)
        let start: Int = out.count
        try current?.append(tree: isStruct ? fields : fields["value"] ?? .null, policy, to: &out)
        try jsonDecoder?.check(out.bytes.extracting(droppingFirst: start).array)
    }

    // MARK: Changed values

    private func version(_ compiled: CompiledSchema) throws(DataError) -> VersionEncoder {
        if let known = versions[compiled.registered.id ?? 0] { return known }
        let version: VersionEncoder = try VersionEncoder(
            compiled, for: shape, isStruct: isStruct, unwraps: table.columns.unwraps)
        versions[compiled.registered.id ?? 0] = version
        return version
    }

    /// Returns the version by which readers decode a value, and the number of bytes before its payload.
    private func version(of bytes: [UInt8], header: [UInt8]?, at timestamp: Int64) throws -> (
        VersionEncoder, Int
    ) {
        let supplier: SubjectSupplier = table.supplier(of: .value)
        let identifier: SchemaIdentifier?
        var count: Int = 0
        if hasFrames {
            identifier = try SchemaFrame.identifier(of: bytes, header: header)
            count = header == nil ? identifier.map { SchemaFrame($0).bytes.count } ?? 0 : 0
        } else {
            let choice: VersionChoice = try versionChoice ?? VersionChoice(among: supplier)
            versionChoice = choice
            identifier = unsafe choice.id(of: bytes.span.bytes, at: timestamp).map(
                SchemaIdentifier.id)
            count = newest?.type == .json && bytes.first == 0 ? 5 : 0
        }
        guard let identifier, case let schemas = try supplier.schemas.get(),
            try table.modes.value != .auto || schemas.owns(identifier),
            case let compiled = try schemas.schema(identifier), compiled.type == newest?.type
        else { throw DataError("its record has no schema of the topic") }
        return (try version(compiled), count)
    }

    private func changing(
        _ old: [UInt8], of own: VersionEncoder, by row: borrowing Row, _ fields: JSON,
        as target: VersionEncoder,
        isNewest: Bool
    ) throws -> [UInt8] {
        if let plan = target.plan, let writer = own.plan {
            var kept: Row = Row()
            try target.split(old, writtenBy: writer, for: plan, into: &kept)
            return try ByteBuffer.collect {
                try target.append(
                    row, over: kept, .init(ignoresUnknownNulls: isNewest), by: plan, to: &$0)
            }
        }
        // Only the new values are checked against the columns, since others may be malformed already.
        try jsonDecoder?.check(fields.bytes)
        let changed: [UInt8] = try shape.setting(row.members, in: old, removesNulls: false)
        guard let violation = violation(of: changed, in: target) else { return changed }
        let short: [UInt8] = try shape.setting(row.members, in: old, removesNulls: true)
        if self.violation(of: short, in: target) == nil { return short }
        // Nothing checks the producers of plain JSON, so a record may have violated its schema before.
        guard self.violation(of: old, in: own) != nil else {
            // The reason is left out, because it may quote a masked value.
            throw DataError("the changed value violates its JSON Schema").inside(
                field: violation.field)
        }
        return changed
    }

    private func violation(of text: [UInt8], in version: VersionEncoder) -> DataError? {
        var writer: JSONWriter = JSONWriter()
        do { try version.compiled.decode(unsafe text.span.bytes, message: [], into: &writer) } catch
        { return error }
        return nil
    }
}
