import Testing

@testable import CloudCredentials

@Suite struct CredentialsTests {
    @Test func `no text shows a secret`() {
        let credentials = Credentials(accessKey: "open", secretKey: "hidden", token: "hidden")
        var dumped = ""
        dump(credentials, to: &dumped)
        for text in [
            "\(credentials)", String(reflecting: credentials), dumped,
            "\(CredentialSource.given(credentials))",
        ] {
            #expect(!text.contains("hidden"))
        }
    }
}
