import Testing

@Suite struct PresentationTests {
    @Test func `references are written out or get their context if that is asked for`() {
        let referring = RegistryTopic.body(
            "['null','R']", #","references":[{"name":"R","subject":"r","version":1}]"#)
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/:.c:r/versions", RegistryTopic.schema("int"), #"{"id":1,"#),
            ("POST /subjects/:.c:a/versions", referring, #"{"id":2,"#),
            ("GET /contexts/.c/schemas/ids/2/schema?format=other", "", #"["null","R"]"#),
            (
                "GET /contexts/.c/schemas/ids/2/schema?format=resolved", "",
                #"["null",{"type":"record""#
            ),
            ("GET /subjects/:.c:a/versions/1?format=resolved", "", #""subject":"r""#),
            ("GET /subjects/:.c:a/versions/1?referenceFormat=qualified", "", #""subject":":.c:r""#),
        ])
    }
}
