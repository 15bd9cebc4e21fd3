import Encoding
import Configuration
import Security
import Testing

struct BearerConfigurationTests {
    private static let handler = "sasl.server.callback.handler.class"
    private static let package = "org.apache.kafka.common.security.oauthbearer"
    private static let given = [
        "listeners": "SASL_SSL://localhost:9092", "sasl.enabled.mechanisms": "OAUTHBEARER",
        "ssl.keystore.location": "/broker.pem",
        "sasl.oauthbearer.jwks.endpoint.url": "https://id.example/keys",
        "sasl.oauthbearer.expected.issuer": "https://id.example",
    ]

    private func login(_ changes: [String: String?]) throws -> SaslConfiguration? {
        var given = Self.given
        for (key, value) in changes { given[key] = value }
        return try BrokerConfiguration(BrokerLayers(given: given)).logins["SASL_SSL"]
    }

    @Test func `the settings say how tokens are checked`() throws {
        let bearer = try #require(
            try login([
                "sasl.oauthbearer.expected.audience": "a,b",
                "listener.name.sasl_ssl.sasl.oauthbearer.sub.claim.name": "client_id",
                "listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.clock.skew.seconds": "5",
                "sasl.oauthbearer.jwks.endpoint.refresh.ms": "1000",
                "sasl.login.read.timeout.ms": "700",
                "listener.name.sasl_ssl.oauthbearer.sasl.jaas.config":
                    "\(SaslMechanism.oauthBearer.loginModule) required ssl.truststore.location=\"/ca\";",
            ])?.bearer)
        #expect(
            (bearer.rules.issuer, bearer.rules.audiences) == ("https://id.example", ["a", "b"]))
        #expect((bearer.rules.userClaim, bearer.rules.skewMs) == ("client_id", 5000))
        let keys = try #require(bearer.keys)
        #expect((keys.address.host, keys.refreshMs) == ("id.example", 1000))
        #expect(keys.access.readTimeoutMs == 700)
        #expect(keys.access.tls.trusted.map(\.content) == [.file("/ca")])
    }

    @Test
    func `an issuer or an audience goes unverified only on request, and only if none is expected`()
        throws
    {
        var given: [String: String?] = [
            "sasl.oauthbearer.allow.unverified.issuer": "true",
            "sasl.oauthbearer.allow.unverified.audience": "true",
            "sasl.oauthbearer.expected.audience": "a",
        ]
        func takesStranger() throws -> Bool {
            let rules = try #require(try login(given)?.bearer?.rules)
            let claims = JSON.object([
                ("iss", "other"), ("aud", "b"), ("sub", "ann"), ("iat", .int(0)), ("exp", .int(60)),
            ])
            return (try? rules.check(claims, at: 0)) != nil
        }
        given["sasl.oauthbearer.expected.issuer"] = .some(nil)
        #expect(try !takesStranger())
        given["sasl.oauthbearer.expected.audience"] = nil
        #expect(try takesStranger())
        given["sasl.oauthbearer.expected.issuer"] = "https://id.example"
        #expect(try !takesStranger())
        given["sasl.oauthbearer.expected.issuer"] = "other"
        given["sasl.oauthbearer.allow.unverified.audience"] = nil
        #expect(try !takesStranger())
    }

    @Test(arguments: [
        ("sasl.oauthbearer.jwks.endpoint.url", nil),
        ("sasl.oauthbearer.jwks.endpoint.url", "id.example"),
        ("sasl.oauthbearer.expected.issuer", nil),
        (handler, "com.example.Handler"),
    ])
    func `CVE-2026-110985: a setting that is missing or wrong stops the start`(
        name: String, value: String?
    ) {
        do {
            _ = try login([name: value])
            Issue.record("it was accepted")
        } catch let error as SettingError {
            #expect(error.names == [name])
        } catch {
            Issue.record("\(error)")
        }
    }

    @Test func `unsecured tokens must be asked for`() throws {
        let unsecured =
            "\(Self.package).internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler"
        #expect(throws: SettingError.self) {
            try login(["sasl.oauthbearer.jwks.endpoint.url": nil])
        }
        let bearer = try login([
            "listener.name.sasl_ssl.oauthbearer.\(Self.handler)": unsecured,
            "listener.name.sasl_ssl.oauthbearer.sasl.jaas.config":
                "\(SaslMechanism.oauthBearer.loginModule) required unsecuredValidatorRequiredScope=\"a b\";",
        ])?.bearer
        #expect(bearer?.keys == nil)
        #expect(bearer?.rules.isSigned == false)
        #expect(bearer?.rules.requiredScope == ["a", "b"])
        let secured = try login([
            Self.handler: "\(Self.package).OAuthBearerValidatorCallbackHandler"
        ])
        #expect(secured?.bearer?.rules.isSigned == true)
    }
}
