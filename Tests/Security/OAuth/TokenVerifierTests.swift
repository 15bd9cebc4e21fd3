import Configuration
import Encoding
import OAuth
import Security
import Syscalls
import Telemetry
import Testing

/// Tokens that are checked with the keys of a provider, and the published weaknesses of other implementations.
@Suite struct TokenVerifierTests {
    private static let time = Timestamp(rawValue: 1_750_000_000_000)

    private func rules(_ audience: String = "strom") -> TokenRules {
        var rules = TokenRules()
        rules.issuer = "https://provider.example"
        rules.audiences = [audience]
        return rules
    }

    private func verifier(at address: ResourceAddress) -> TokenVerifier {
        TokenVerifier(
            BearerConfiguration(rules(), keys: BearerConfiguration.Keys(address)),
            log: Logs.silent)
    }

    private func verifier(
        _ provider: TestProvider
    ) throws -> TokenVerifier {
        let verifier = verifier(at: provider.address("/keys"))
        #expect(verifier.firstProblem() == nil)
        return verifier
    }

    private func user(
        _ token: String?, by verifier: TokenVerifier, now: Instant = .now()
    ) throws -> String {
        try verifier.verify(try #require(token), at: Self.time, now: now).user
    }

    @Test(arguments: ["RS256", "RS384", "RS512", "PS256", "ES256", "ES384", "ES512"])
    func `a token of the provider is accepted, and nothing in it can be changed`(
        algorithm: String
    ) throws {
        let verifier = try verifier(TestProvider(answering: TokenSamples.keys))
        let token = try #require(TokenSamples.tokens[algorithm])
        #expect(try user(token, by: verifier) == "alice")
        for index in [0, 1, 2] {
            var parts = token.split(separator: ".").map { Array($0) }
            let place = parts[index].count / 2
            parts[index][place] = parts[index][place] == "A" ? "B" : "A"
            let changed = parts.map { String($0) }.joined(separator: ".")
            #expect(throws: TokenError.self) { try user(changed, by: verifier) }
        }
    }

    @Test func `alg none: a token without a signature is refused, however it is written`() throws {
        let verifier = try verifier(TestProvider(answering: TokenSamples.keys))
        let claims = try #require(TokenSamples.tokens["RS256"]).split(separator: ".")[1]
        for name in ["none", "None", "NONE", "nOnE", ""] {
            let header = Base64.address(Array(#"{"alg":"\#(name)","kid":"rsa"}"#.utf8))
            #expect(throws: TokenError.self) { try user("\(header).\(claims).", by: verifier) }
        }
    }

    @Test func `algorithm confusion: a public key is no secret for HMAC`() throws {
        let verifier = try verifier(TestProvider(answering: TokenSamples.keys))
        #expect(throws: TokenError.self) { try user(TokenSamples.tokens["HS256"], by: verifier) }
    }

    @Test func `CVE-2026-33557: a token that another key has signed is refused`() throws {
        let verifier = try verifier(TestProvider(answering: TokenSamples.keys))
        #expect(throws: TokenError.self) { try user(TokenSamples.tokens["stranger"], by: verifier) }
    }

    @Test func `CVE-2026-110985: without keys no token is accepted`() throws {
        let provider = try TestProvider(answering: "{}", status: "404 Not Found")
        let verifier = verifier(at: provider.address("/keys"))
        #expect(verifier.firstProblem() != nil)
        for token in TokenSamples.tokens.values {
            #expect(throws: TokenError.self) { try user(token, by: verifier) }
        }
    }

    @Test func `CVE-2025-27817: neither a token nor a redirection chooses where keys are read`()
        throws
    {
        let provider = try TestProvider(answering: TokenSamples.keys)
        let verifier = try verifier(provider)
        let other = try TestProvider(answering: TokenSamples.keys)
        let parts = try #require(TokenSamples.tokens["stranger"]).split(separator: ".")
        let header =
            #"{"alg":"RS256","kid":"x","jku":"\#(other.address("/"))","x5u":"\#(other.address("/"))"}"#
        let token = "\(Base64.address(Array(header.utf8))).\(parts[1]).\(parts[2])"
        #expect(throws: TokenError.self) { try user(token, by: verifier) }
        #expect(other.requests.isEmpty)

        let moved = try TestProvider(answering: TokenSamples.keys, status: "302 Found")
        #expect(self.verifier(at: moved.address("/keys")).firstProblem() != nil)
        #expect(moved.requests.allSatisfy { $0.hasPrefix("GET /keys ") })
    }

    @Test func `tokens of another issuer, for another audience or that have expired are refused`()
        throws
    {
        let token = try #require(TokenSamples.tokens["RS256"])
        let provider = try TestProvider(answering: TokenSamples.keys)
        let keys = BearerConfiguration.Keys(provider.address("/keys"))
        var others = rules()
        others.issuer = "https://other.example"
        for rules in [others, rules("other")] {
            let verifier = TokenVerifier(BearerConfiguration(rules, keys: keys), log: Logs.silent)
            #expect(verifier.firstProblem() == nil)
            #expect(throws: TokenError.self) { try user(token, by: verifier) }
        }
        let late = Timestamp(rawValue: 4_102_444_800_000 + 30_000)
        #expect(throws: TokenError.self) {
            try verifier(provider).verify(token, at: late, now: .now())
        }
    }

    @Test func `an unknown key has the keys read again, once in ten seconds`() throws {
        let provider = try TestProvider(answering: TokenSamples.keys.replacing("rsa", with: "old"))
        let verifier = try verifier(provider)
        provider.answer(TokenSamples.keys)
        let now = Instant.now()
        var found: String?
        for _ in 0..<30_000 where found == nil {
            found = try? user(TokenSamples.tokens["RS256"], by: verifier, now: now)
            Thread.sleep(milliseconds: 1)
        }
        #expect(found == "alice")
        let strange = try #require(TokenSamples.tokens["RS256"]).split(separator: ".")[1...]
        let header = Base64.address(Array(#"{"alg":"RS256","kid":"strange"}"#.utf8))
        let token = ([header] + strange.map(String.init)).joined(separator: ".")
        for _ in 0..<20 {
            #expect(throws: TokenError.self) {
                try user(token, by: verifier, now: now.advanced(byMilliseconds: 9_000))
            }
            Thread.sleep(milliseconds: 1)
        }
        #expect(provider.requests.count == 2)
    }

    @Test func `a file of keys is read again when it changes`() throws {
        let path = "/tmp/strom-keys-\(RandomBytes.integer()).json"
        defer { try? FileSystem.remove(path) }
        try FileSystem.replace(path, with: Array(#"{"keys":[]}"#.utf8))
        let verifier = verifier(at: try #require(ResourceAddress("file://\(path)")))
        #expect(verifier.firstProblem()?.reason == "it has no keys that can verify tokens")
        try FileSystem.replace(path, with: Array(TokenSamples.keys.utf8))
        let later = Instant.now().advanced(byMilliseconds: 1_000)
        #expect(try user(TokenSamples.tokens["ES256"], by: verifier, now: later) == "alice")
        // A damaged file leaves the keys in force, and a list without them does not.
        try FileSystem.replace(path, with: Array("{".utf8))
        #expect(verifier.problem(now: later.advanced(byMilliseconds: 1_000)) == nil)
        try FileSystem.replace(path, with: Array(#"{"keys":[]}"#.utf8))
        #expect(verifier.problem(now: later.advanced(byMilliseconds: 2_000)) != nil)
    }

    @Test func `an unsecured listener accepts only tokens without a signature`() throws {
        var rules = TokenRules()
        rules.isSigned = false
        let verifier = TokenVerifier(BearerConfiguration(rules, keys: nil), log: Logs.silent)
        #expect(verifier.firstProblem() == nil)
        let claims = JSON.object([("sub", "alice"), ("exp", .int(Self.time.rawValue / 1000 + 1))])
        #expect(try user(BearerToken.unsecured(claims), by: verifier) == "alice")
        #expect(throws: TokenError.self) { try user(TokenSamples.tokens["RS256"], by: verifier) }
    }
}
