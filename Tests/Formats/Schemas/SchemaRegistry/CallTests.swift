import SchemaRegistry
import Testing

@Suite struct CallTests {
    @Test func `a principal sees and changes only the subjects of its topics`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            (
                "POST /subjects/t-value/versions", RegistryTopic.schema("long"),
                #"{"id":2,"version":1,"#
            ),
            ("PUT /config/t-key", #"{"alias":"a"}"#, "alias"),
        ])
        topic.permissions = { $0.topic == "t" }
        topic.expect([
            ("GET /subjects", "", #"["t-value"]"#),
            ("GET /schemas/ids/1", "", "40301"),
            ("GET /schemas/ids/2", "", "long"),
            ("GET /subjects/t-key/versions/1", "", "40301"),
            (
                "POST /subjects/t-value/versions",
                #"{"schema":"[\"null\",\"R\"]","references":[{"name":"R","subject":"a","version":-1}]}"#,
                "40301"
            ),
            ("PUT /config", "{}", "40301"),
            ("DELETE /subjects/a", "", "40301"),
        ])
    }

    @Test func `a list has the page that is asked for`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/c/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("POST /subjects/b/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("GET /subjects?offset=1&limit=1", "", #"["b"]"#),
            ("GET /subjects?offset=9", "", "[]"),
        ])
    }

    @Test func `a body may have a byte-order mark, or be UTF-16`() {
        let text = "\u{feff}" + #"{"alias":"ä"}"#
        let wide: [UInt8] = text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
        var registry = Registry(clusterID: "cluster")
        for body in [Array(text.utf8), wide] {
            let request = RegistryRequest(method: "PUT", segments: ["config", "a"], body: body)
            let answer = registry.decide(request) { _ in true }.answer
            #expect(String(decoding: answer.body, as: UTF8.self).contains("ä" as Character))
        }
    }
}
