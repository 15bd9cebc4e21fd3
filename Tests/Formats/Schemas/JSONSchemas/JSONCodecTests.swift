import Encoding
import JSONSchemas
import SchemaCore
import Testing

@Suite struct JSONCodecTests {
    private func decode(_ payload: String, with schema: String = "true") throws -> String {
        let codec = try JSONSchema(schema).codec(message: [])
        let bytes = Array(payload.utf8)
        var writer = JSONWriter()
        do {
            try unsafe codec.decode(bytes.span.bytes, into: &writer)
            return writer.text
        } catch {
            return "\(error)"
        }
    }

    @Test func `a payload is printed on one line, with its digits, and safe for terminals`() throws
    {
        let text = try decode("[\n 1.10, 18446744073709551616, \"\u{9b}\u{202e}\"]")
        #expect(text == #"[1.10,18446744073709551616,"\u009b\u202e"]"#)
    }

    @Test func `a payload is checked`() throws {
        #expect(try decode("1", with: "{'type':'null'}") == "expected null, found 1")
        #expect(try decode("[1,\n]").hasSuffix("at line 2, column 1"))
    }

    @Test func `a value is appended compactly`() throws {
        var payload: [UInt8] = [0]
        let codec = try JSONSchema("{}").codec(message: [])
        try codec.encode(.array([.decimal("1.10"), .string("\u{9b}")]), into: &payload)
        #expect(payload == Array("\0[1.10,\"\u{9b}\"]".utf8))
    }

    @Test func `a value nests at most 128 levels`() throws {
        let deep = String(repeating: "[", count: 128) + String(repeating: "]", count: 128)
        let schema = try JSONSchema("{'anyOf':[{'type':'null'},{'items':{'$ref':'#'}}]}")
        #expect(try schema.mismatch(of: deep) == "")
        #expect(try schema.mismatch(of: "[\(deep)]") == "the value nests deeper than 128 levels")
    }
}
