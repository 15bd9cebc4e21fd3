import Configuration
import Security
import Testing

struct TokenSourceTests {
    private static let url = "sasl.oauthbearer.token.endpoint.url"

    private func source(
        _ properties: [String: String], _ options: [String: String] = [:]
    ) throws -> TokenSource? {
        try TokenSource(MechanismSettings(properties: { properties[$0] }), options: options)
    }

    @Test func `credentials are in the settings, or in the login module`() throws {
        let url = "https://id.example/token"
        let old = try source(
            [Self.url: url],
            ["clientId": "a", "clientSecret": "b", "scope": "c", "extension_x": "y"])
        let new = try source([
            Self.url: url, "sasl.oauthbearer.client.credentials.client.id": "a",
            "sasl.oauthbearer.client.credentials.client.secret": "b", "sasl.oauthbearer.scope": "c",
        ])
        #expect(old?.origin == new?.origin)
        #expect(new != nil)
        #expect((old?.extensions, new?.extensions) == (["x": "y"], [:]))
        #expect(throws: SettingError.self) { try source([Self.url: url], ["clientId": "a"]) }
    }

    @Test func `without an address and claims there is no source`() throws {
        #expect(try source([:], ["username": "a"]) == nil)
        #expect(try source([Self.url: "file:///token"])?.origin == .file("/token"))
    }

    @Test func `brokers log in to each other with a token`() throws {
        var given = [
            "listeners": "SASL_PLAINTEXT://localhost:9092",
            "sasl.enabled.mechanisms": "OAUTHBEARER",
            "sasl.oauthbearer.jwks.endpoint.url": "file:///keys",
            "sasl.oauthbearer.expected.issuer": "i", "node.id": "1",
            "controller.quorum.voters": "1@localhost:9092,2@localhost:9093",
        ]
        #expect(throws: SettingError.self) { try BrokerConfiguration(BrokerLayers(given: given)) }
        given[Self.url] = "file:///token"
        let login = try BrokerConfiguration(BrokerLayers(given: given)).logins["SASL_PLAINTEXT"]
        #expect(login?.own == SaslCredentials(token: ""))
        #expect(login?.tokens?.origin == .file("/token"))
    }

    @Test(arguments: [
        (3600.0, 0.0, 2880.0), (3600, 1, 3060), (600, 0, 300), (100, 0, 80), (360, 0, 60),
        (0, 0, 0),
    ])
    func `a token is replaced before it ends`(lifetime: Double, random: Double, pause: Double) {
        let found = TokenSource.Refresh().pauseSeconds(lifetime: lifetime, random: random)
        #expect(abs(found - pause) < 0.001)
    }
}
