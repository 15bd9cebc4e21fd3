package import SchemaCore

/// PLACEHOLDER.
package struct ProtobufSchema: Schema {
    package init(parsing text: String, references: [SchemaSource]) throws(SchemaError) {
        throw SchemaError("PLACEHOLDER")
    }
    package var canonicalText: String { "" }
    package var normalizedText: String { "" }
    package func incompatibilities(reading writer: Self) throws(SchemaError) -> [String] { [] }
    package func codec(message: [Int]) throws(SchemaError) -> any Codec {
        throw SchemaError("PLACEHOLDER")
    }
    package func position(ofMessage name: String) -> [Int]? { nil }
}
