import Encoding
import Security
import Testing

struct BearerTokenTests {
    private func text(_ parts: String...) -> String {
        parts.map { Base64.address(Array($0.utf8)) }.joined(separator: ".")
    }

    @Test func `header and claims are read`() throws {
        let token = try BearerToken(text(#"{"alg":"RS256","kid":"k"}"#, #"{"sub":"alice"}"#, "sig"))
        #expect((token.algorithm, token.keyID, token.isUnsecured) == ("RS256", "k", false))
        #expect(token.signature(for: .rs256) == Array("sig".utf8))
        #expect(try token.claims()["sub"]?.string == "alice")
    }

    @Test func `an unsecured token says that it has no signature`() throws {
        let token = try BearerToken(BearerToken.unsecured(.object([("sub", "alice")])))
        #expect(token.isUnsecured)
        #expect(try token.claims()["sub"]?.string == "alice")
        #expect(try !BearerToken(text(#"{"alg":"none"}"#, "{}", "sig")).isUnsecured)
        #expect(try !BearerToken(text(#"{"alg":"None"}"#, "{}", "")).isUnsecured)
    }

    @Test func `a malformed token is refused`() {
        let header = #"{"alg":"RS256"}"#
        for token in [
            "", ".", "..", "a.b.c", text(header, "{}"), text(header, "{}", "", ""),
            text("{}", "{}", "s"), text("[]", "{}", "s"), text(header, "{}") + ".+/==",
            text(#"{"alg":"RS256","crit":["exp"]}"#, "{}", "s"),
            text(#"{"alg":"RS256","x":"\#(String(repeating: "x", count: 9000))"}"#, "{}", "s"),
        ] {
            #expect(throws: TokenError.self) { try BearerToken(token) }
        }
        #expect(throws: TokenError.self) { try BearerToken(text(header, "[]", "s")).claims() }
    }

    @Test func `on a curve the signature has two numbers of the right size`() throws {
        let token = try BearerToken(
            text(#"{"alg":"ES256"}"#, "{}", String(repeating: "\u{7F}", count: 64)))
        let number = [2, 32] + [UInt8](repeating: 0x7F, count: 32)
        #expect(token.signature(for: .es256) == [0x30, 68] + number + number)
        #expect(token.signature(for: .es384) == nil)
    }

    @Test func `the client is told little`() {
        #expect(TokenError("the token has expired").status == #"{"status":"invalid_token"}"#)
        #expect(
            TokenError("", missingScope: "a b").status
                == #"{"status":"insufficient_scope", "scope":"a b"}"#)
    }
}
