import Syscalls
import Telemetry
import Testing

@testable import CloudCredentials

@Suite struct CredentialProcessTests {
    @Test func `a program prints keys with their end`() throws {
        let json =
            #"{"Version":1,"AccessKeyId":"a","SecretAccessKey":"s","SessionToken":"t","Expiration":"2026-12-22T10:00:00+00:00"}"#
        let keys = try CredentialProcess(command: "echo '\(json)'", profile: "p").credentials()
        let expiry = Timestamp(iso8601: "2026-12-22T10:00:00Z")
        #expect(keys == Credentials(accessKey: "a", secretKey: "s", token: "t", expiry: expiry))
    }

    @Test(arguments: [
        ("echo hidden; exit 3", "exit code 3"), ("echo hidden", "prints no JSON"),
        (#"echo '{"Version":2,"AccessKeyId":"a","SecretAccessKey":"hidden"}'"#, "Version 1"),
    ])
    func `a failure names the profile, and shows no output`(command: String, words: String) {
        let error = #expect(throws: CloudError.self) {
            try CredentialProcess(command: command, profile: "work").credentials()
        }
        let reason = error?.reason ?? ""
        #expect(reason.contains(words))
        #expect(reason.contains("work"))
        #expect(!reason.contains("hidden"))
    }
}
