/// The limits on a schema and its data.
///
/// Schemas and records come from clients, and a small input can demand much work. These bounds limit
/// the time, memory and stack that one input takes. Input beyond them is an error.
package enum SchemaLimits {
    /// Bytes of one schema's text.
    package static let size = 4 << 20
    /// Schemas that one schema refers to, directly or not.
    package static let references = 1_000
    /// Levels of declarations in a Protobuf file, and of arrays and objects in a decoded record.
    package static let depth = 100
    /// Steps of one comparison of schemas, or of one check of a value against a JSON Schema.
    package static let steps = 5_000_000
    /// Bytes of JSON that one payload may become.
    package static let decodedSize = 64 << 20

    /// Refuses a text that is too large.
    package static func checkSize(of text: String) throws(SchemaError) {
        guard text.utf8.count <= size else {
            throw SchemaError("the schema has \(text.utf8.count) bytes; the limit is \(size)")
        }
    }

    /// Refuses too many references.
    package static func checkCount(of sources: [SchemaSource]) throws(SchemaError) {
        guard sources.count <= references else {
            throw SchemaError(
                "the schema has \(sources.count) references; the limit is \(references)")
        }
    }
}
