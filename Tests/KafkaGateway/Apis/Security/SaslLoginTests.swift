import Bytes
import Configuration
import GatewayNetwork
import KafkaMessages
import KafkaProtocol
import Security
import ServiceApis
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

/// Logins on a listener that requires them, frame by frame.
@Suite struct SaslLoginTests {
    private let gateway: TestGateway
    private let client: TestClient

    init() throws {
        gateway = try TestGateway(serving: .withServices, isMetered: true) {
            $0.logins["PLAINTEXT"] = SaslConfiguration([.plain], passwords: ["alice": "secret"])
            $0.connections.failedLoginDelayMs = 50
            $0.connections.maxLoginBytes = 1000
        }
        client = try gateway.client()
    }

    private func ask<Request: RequestMessage>(
        _ key: ApiKey, version: Int16, _ request: Request
    ) throws -> Request.Response? {
        try client.send(client.frame(key, version: version, request))
        guard let frame = try client.receive() else { return nil }
        var reader = ByteReader(unsafe frame.span.bytes)
        reader.skip(version >= Request.flexibleFrom && key != .apiVersions ? 5 : 4)
        return try Request.Response(from: &reader, version: version)
    }

    private func choose(_ mechanism: String, version: Int16 = 1) throws -> SaslHandshakeResponse? {
        var request = SaslHandshakeRequest()
        request.mechanism = mechanism
        return try ask(.saslHandshake, version: version, request)
    }

    private func send(
        _ token: String, version: Int16 = 2
    ) throws -> SaslAuthenticateResponse? {
        var request = SaslAuthenticateRequest()
        request.authBytes = Array(token.utf8)
        return try ask(.saslAuthenticate, version: version, request)
    }

    private func listGroups() throws -> Int16? {
        try ask(.listGroups, version: 0, ListGroupsRequest())?.errorCode
    }

    @Test(arguments: SaslAuthenticate.versions)
    func `after ApiVersions, a mechanism and a password all is answered`(version: Int16) throws {
        #expect(try ask(.apiVersions, version: 0, ApiVersionsRequest())?.errorCode == 0)
        let choice = try #require(try choose("PLAIN"))
        #expect((choice.errorCode, choice.mechanisms) == (0, ["PLAIN"]))
        let answer = try #require(try send("\0alice\0secret", version: version))
        #expect((answer.errorCode, answer.authBytes, answer.sessionLifetimeMs) == (0, [], 0))
        #expect(try listGroups() == 0)
        #expect(try choose("PLAIN")?.errorCode == ErrorCode.illegalSaslState.rawValue)
        #expect(try send("\0alice\0wrong")?.errorCode == ErrorCode.illegalSaslState.rawValue)
        #expect(try listGroups() == 0)
    }

    @Test func `before the login any other request ends the connection`() throws {
        #expect(try listGroups() == nil)
    }

    @Test func `a token before the mechanism ends the connection`() throws {
        #expect(try send("\0alice\0secret") == nil)
    }

    @Test func `between mechanism and token any other request ends the connection`() throws {
        #expect(try choose("PLAIN")?.errorCode == 0)
        #expect(try listGroups() == nil)
    }

    @Test func `a wrong password is answered late, and ends the connection`() throws {
        #expect(try choose("PLAIN")?.errorCode == 0)
        let start = Instant.now()
        let answer = try #require(try send("\0alice\0wrong"))
        #expect(answer.errorCode == ErrorCode.saslAuthenticationFailed.rawValue)
        #expect(answer.errorMessage == SaslRefusal.wrongPassword.message)
        #expect(Instant.now().milliseconds(since: start) >= 49)
        #expect(try client.receive() == nil)
    }

    @Test func `an unknown mechanism is told the others, and ends the connection`() throws {
        let choice = try #require(try choose("GSSAPI"))
        #expect(choice.errorCode == ErrorCode.unsupportedSaslMechanism.rawValue)
        #expect(choice.mechanisms == ["PLAIN"])
        #expect(try client.receive() == nil)
    }

    @Test func `an old client sends its token without a header, and nothing shows it`() throws {
        #expect(try choose("PLAIN", version: 0)?.errorCode == 0)
        let token = Array("\0alice\0secret".utf8)
        try client.send([0, 0, 0, UInt8(token.count)] + token)
        #expect(try client.receive() == [])
        #expect(try listGroups() == 0)
        let clients = try #require(gateway.gateway.report()).busiestClients
        #expect(clients.allSatisfy { $0.client.id.isEmpty })
    }

    @Test func `an old client with a wrong password only sees the connection end`() throws {
        #expect(try choose("PLAIN", version: 0)?.errorCode == 0)
        let token = Array("\0alice\0wrong".utf8)
        try client.send([0, 0, 0, UInt8(token.count)] + token)
        #expect(try client.receive() == nil)
    }

    @Test func `large requests are taken only after the login`() throws {
        let other = try gateway.client()
        try other.send([0, 0, 4, 0])
        #expect(try other.receive() == nil)
        #expect(try choose("PLAIN")?.errorCode == 0)
        #expect(try send("\0alice\0secret")?.errorCode == 0)
        try client.send(
            client.frame(.listGroups, version: 0, ListGroupsRequest(), padding: 2000))
        #expect(try client.receive() != nil)
    }
}
