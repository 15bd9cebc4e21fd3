import Avro
package import Encoding
package import Fields
import JSONSchemas
import SchemaCore
import SchemaFormats
package import SchemaClient

/// The bytes of a key, and the value of the header that names its schema.
package struct SerializedKey: Equatable {
    package let bytes: [UInt8]
    package let header: [UInt8]?

    package init(_ bytes: [UInt8], header: [UInt8]? = nil) {
        self.bytes = bytes
        self.header = header
    }
}

/// Serializes keys in one `KeyForm`, as the topic's producers would.
package struct KeyWriter {
    private let form: KeyForm
    private let schema: CompiledSchema?
    private let message: [Int]
    private let escapesText: Bool
    private let converter: KeyConverter?

    init(_ form: KeyForm, _ schema: CompiledSchema?, message: [Int], escapesText: Bool) {
        self.form = form
        self.schema = schema
        self.message = message
        self.escapesText = escapesText
        converter =
            schema.map {
                KeyConverter($0.schema, message: message.isEmpty ? [0] : message, like: form.sample)
            }
            ?? form.connect.map { KeyConverter($0.schema, like: $0.sample) }
    }

    /// Creates a writer of keys that do not name their schema.
    package init(plain schema: CompiledSchema) {
        self.init(.bytes, schema, message: schema.type == .protobuf ? [0] : [], escapesText: false)
    }

    /// Whether it writes JSON other than Connect's.
    package var writesJSON: Bool {
        schema.map { $0.type == .json } ?? (form.isJSON && form.connect == nil)
    }

    /// Compiles it for keys that are given as these columns; nil if its form does not allow that.
    package func plan(for columns: [Column]) -> KeyPlan? {
        guard form.isJSON ? converter?.converts != true : !form.frame.isEmpty else { return nil }
        return KeyPlan(form, schema?.schema as? AvroSchema, columns: columns)
    }

    /// Serializes a key; dates, times and decimals may be given as logical values instead of their stored representation.
    ///
    /// - Throws: a `DataError` if the encoding cannot represent the key.
    package func spell(_ key: JSON) throws -> SerializedKey {
        let payload: [UInt8] = try payload(
            of: (schema?.schema as? JSONSchema).map(RowForms.init)?.withoutNulls(key) ?? key)
        return form.isInHeader
            ? SerializedKey(payload, header: form.frame) : SerializedKey(form.frame + payload)
    }

    private func payload(of key: JSON) throws(DataError) -> [UInt8] {
        guard let schema, !form.isJSON else {
            guard
                let text = form.text(
                    of: try converter?.stored(key) ?? key, escapesText: escapesText)
            else { throw DataError("the topic's keys have other fields") }
            return text
        }
        var payload: [UInt8] = []
        do throws(DataError) {
            try schema.encode(key, message: message, into: &payload)
            // The first key of a table must have the escapes that its form gives to all others.
            if schema.type == .json { return Array(key.text.utf8) }
        } catch {
            guard let stored = try converter?.stored(key) else { throw error }
            payload = []
            try schema.encode(stored, message: message, into: &payload)
        }
        return payload
    }
}
