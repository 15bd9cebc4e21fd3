import Configuration
import HttpClient
import Testing

@testable import CloudCredentials
@testable import HttpFixtures

/// Reading the variables asks no server.
///
/// Only the scripted one on this machine is asked for keys.
@Suite struct ContainerCredentialsTests {
    private let full = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
    private let relative = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"

    private func agent(_ environment: [String: String]) throws -> ContainerCredentials? {
        try ContainerCredentials(environment, http: HttpClient())
    }

    @Test func `there is no agent unless a variable names it`() throws {
        #expect(try agent([:]) == nil)
    }

    @Test func `a relative address comes first, and belongs to the agent of ECS`() throws {
        let found = try agent([relative: "/v2/credentials/id", full: "http://127.0.0.1:1/"])
        #expect(found?.address.url == "http://169.254.170.2/v2/credentials/id")
    }

    @Test func `the token goes only over TLS, to this machine, or to Amazon's agent`() throws {
        for host in ["127.0.0.2:1", "[::1]", "localhost", "169.254.170.23", "[fd00:ec2::23]"] {
            #expect(try agent([full: "http://\(host)/keys"]) != nil)
        }
        #expect(try agent([full: "https://agent.invalid/keys"]) != nil)
        for environment in [
            [full: "http://agent.invalid/keys"], [full: "http://127.0.0.1@agent.invalid/"],
            [full: "file:///keys"], [relative: ".agent.invalid/"], [relative: "@agent.invalid/"],
        ] {
            #expect(throws: CloudError.self) { try agent(environment) }
        }
    }

    @Test func `an error does not show the secret path`() throws {
        let server = try ScriptedServer { _ in .text(400, #"{"message":"no such task"}"#) }
        let found = try #require(try agent([full: server.url + "/secret"]))
        let error = #expect(throws: CloudError.self) { try found.credentials() }
        #expect(error?.reason.hasSuffix("it answers 400: no such task") == true)
        #expect(error?.reason.contains("secret") == false)
    }
}
