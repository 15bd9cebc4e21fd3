import Avro
import JSONSchemas
import Protobuf
package import SchemaCore

/// A language of schemas, by its name in a registry.
package enum SchemaType: String, CaseIterable, Sendable {
    case avro = "AVRO"
    case protobuf = "PROTOBUF"
    case json = "JSON"

    /// Parses a schema of this language, which may still have the byte-order mark of its file.
    package func parse(_ text: String, references: [SchemaSource]) throws(SchemaError) -> any Schema
    {
        let hasMark = text.unicodeScalars.first == "\u{feff}"
        let text = hasMark ? String(text.unicodeScalars.dropFirst()) : text
        return switch self {
        case .avro: try AvroSchema(parsing: text, references: references)
        case .protobuf: try ProtobufSchema(parsing: text, references: references)
        case .json: try JSONSchema(parsing: text, references: references)
        }
    }
}

extension Schema {
    /// Why this schema cannot read all that a schema of any language can write; empty if it can.
    ///
    /// `isLater` says whether the writer is the later version of the two.
    package func incompatibilities(readingAny writer: any Schema, isLater: Bool = false)
        throws(SchemaError) -> [String]
    {
        if let reader = self as? AvroSchema, let writer = writer as? AvroSchema {
            return try reader.incompatibilities(reading: writer, isLater: isLater)
        }
        guard let writer = writer as? Self else { return ["the schemas are of different types"] }
        return try incompatibilities(reading: writer)
    }
}
