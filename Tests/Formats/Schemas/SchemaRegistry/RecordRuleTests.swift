import Encoding
import SchemaCore
import SchemaFormats
import SchemaRegistry
import Testing

@Suite struct RecordRuleTests {
    private static func body(_ type: String, _ text: String) -> String {
        JSON.object([("schemaType", .string(type)), ("schema", .string(text))]).text
    }

    private static let proto = body(
        "PROTOBUF", "syntax = \"proto3\"; package p; message A {} message B { message C {} }")

    /// Ids 1 to 4, and id 1 of a context.
    private func topic() -> RegistryTopic {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/t-value/versions", RegistryTopic.schema("int"), "1"),
            ("POST /subjects/t-value/versions", RegistryTopic.schema("long"), "2"),
            ("POST /subjects/t-R/versions", RegistryTopic.schema("long"), "2"),
            ("DELETE /subjects/t-value/versions/1", "", "1"),
            ("POST /subjects/p.B.C/versions", Self.proto, "3"),
            ("POST /subjects/Title/versions", Self.body("JSON", #"{"title":"Title"}"#), "4"),
            ("POST /subjects/:.c:u-value/versions", Self.body("AVRO", #""bytes""#), "1"),
            ("PUT /config/alias-value", #"{"alias":"t-value"}"#, "alias"),
        ])
        return topic
    }

    /// What follows the first four bytes; then the length of the frame, or the end of the reason.
    private static let cases: [(RecordRule.Naming, [UInt8], String)] = [
        (.subject("t-value"), [2, 9], "5"), (.subject("alias-value"), [2], "5"),
        (.subject("t-value"), [1], "id 1 is no version of the subject t-value"),
        (.subject("t-value"), [4], "id 4 is no version of the subject t-value"),
        (.subject("t-value"), [9], "no schema with the id 9"), (.subject("u-value"), [1], "5"),
        (.record(prefix: "t-"), [2], "5"), (.record(prefix: "t-"), [1], "the subject t-R"),
        (.record(prefix: ""), [2], "the subject R"), (.record(prefix: ""), [4], "5"),
        (.record(prefix: ""), [3, 4, 2, 0, 9], "8"), (.record(prefix: ""), [3, 0], "subject p.A"),
        (.subject("p.B.C"), [3, 0, 9], "6"), (.subject("p.B.C"), [3, 2, 4], "position [2]"),
        (.subject("p.B.C"), [3], "message is not valid"),
    ]

    @Test(arguments: [false, true])
    func `a record passes if its subject has a version with its schema`(checksPayloads: Bool) {
        let registry = topic().registry
        for (naming, tail, expected) in Self.cases {
            let rule = RecordRule(naming, checksPayloads: checksPayloads)
            let id = SchemaIdentifier.id(Int32(tail[0]))
            do {
                let schemas = registry.schemas(id, for: rule)
                let passed = try rule.pass([0, 0, 0, 0] + tail, id, among: schemas)
                #expect("\(passed.prefix.count)" == expected, "\(naming) \(tail)")
                #expect((passed.codec != nil) == checksPayloads)
            } catch {
                #expect(expected.count > 1, "\(error)")
                #expect(error.reason.hasSuffix(expected), "\(error)")
            }
        }
    }
}
