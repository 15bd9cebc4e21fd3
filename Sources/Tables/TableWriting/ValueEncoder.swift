import Avro
import Encoding
import Fields
import JSONSchemas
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
    let shape: WrittenColumn
    /// Nil if the whole value is one column of bytes, text or JSON.
    private let newest: CompiledSchema?
    /// Whether values name their schema.
    private let hasFrames: Bool
    /// Whether the schema's fields are the columns; otherwise the whole value is the column `value`.
    private let isStruct: Bool
    private let jsonDecoder: JSONValueDecoder?
    /// The schemas that were used, by their ids.
    private var versions: [Int32: Version] = [:]
    private var versionChoice: VersionChoice?

    private struct Version {
        let compiled: CompiledSchema
        let converter: KeyConverter
        /// Nil unless it is a JSON Schema.
        let json: RowForms?
        let avro: AvroRows?
    }

    /// Throws unless rows of the table can be written.
    init(of table: any WritableTable, _ readCell: @escaping CellReader) throws {
        self.table = table
        shape = WrittenColumn(parts: table.valueColumns, declared: table.versions?.root, readCell)
        hasFrames = table.modes.value != .latest
        newest = try table.newestSchema(of: .value)
        isStruct =
            switch newest?.schema {
            case let json as JSONSchema:
                if case .object = ValueForm(at: [0], in: json).kind { true } else { false }
            case let avro as AvroSchema: AvroRows.isRecord(avro.root, in: avro)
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

    /// Returns the fields to which a new row gives a value; nil if all others are null in its record.
    func givenFields(of row: [(String, JSON)]) throws -> [String]? {
        guard let newest, try version(newest).avro?.hasRequiredDefault == true else { return nil }
        return try RowPatch(row, in: shape).fields.filter { !$1.isNull }.map(\.0)
    }

    /// Returns the value of a new row; a column that the row lacks is null, or with `prefersDefaults` has its default.
    func value(of row: [(String, JSON)], prefersDefaults: Bool = false) throws -> [UInt8]? {
        guard newest != nil else { return try wholeValue(of: row) }
        let patch: RowPatch = try RowPatch(row, in: shape)
        return try value(ofFields: patch.fieldValue, prefersDefaults: prefersDefaults)
    }

    /// Returns a stored record with new values in some columns.
    func record(_ stored: StoredRecord, changing row: [(String, JSON)]) throws -> ProducedRecord {
        var record: ProducedRecord = stored.record
        let header: [UInt8]? = record.headers.last { $0.name == RecordPart.value.header }?.value
        guard let newest, isStruct else {
            if newest != nil { record.headers.removeAll { $0.name == RecordPart.value.header } }
            record.value = try value(of: row)
            return record
        }
        guard newest.type != .protobuf else { throw Self.unwritable(table.name) }
        let patch: RowPatch = try RowPatch(row, in: shape)
        // Whether a masked value fits another version would tell about that value to anybody who can register one.
        if table.hasMasks, !hasFrames, let jsonDecoder {
            let old: [UInt8] = stored.fields?.bytes ?? record.value ?? []
            try jsonDecoder.check(patch.fieldValue.bytes)
            record.headers.removeAll { $0.name == RecordPart.value.header }
            record.value = try patch.applied(
                toJSON: Array(old.dropFirst(old.first == 0 ? 5 : 0)), removesNulls: false)
            return record
        }
        guard !table.hasMasks || stored.fields == nil else {
            throw maskedRefusal("only its lake table has this row")
        }
        let bytes: [UInt8] = try stored.fields.map { try value(ofFields: $0) } ?? record.value ?? []
        let (own, frameCount) = try version(
            of: bytes, header: stored.fields == nil ? header : nil, at: record.timestamp ?? -1)
        let payload: ArraySlice<UInt8> = bytes.dropFirst(frameCount)
        let isNewest: Bool = own.compiled.registered.id == newest.registered.id
        // Avro tells only by writing the change whether a version holds it.
        if hasFrames, stored.fields == nil, !isNewest, own.json?.declares(patch.fieldValue) ?? true,
            let changed = try? changing(payload, of: own, by: patch, as: own, isNewest: false)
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
            payload, of: own, by: patch, as: version(newest), isNewest: true)
        let keepsFrame: Bool = hasFrames && isNewest && stored.fields == nil
        if !keepsFrame { record.headers.removeAll { $0.name == RecordPart.value.header } }
        record.value = (keepsFrame ? Array(bytes.prefix(frameCount)) : frame(of: newest)) + changed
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

    private func value(ofFields fields: JSON, prefersDefaults: Bool = false) throws -> [UInt8] {
        guard let newest else { preconditionFailure("fields need a schema") }
        let version: Version = try version(newest)
        let given: JSON = isStruct ? fields : fields["value"] ?? .null
        let value: JSON = try converted(given, for: version)
        var payload: [UInt8] = []
        if let avro = version.avro {
            payload = try avro.payload(
                of: value, over: nil, ignoresUnknownNulls: true, prefersDefaults: prefersDefaults)
        } else {
            let message: [Int] = newest.type == .protobuf ? [0] : []
            try newest.encode(
                version.json?.withoutNulls(value) ?? value, message: message,
                into: &payload)
            try jsonDecoder?.check(payload)
        }
        return frame(of: newest) + payload
    }

    private func frame(of schema: CompiledSchema) -> [UInt8] {
        guard hasFrames else { return [] }
        return SchemaFrame(
            .id(schema.registered.id ?? 0), message: schema.type == .protobuf ? [0] : []
        ).bytes
    }

    /// Gives the times and decimals of Kafka Connect the form in which its converters store them.
    private func converted(_ row: JSON, for version: Version) throws(DataError) -> JSON {
        guard table.columns.unwraps else { return try version.converter.stored(row) ?? row }
        return try version.converter.stored(.object([("after", row)]))?["after"] ?? row
    }

    // MARK: Changed values

    private func version(_ compiled: CompiledSchema) throws(DataError) -> Version {
        if let known = versions[compiled.registered.id ?? 0] { return known }
        let version: Version = Version(
            compiled: compiled, converter: KeyConverter(compiled.schema),
            json: (compiled.schema as? JSONSchema).map(RowForms.init),
            avro: try (compiled.schema as? AvroSchema).map { schema throws(DataError) in
                try AvroRows(schema, unwraps: table.columns.unwraps)
            })
        versions[compiled.registered.id ?? 0] = version
        return version
    }

    /// Returns the version by which readers decode a value, and the number of bytes before its payload.
    private func version(of bytes: [UInt8], header: [UInt8]?, at timestamp: Int64) throws -> (
        Version, Int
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
        _ payload: ArraySlice<UInt8>, of own: Version, by patch: RowPatch, as target: Version,
        isNewest: Bool
    ) throws(DataError) -> [UInt8] {
        if let avro = target.avro, let old = own.avro {
            return try avro.payload(
                of: converted(patch.fieldValue, for: target),
                over: avro.row(from: payload, of: old),
                ignoresUnknownNulls: isNewest)
        }
        // Only the new values are checked against the columns, since others may be malformed already.
        try jsonDecoder?.check(patch.fieldValue.bytes)
        let old: [UInt8] = Array(payload)
        let changed: [UInt8] = try patch.applied(toJSON: old, removesNulls: false)
        guard let violation = violation(of: changed, in: target) else { return changed }
        let short: [UInt8] = try patch.applied(toJSON: old, removesNulls: true)
        if self.violation(of: short, in: target) == nil { return short }
        // Nothing checks the producers of plain JSON, so a record may have violated its schema before.
        guard self.violation(of: old, in: own) != nil else {
            // The reason is left out, because it may quote a masked value.
            throw DataError("the changed value violates its JSON Schema").inside(
                field: violation.field)
        }
        return changed
    }

    private func violation(of text: [UInt8], in version: Version) -> DataError? {
        var writer: JSONWriter = JSONWriter()
        do { try version.compiled.decode(unsafe text.span.bytes, message: [], into: &writer) } catch
        { return error }
        return nil
    }
}
