import SchemaRegistry
import Testing

@Suite struct RegistryStateTests {
    @Test func `a text is served as it was written, and found in any spelling`() {
        var topic = RegistryTopic()
        topic.write(
            #"{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}"#,
            #"{"id":4,"schema":"{\"type\": \"int\"}"}"#)
        topic.write(
            #"{"keytype":"SCHEMA","subject":"a","version":2,"magic":1}"#,
            #"{"id":5,"schema":"broken"}"#)
        topic.expect([
            ("GET /schemas/ids/4/schema", "", #"{"type": "int"}"#),
            ("POST /subjects/a", #"{"schema":"\"int\""}"#, #""id":4"#),
            ("POST /subjects/a", #"{"schema":"broken"}"#, #""id":5"#),
            ("POST /subjects/b/versions", #"{"schema":"\"int\""}"#, #"{"id":4,"version":1,"#),
        ])
    }

    @Test func `records that cannot be read or have lost a race are skipped`() {
        var topic = RegistryTopic()
        let reasons = [
            topic.write("key", "{}"),
            topic.write(#"{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}"#, "[]"),
            topic.write(
                #"{"keytype":"SCHEMA","subject":"a","version":1,"magic":1,"seq":9}"#,
                #"{"id":1,"schema":"x"}"#),
        ]
        #expect(!reasons.contains(nil))
        topic.expect([
            ("GET /subjects", "", "[]")
        ])
    }

    @Test func `an id keeps its first schema, also when compaction reorders the records`() {
        var topic = RegistryTopic()
        let skipped = [("a", "'int'"), ("b", "'long'"), ("c", "{'type':'int'}"), ("d", "'null'")]
            .map {
                topic.write(
                    #"{"keytype":"SCHEMA","subject":"\#($0)","version":1,"magic":1}"#,
                    RegistryTopic.body($1, #","id":41"#)) != nil
            }
        #expect(skipped == [false, true, false, true])
        topic.expect([
            ("POST /subjects/d/versions", RegistryTopic.body("'null'"), #"{"id":42,"#),
            ("DELETE /subjects/a/versions/1", "", "1"),
        ])
        topic.compact()
        topic.expect([
            ("GET /schemas/ids/41/schema", "", "int"), ("GET /subjects", "", #"["c","d"]"#),
        ])
        let copies = topic.records.filter {
            String(decoding: $0.key, as: UTF8.self).contains("rival")
        }
        let values = ["'null'", "'long'"].map { Array(RegistryTopic.body($0, #","id":41"#).utf8) }
        #expect(copies.map(\.value) == values)
    }
}
