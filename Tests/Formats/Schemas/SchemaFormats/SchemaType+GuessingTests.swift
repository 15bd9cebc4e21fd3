import SchemaFormats
import Testing

struct SchemaTypeGuessingTests {
    private static let files: [(String, String, SchemaType?)] = [
        ("A.AVSC", "", .avro), ("a.proto", "{", .protobuf), ("a.schema.json", "{}", .json),
        ("a", "// a\nmessage A {}", .protobuf), ("a.json", #"["null", "int"]"#, .avro),
        ("a.json", #"{"type": "record", "properties": 1}"#, .avro),
        ("a", #"{"type": "object"}"#, .json), ("a", #"{"$ref": "b"}"#, .json),
        ("a", #"{"type": "array", "items": "int"}"#, .avro),
        ("a", #"{"type": "array", "items": {"type": "number"}}"#, .json),
        ("a", #"{"type": "string", "logicalType": "uuid"}"#, .avro),
        ("a.json", #"{"type": "string"}"#, nil),
    ]

    @Test(arguments: files)
    func `the name of a file decides, and then its text`(
        name: String, text: String, type: SchemaType?
    ) throws {
        #expect(try SchemaType.guessed(name: name, text: text) == type)
    }
}
