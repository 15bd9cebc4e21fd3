import Testing

@Suite struct ChangeTests {
    @Test func `an id is not given again after a hard delete and compaction`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("POST /subjects/b/versions", RegistryTopic.schema("long"), #"{"id":2,"version":1,"#),
            ("DELETE /subjects/b", "", "[1]"),
            ("DELETE /subjects/b?permanent=true", "", "[1]"),
        ])
        topic.compact()
        topic.expect([
            ("POST /subjects/b/versions", RegistryTopic.schema("string"), #"{"id":3,"version":1,"#)
        ])
    }

    @Test func `each spelling of a key gets a tombstone`() {
        var topic = RegistryTopic()
        topic.write(
            #"{"subject":"a","version":1,"magic":1,"keytype":"SCHEMA"}"#,
            #"{"id":4,"schema":"\"int\""}"#)
        topic.expect([
            ("DELETE /subjects/a/versions/1", "", "1"),
            ("DELETE /subjects/a?permanent=true", "", "[1]"),
        ])
        topic.compact()
        topic.expect([
            ("GET /subjects?deleted=true", "", "[]")
        ])
    }

    @Test func `a record that fits no batch is refused`() {
        var topic = RegistryTopic()
        let doc = String(repeating: "x", count: 1 << 20)
        topic.expect([("PUT /config/a", #"{"alias":"\#(doc)"}"#, "42209")])
    }
}
