import SchemaCore
import SchemaFormats
import Testing

@Suite struct SchemaTypeTests {
    @Test func `a byte-order mark is no part of a schema`() throws {
        for (type, text) in [(SchemaType.avro, "[]"), (.json, "{}"), (.protobuf, "message M {}")] {
            let marked = try type.parse("\u{feff}" + text, references: [])
            #expect(try marked.canonicalText == type.parse(text, references: []).canonicalText)
        }
    }
}
