import Testing

@Suite struct DeletionTests {
    @Test func `a hard delete needs a soft one, and takes the settings along`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            ("PUT /config/a", #"{"normalize":true}"#, "true"),
            ("DELETE /subjects/a?permanent=true", "", "40405"),
            ("DELETE /subjects/a/versions/1?permanent=true", "", "40407"),
            ("DELETE /subjects/a", "", "[1]"),
            ("DELETE /subjects/a", "", "40404"),
            ("DELETE /subjects/a/versions/1", "", "40406"),
            ("GET /subjects", "", "[]"),
            ("GET /schemas/ids/1", "", #""schema""#),
            ("DELETE /subjects/a?permanent=true", "", "[1]"),
            ("GET /schemas/ids/1", "", "40403"),
            ("GET /config/a", "", "40408"),
        ])
    }

    @Test func `a version stays while another refers to it`() {
        var topic = RegistryTopic()
        topic.expect([
            ("POST /subjects/a/versions", RegistryTopic.schema("int"), #"{"id":1,"version":1,"#),
            (
                "POST /subjects/b/versions",
                #"{"schema":"[\"null\",\"R\"]","references":[{"name":"R","subject":"a","version":-1}]}"#,
                #""subject":"a","version":1"#
            ),
            ("GET /subjects/a/versions/1/referencedby", "", "[2]"),
            ("DELETE /subjects/a", "", "42206"),
            ("DELETE /subjects/b", "", "[1]"),
            ("DELETE /subjects/a/versions/latest", "", "1"),
            ("DELETE /subjects/a?permanent=true", "", "42206"),
        ])
    }
}
