import Encoding
import Testing

@Suite struct CandidateTests {
    private static let inner = AvroExample.record("S")
    private static let reference = #","references":[{"name":"S","subject":"s","version":1}]"#

    @Test func `a flaw stops only a new schema, unless it is imported or the subject allows it`() {
        let flawed = AvroExample.record("R", "f:'int','default':null")
        let new = RegistryTopic.body(flawed)
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", new, "42201"),
            ("POST /compatibility/subjects/a/versions?verbose=true", new, "line 1, column 74"),
            ("PUT /mode/a", #"{"mode":"IMPORT"}"#, "IMPORT"),
            ("POST /subjects/a/versions", RegistryTopic.body(flawed, #","id":7"#), #"{"id":7,"#),
            ("PUT /mode/a", #"{"mode":"READWRITE"}"#, "READWRITE"),
            ("POST /subjects/a/versions", RegistryTopic.body(" " + flawed), #"{"id":7,"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("string"), "409"),
            ("POST /subjects/a/versions", RegistryTopic.schema("long"), #"{"id":8,"#),
            ("POST /subjects/b/versions", new, "42201"),
            ("POST /compatibility/subjects/b/versions?verbose=true", new, "validateNewSchemas"),
            ("PUT /config/b", #"{"validateNewSchemas":false}"#, "false"),
            ("POST /subjects/b/versions", new, #"{"id":7,"#),
        ])
    }

    @Test func `an Avro schema is found with its references written out`() {
        let inlined = AvroExample.record("R", "f:" + Self.inner)
        let referring = RegistryTopic.body(AvroExample.record("R", "f:'S'"), Self.reference)
        let tagged = RegistryTopic.body(inlined, #","metadata":{"properties":{"a":"b"}}"#)
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/s/versions", RegistryTopic.body(Self.inner), #"{"id":1,"#),
            ("POST /subjects/a/versions", referring, #"{"id":2,"#),
            ("POST /subjects/a", RegistryTopic.body(inlined), #""version":1,"id":2,"#),
            ("POST /subjects/a/versions", RegistryTopic.body(inlined), #"{"id":2,"#),
            ("POST /subjects/a", tagged, "40403"),
            ("POST /subjects/b/versions", RegistryTopic.body(inlined), #"{"id":3,"#),
            ("POST /subjects/b", referring, "40403"),
        ])
    }

    @Test func `the order of Avro's properties makes no new version, also after a hard delete`() {
        func body(_ members: String) -> String { RegistryTopic.body("{'type':'int',\(members)}") }
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", body("'a':1,'b':2"), #"{"id":1,"#),
            ("POST /subjects/a/versions", body("'b':2,'a':1"), #"{"id":1,"#),
            ("DELETE /subjects/a", "", "[1]"), ("DELETE /subjects/a?permanent=true", "", "[1]"),
            ("POST /subjects/a/versions", body("'a':1,'b':3"), #"{"id":2,"version":1,"#),
            ("POST /subjects/a", body("'b':2,'a':1"), "40403"),
        ])
    }

    private static let map = "map<string, string> tags = 1;"
    private static let line = "message Line {}"
    private static let group = "optional group G = 3 {}"

    private static func proto(_ members: String, _ extra: String = "") -> String {
        RegistryTopic.body("message M { \(members) }", #","schemaType":"PROTOBUF""# + extra)
    }

    private static func json(_ text: String, _ extra: String = "") -> String {
        RegistryTopic.body(text, #","schemaType":"JSON""# + extra)
    }

    private static let reprints: [(String, String)] =
        [(proto(line + map), proto(map + line)), (proto(line + group), proto(group + line))]
        + [(proto(map + group), proto(group + map))]
        + [("1e3", "1E+3"), ("1e-2", "0.01"), ("0.00000010", "1.0E-7"), ("-0.0", "0.0")].map {
            (json("{'maximum':\($0)}"), json("{'maximum':\($1)}"))
        }

    @Test(arguments: reprints + reprints.map { ($1, $0) })
    func `texts that Confluent prints alike have one id`(first: String, second: String) {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", first, #"{"id":1,"#),
            ("POST /subjects/a", second, #""version":1,"id":1,"#),
            ("POST /subjects/b/versions", second, #"{"id":1,"#),
        ])
    }

    @Test func `another order of fields or of counted messages is another schema`() {
        let entry = """
            repeated TagsEntry tags = 1;
            message TagsEntry { option map_entry = true; optional string key = 1; optional string value = 2; }
            """
        let field = "optional int32 a = 2;"
        let tagged = #","metadata":{"properties":{"a":"b"}}"#
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", Self.proto(Self.line + Self.map), #"{"id":1,"#),
            ("POST /subjects/a/versions", Self.proto(Self.line + entry), #"{"id":1,"#),
            (
                "POST /subjects/a", Self.proto(Self.line + entry.replacing("Tags", with: "tags")),
                #""id":1,"#
            ),
            ("POST /subjects/a/versions", Self.proto(entry + Self.line), #"{"id":2,"#),
            ("POST /subjects/b/versions", Self.proto(Self.map + field, tagged), #"{"id":3,"#),
            ("POST /subjects/b/versions", Self.proto(field + Self.map, tagged), #"{"id":4,"#),
        ])
    }

    @Test
    func `normalizing ignores the order of references, also of those that are stored unsorted`() {
        func body(_ names: String) -> String {
            let list = names.map { #"{"name":"\#($0)","subject":"\#($0)","version":1}"# }
            return Self.json("{}", #","references":[\#(list.joined(separator: ","))]"#)
        }
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/x/versions", Self.json("true"), #"{"id":1,"#),
            ("POST /subjects/y/versions", Self.json("true"), #"{"id":1,"#),
            ("POST /subjects/a/versions", body("yx"), #"{"id":2,"#),
            ("POST /subjects/a", body("xy"), "40403"),
            ("POST /subjects/a?normalize=true", body("xy"), #""id":2,"#),
            ("POST /subjects/b/versions?normalize=true", body("yx"), #"{"id":2,"#),
        ])
    }

    @Test func `validateFields keeps reserved names free, and validateRules gets a warning`() {
        func reserving(_ names: String) -> String {
            Self.proto("", #","metadata":{"properties":{"confluent:reserved":"\#(names)"}}"#)
        }
        var topic = RegistryTopic()
        topic.expect([
            (
                "PUT /config", #"{"validateFields":true,"validateRules":true}"#,
                "stores validateRules without"
            ),
            ("POST /subjects/a/versions", reserving("old, tags"), #"{"id":1,"#),
            ("POST /subjects/a/versions", reserving("old"), "409"),
            ("POST /subjects/a/versions", Self.proto(Self.map), "409"),
            ("POST /subjects/b/versions", Self.json("{'properties':{'$$a':{}}}"), "42201"),
            ("PUT /config", #"{"validateFields":false}"#, "false"),
            ("POST /subjects/a/versions", Self.proto(Self.map), #"{"id":2,"#),
        ])
    }
}
