import HttpClient
import Testing

@Suite struct HttpClientTests {
    @Test(arguments: ["a\r\nHost: other", "a\n", "a\0b"])
    func `a header with a control character is not sent`(value: String) throws {
        // Without a URL nothing could be asked in any case.
        let request = HttpRequest(method: "GET", url: "", headers: [(name: "token", value: value)])
        let client = try HttpClient()
        #expect(throws: HttpFailure.badHeader("token")) { try client.perform(request) }
    }
}
