import SchemaRegistry
import Testing

@Suite struct ParsedSchemasTests {
    @Test func `many foreign schemas are parsed in steps before a new version is decided`() {
        var topic = RegistryTopic()
        for id in 1...600 {
            topic.write(
                #"{"keytype":"SCHEMA","subject":"s\#(id)","version":1,"magic":1}"#,
                #"{"id":\#(id),"schema":"{\"size\": \#(id), \"type\": \"fixed\", \"name\": \"F\"}"}"#
            )
        }
        let last = #"{"schema":"{\"type\":\"fixed\",\"name\":\"F\",\"size\":600}"}"#
        topic.expect([("POST /subjects/new/versions", last, "50002")])
        let steps = [topic.registry.prepare(), topic.registry.prepare()]
        #expect(steps == [false, true])
        topic.expect([("POST /subjects/new/versions", last, #"{"id":600,"#)])
    }
}
