@testable import Security
import Encoding
import Testing

struct TokenRulesTests {
    private let now: Int64 = 1_000_000_000
    private var rules = TokenRules()

    init() {
        rules.issuer = "provider"
        rules.audiences = ["strom", "other"]
    }

    /// A token that is valid for a minute, with changed claims; null removes one.
    private func check(
        _ changes: [String: JSON] = [:], _ change: (inout TokenRules) -> Void = { _ in }
    ) throws -> TokenRules.Login {
        var claims: [String: JSON] = [
            "iss": "provider", "aud": "strom", "sub": "alice", "iat": .int(now / 1000),
            "exp": .int(now / 1000 + 60),
        ]
        claims.merge(changes) { $1 }
        var rules = rules
        change(&rules)
        return try rules.check(
            .object(claims.filter { $0.value != .null }.map { ($0.key, $0.value) }), at: now)
    }

    @Test func `a valid token names the user, and its end is that of the login`() throws {
        let login = TokenRules.Login(user: "alice", endMs: now + 60_000)
        #expect(try check() == login)
        #expect(try check(["aud": .array(["x", "other"])]) == login)
        #expect(try check(["nbf": .int(now / 1000 + 30), "scope": "a b"]) == login)
        #expect(
            try check(["sub": .null, "client_id": " alice "]) { $0.userClaim = "client_id" }
                == login)
    }

    @Test func `groups come from the named claim, and ones that cannot be read refuse the token`() {
        func groups(_ claims: [String: JSON], in name: String? = "groups") -> [String]? {
            try? check(claims) { $0.groupsClaim = name }.groups.names.map(\.wrappedValue)
        }
        #expect(groups(["groups": .array(["a b", .int(7)])]) == ["a b", "7"])
        #expect(groups(["groups": "cn=a,ou=b"]) == ["cn=a,ou=b"])
        #expect(groups(["groups": .array(["a"])], in: nil) == [])
        #expect(groups([:]) == [])
        #expect(groups([:], in: "realm.roles") == [])
        #expect(groups(["realm": "x"], in: "realm.roles") == nil)
        #expect(groups(["realm": .object([("roles", .array(["r"]))])], in: "realm.roles") == ["r"])
        #expect(groups(["https://a.example/g": .array(["u"])], in: "https://a.example/g") == ["u"])
        let dotted: JSON = .object([("kafka.example.com", .object([("roles", .array(["r"]))]))])
        #expect(groups(["access": dotted], in: "access.kafka.example.com.roles") == ["r"])
        #expect(groups(["k": "x", "k.io": .object([("ns", "n")])], in: "k.io.ns") == ["n"])
        #expect(groups(["k.io": "x"], in: "k.io.ns") == nil)
        #expect(groups(["groups": .array([.object([])])]) == nil)
        #expect(groups(["groups": .array(Array(repeating: "a", count: 1001))]) == nil)
        #expect(groups(["_claim_names": .object([("groups", "src1")])]) == nil)
    }

    @Test func `a separator splits a claim that is a string, and no item of a list`() throws {
        func groups(_ claim: JSON) throws -> [ExactName] {
            try check(["groups": claim]) { ($0.groupsClaim, $0.groupsSeparator) = ("groups", ",") }
                .groups.names
        }
        #expect(try groups("the shop, guests,") == ["the shop", "guests"])
        #expect(try groups(.array(["a,b"])) == ["a,b"])
    }

    @Test(arguments: ["email", "phone_number"])
    func `a name that the provider has not verified is refused`(claim: String) throws {
        func user(_ answer: JSON, by userClaim: String) -> String? {
            try? check([claim: "ann", "\(claim)_verified": answer]) { $0.userClaim = userClaim }
                .user
        }
        for answer in [.null, .bool(true), "true"] as [JSON] {
            #expect(user(answer, by: claim) == "ann")
        }
        for answer in [.bool(false), "false", .int(0)] as [JSON] {
            #expect(user(answer, by: claim) == nil)
            #expect(user(answer, by: "sub") == "alice")
        }
    }

    @Test func `the provider's clock may differ by the allowed skew`() throws {
        #expect(try check(["exp": .int(now / 1000 - 29)]).endMs == now - 29_000)
        #expect(throws: TokenError.self) { try check(["exp": .int(now / 1000 - 30)]) }
        #expect(throws: TokenError.self) { try check(["nbf": .int(now / 1000 + 31)]) }
        #expect(throws: TokenError.self) {
            try check(["exp": .int(now / 1000 - 1)]) { $0.skewMs = 0 }
        }
    }

    @Test(
        arguments: [
            ["iss": "another"], ["iss": .null], ["iss": .array(["provider"])], ["aud": "another"],
            ["aud": .null], ["aud": .array([])], ["aud": .array([.int(1)])], ["sub": .null],
            ["sub": ""], ["sub": .int(1)], ["exp": .null], ["exp": "soon"], ["exp": .int(-1)],
            ["exp": .double(.nan)], ["iat": .null], ["scope": .int(1)], ["scope": ""],
            ["scope": .array(["a", "a"])],
        ] as [[String: JSON]])
    func `a claim that is missing or wrong is a reason to refuse`(changes: [String: JSON]) {
        #expect(throws: TokenError.self) { try check(changes) }
    }

    @Test func `without an expected audience a token for somebody else is refused`() throws {
        #expect(throws: TokenError.self) { try check { $0.audiences = [] } }
        #expect(try check(["aud": .null]) { $0.audiences = [] }.user == "alice")
    }

    @Test func `an end in the far future is no overflow`() throws {
        #expect(try check(["exp": .int(.max)]).endMs == 1_000_000_000_000_000)
        #expect(try check(["exp": .double(1e300)]).endMs == 1_000_000_000_000_000)
    }

    @Test func `an unsecured token needs the required scope`() throws {
        func scoped(_ scope: JSON) throws -> String {
            try check(["scope": scope, "iss": .null, "iat": .null]) {
                $0.isSigned = false
                $0.requiredScope = ["read", "write"]
            }.user
        }
        #expect(try scoped("write read more") == "alice")
        #expect(try scoped(.array(["write", "read"])) == "alice")
        for scope in ["read", .null] as [JSON] {
            do {
                _ = try scoped(scope)
                Issue.record("it was accepted")
            } catch let flaw as TokenError {
                #expect(flaw.missingScope == "read write")
            }
        }
    }
}
