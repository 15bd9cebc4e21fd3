import ClusterMetadata
import Testing

struct QuotaNameTests {
    @Test(arguments: [
        ("User:alice", "user", "without User:"), ("user:alice", "user", "without user:"),
        ("app-*", "client-id", "--default-client applies to all"),
        ("<default>", "user", "set with --default-user"), ("alice ", "user", "its blanks"),
    ])
    func `a name that is meant as something else is doubted`(
        name: String, type: String, end: String
    ) {
        #expect(QuotaName.doubt(about: name, ofType: type)?.hasSuffix(end) == true)
    }

    @Test(arguments: [
        ("alice", "user"), ("CN=a, O=b", "user"), ("user:1", "client-id"), ("", "client-id"),
    ])
    func `a usual name is not`(name: String, type: String) {
        #expect(QuotaName.doubt(about: name, ofType: type) == nil)
    }
}
