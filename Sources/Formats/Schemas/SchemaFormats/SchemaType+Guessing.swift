import Encoding
package import SchemaCore

extension SchemaType {
    /// The language of a file, by the end of its name or else by its text; nil if it can be Avro or JSON Schema.
    ///
    /// Throws if the text begins like JSON and is none.
    package static func guessed(name: String, text: String) throws(SchemaError) -> SchemaType? {
        let name = name.lowercased()
        if let known = endings.first(where: { name.hasSuffix($0.0) }) { return known.1 }
        let first = text.unicodeScalars.first { !$0.properties.isWhitespace } ?? "{"
        guard name.hasSuffix(".json") || "{[\"".unicodeScalars.contains(first) else {
            return .protobuf
        }
        return guessed(try JSON(schema: text))
    }

    private static let endings: [(String, SchemaType)] = [
        (".avsc", .avro), (".avro", .avro), (".proto", .protobuf), (".schema.json", .json),
    ]

    /// Types that only one of the two languages has.
    private static let avroTypes = [
        "record", "error", "enum", "fixed", "map", "int", "long", "float", "double", "bytes",
    ]
    private static let jsonTypes = ["object", "integer", "number"]
    private static let jsonKeywords = [
        "$schema", "$id", "$ref", "$defs", "definitions", "properties", "required", "allOf",
        "anyOf", "oneOf", "enum", "const", "pattern", "format", "minLength", "maxLength",
    ]

    private static func guessed(_ schema: JSON) -> SchemaType? {
        guard schema.members != nil else { return schema.boolean == nil ? .avro : .json }
        let type = schema["type"]?.string ?? ""
        if avroTypes.contains(type) || schema["logicalType"] != nil { return .avro }
        if jsonTypes.contains(type) || jsonKeywords.contains(where: { schema[$0] != nil }) {
            return .json
        }
        if schema["fields"] != nil { return .avro }
        return schema["items"].flatMap(guessed)
    }
}
