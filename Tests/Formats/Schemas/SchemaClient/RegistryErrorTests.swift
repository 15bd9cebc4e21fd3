import Testing

@testable import SchemaClient

struct RegistryErrorTests {
    @Test(arguments: [
        (#"{"error_code":40401,"message":"gone"}"#, 40401, "gone"),
        (#"{"error_code":40901,"message":"cut \ud83d\ud"#, 40901, "cut "),
        ("<html>Not Found</html>", 404, ""), ("", 404, ""),
    ])
    func `a refusal has the code and what is known of the message`(
        body: String, code: Int, message: String
    ) {
        let error = RegistryError(status: 404, body: body, from: "a")
        #expect(error == .refused(address: "a", status: 404, code: code, message: message))
    }
}
