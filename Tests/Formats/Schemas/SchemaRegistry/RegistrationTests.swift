import Testing

@Suite struct RegistrationTests {
    @Test func `a schema keeps its id, and a new version must be compatible`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("long"), #"{"id":2,"version":2,"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("POST /subjects/b/versions", RegistryTopic.schema("long"), #"{"id":2,"version":1,"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("string"), "409"),
            ("POST /subjects/a/versions", RegistryTopic.schema("what"), "42201"),
            ("PUT /config/a", #"{"compatibility":"none"}"#, #"{"compatibility":"NONE"}"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("string"), #"{"id":3,"version":3,"#),
            (
                "POST /subjects/:.c:a/versions", RegistryTopic.schema("string"),
                #"{"id":1,"version":1,"#
            ),
            ("GET /contexts", "", #"[".",".c"]"#),
            ("POST /subjects/__GLOBAL/versions", RegistryTopic.schema("int"), "42208"),
            ("POST /subjects/a/versions", "{", "400"),
        ])
    }

    @Test func `an import brings its id and version`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int", #","id":7"#), "42205"),
            ("PUT /mode", #"{"mode":"IMPORT"}"#, "IMPORT"),
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), "42205"),
            (
                "POST /subjects/a/versions", RegistryTopic.schema("int", #","id":7,"version":3"#),
                #"{"id":7,"version":3,"#
            ),
            ("POST /subjects/b/versions", RegistryTopic.schema("long", #","id":7"#), "42205"),
            (
                "POST /subjects/a/versions", RegistryTopic.schema("long", #","id":8,"version":3"#),
                "42207"
            ),
            ("PUT /mode", #"{"mode":"READONLY"}"#, "READONLY"),
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":7,"version":3,"#),
            ("POST /subjects/a/versions", RegistryTopic.schema("long"), "42205"),
            ("DELETE /mode", "", "READONLY"),
            ("POST /subjects/a/versions", RegistryTopic.schema("long"), #"{"id":8,"version":4,"#),
            ("PUT /mode", #"{"mode":"IMPORT"}"#, "42205"),
        ])
    }

    @Test func `metadata is inherited, and makes another schema`() {
        var topic = RegistryTopic()
        topic.expect([
            (
                "POST /subjects/a/versions",
                RegistryTopic.schema("int", #","metadata":{"properties":{"b":"2","a":1}}"#),
                #""metadata":{"properties":{"a":"1","b":"2"}}"#
            ),
            (
                "POST /subjects/a/versions", RegistryTopic.schema("long"),
                #""properties":{"a":"1","b":"2"}"#
            ),
            ("POST /subjects/a/versions", RegistryTopic.schema("long"), #"{"id":2,"version":2,"#),
            ("POST /subjects/b/versions", RegistryTopic.schema("long"), #"{"id":3,"version":1,"#),
            ("GET /subjects/a/metadata?key=a&value=1", "", #""version":2"#),
            (
                "POST /subjects/c/versions",
                RegistryTopic.schema("int", #","ruleSet":{"domainRules":[{"name":"r"}]}"#), "42210"
            ),
        ])
    }
}
