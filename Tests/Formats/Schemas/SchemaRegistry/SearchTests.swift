import Testing

@Suite struct SearchTests {
    @Test func `a schema is found by id, GUID, version and text`() {
        var topic = RegistryTopic()
        topic.expect([
            (
                "POST /subjects/a/versions", #"{"schema":"{\"type\":\"string\"}"}"#,
                #"{"id":1,"version":1,"#
            ),
            (
                "GET /schemas/ids/1", "",
                #"{"guid":"095d71cf-1255-6b9d-5e33-0ad575b3df5d","schemaType":"AVRO","schema":"\"string\""}"#
            ),
            (
                "GET /schemas/guids/095d71cf-1255-6b9d-5e33-0ad575b3df5d/ids", "",
                #"[{"context":".","id":1}]"#
            ),
            ("GET /subjects/a/versions/latest", "", #"{"subject":"a","version":1,"id":1,"#),
            ("GET /subjects/a/versions/2", "", "40402"),
            ("GET /subjects/a/versions/0", "", "42202"),
            ("POST /subjects/a", RegistryTopic.schema("int"), "40403"),
            ("POST /subjects/b", RegistryTopic.schema("int"), "40401"),
            ("GET /contexts/.c/schemas/ids/1", "", "40403"),
        ])
    }

    @Test func `an invalid schema is an error unless reasons are asked for`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            (
                "POST /compatibility/subjects/a/versions", RegistryTopic.schema("long"),
                #"{"is_compatible":true}"#
            ),
            ("POST /compatibility/subjects/a/versions/1", RegistryTopic.schema("what"), "42201"),
            (
                "POST /compatibility/subjects/a/versions/1?verbose=True",
                RegistryTopic.schema("what"), #"false,"messages":["Invalid"#
            ),
        ])
    }
}
