import Bytes
import Configuration
import Encoding
import KafkaMessages
import KafkaProtocol
import Security
import ServiceApis
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

/// The dialogue of OAUTHBEARER, on a listener that accepts unsecured tokens.
@Suite struct SaslDialogueTests {
    private let gateway: TestGateway
    private let client: TestClient
    private static let now = Timestamp.now().rawValue / 1000

    init() throws {
        gateway = try TestGateway(serving: .withServices) {
            var rules = TokenRules()
            rules.isSigned = false
            var login = SaslConfiguration([.oauthBearer])
            login.bearer = BearerConfiguration(rules, keys: nil)
            $0.logins["PLAINTEXT"] = login
            $0.connections.failedLoginDelayMs = 1
        }
        client = try gateway.client()
    }

    private func ask<Request: RequestMessage>(
        _ key: ApiKey, _ version: Int16, _ request: Request
    ) throws -> Request.Response? {
        try client.send(client.frame(key, version: version, request))
        guard let frame = try client.receive() else { return nil }
        var reader = ByteReader(unsafe frame.span.bytes)
        reader.skip(version >= Request.flexibleFrom ? 5 : 4)
        return try Request.Response(from: &reader, version: version)
    }

    private func begin() throws {
        var request = SaslHandshakeRequest()
        request.mechanism = "OAUTHBEARER"
        #expect(try ask(.saslHandshake, 1, request)?.errorCode == 0)
    }

    private func send(_ token: [UInt8]) throws -> SaslAuthenticateResponse? {
        var request = SaslAuthenticateRequest()
        request.authBytes = token
        return try ask(.saslAuthenticate, 2, request)
    }

    private func message(_ user: String, lifetime: Int64) -> [UInt8] {
        let claims = JSON.object([("sub", .string(user)), ("exp", .int(Self.now + lifetime))])
        return BearerMessage(token: BearerToken.unsecured(claims), extensions: ["a": "b"]).message
    }

    @Test func `a valid token is enough, and the login ends with it (KIP-368)`() throws {
        try begin()
        let answer = try #require(try send(message("alice", lifetime: 3600)))
        #expect((answer.errorCode, answer.authBytes) == (0, []))
        #expect(3_500_000...3_600_000 ~= answer.sessionLifetimeMs)
        #expect(try ask(.listGroups, 0, ListGroupsRequest())?.errorCode == 0)
    }

    @Test func `a client may not become another user with its next token`() throws {
        try begin()
        #expect(try send(message("alice", lifetime: 3600))?.errorCode == 0)
        try begin()
        let answer = try #require(try send(message("bob", lifetime: 3600)))
        #expect(answer.errorCode == ErrorCode.saslAuthenticationFailed.rawValue)
        #expect(try client.receive() == nil)
    }

    @Test func `a refusal is explained first, and comes after the client's answer`() throws {
        try begin()
        let status = #"{"status":"invalid_token"}"#
        let first = try #require(try send(message("alice", lifetime: -100)))
        #expect((first.errorCode, first.authBytes) == (0, Array(status.utf8)))
        let second = try #require(try send([1]))
        #expect(second.errorCode == ErrorCode.saslAuthenticationFailed.rawValue)
        #expect(second.errorMessage == status)
        #expect(try client.receive() == nil)
    }

    @Test func `after a refusal a valid token comes too late`() throws {
        try begin()
        #expect(try send(message("alice", lifetime: -100))?.errorCode == 0)
        let answer = try send(message("alice", lifetime: 3600))
        #expect(answer?.errorCode == ErrorCode.saslAuthenticationFailed.rawValue)
    }

    @Test func `a malformed message ends the login at once`() throws {
        try begin()
        let answer = try #require(try send(Array("n,,".utf8)))
        #expect(answer.errorCode == ErrorCode.saslAuthenticationFailed.rawValue)
        #expect(answer.errorMessage == SaslRefusal.malformedBearer.message)
    }
}
