package import Configuration
import Encoding
import Security
import Syscalls

/// Logs a person in by OpenID Connect's authorization code flow, with PKCE (RFC 7636).
///
/// The browser keeps a random seed, from which the state, the nonce and the code verifier follow. No broker keeps
/// anything, so one can finish what another has begun. A code is useless without the seed, which is in no URL.
package struct OpenIDClient: Sendable {
    /// One attempt of a browser to log in.
    package struct Attempt: Sendable {
        package let seed: String
        /// Where the provider sends the browser back to; the provider accepts only registered addresses.
        let redirect: String

        /// Begins a new one if there is no seed.
        package init(seed: String?, redirect: String) {
            self.seed = seed ?? Base64.address(RandomBytes.bytes(32))
            self.redirect = redirect
        }

        subscript(purpose: String) -> String {
            Base64.address(
                HashFunction.sha256.code(for: Array(purpose.utf8), key: Array(seed.utf8)))
        }
    }

    private let id: String
    private let secret: String
    private let scope: String
    private let audience: String
    private let groups: ConsoleGroups

    /// Reads `strom.sso.*`; nil without a client id.
    package init?(_ values: SettingValues) {
        id = values.text("strom.sso.client.id") ?? ""
        secret = values.text("strom.sso.client.secret") ?? ""
        audience = values.text("strom.sso.audience") ?? ""
        let scopes = (values.text("strom.sso.scope") ?? "").split(separator: " ")
        scope = (["openid"] + scopes.filter { $0 != "openid" }).joined(separator: " ")
        groups = ConsoleGroups(values)
        guard !id.isEmpty else { return nil }
    }

    /// Returns the provider's page to which the browser goes.
    package func begin(_ attempt: Attempt, at provider: OpenIDProvider) -> String {
        let challenge = Base64.address(HashFunction.sha256.hash(Array(attempt["verifier"].utf8)))
        let query = Self.form([
            "response_type": "code", "client_id": id, "redirect_uri": attempt.redirect,
            "scope": scope, "audience": audience, "state": attempt["state"],
            "nonce": attempt["nonce"], "code_challenge": challenge, "code_challenge_method": "S256",
        ])
        let page = provider.authorization.url
        return page + (page.contains("?") ? "&" : "?") + query
    }

    /// Trades the code that the browser has brought back for a token that the verifier's listener accepts.
    ///
    /// That is the access token, or else the ID token, since some providers' access tokens are opaque or lack the groups.
    package func finish(
        _ attempt: Attempt, code: String, state: String, at provider: OpenIDProvider,
        _ verifier: TokenVerifier
    ) throws(WebError) -> String {
        guard isSame(state.utf8, Array(attempt["state"].utf8)) else {
            throw WebError("this tab has not begun the login: its state differs", isFinal: true)
        }
        let usesBasic = !secret.isEmpty && provider.takesBasic
        let form = Self.form([
            "grant_type": "authorization_code", "code": code, "redirect_uri": attempt.redirect,
            "code_verifier": attempt["verifier"], "client_id": usesBasic ? "" : id,
            "client_secret": usesBasic ? "" : secret,
        ])
        let login = BasicCredentials(user: id.formEncoded, password: secret.formEncoded)
        let answer = try provider.tokens(for: form, authorization: usesBasic ? login.header : nil)
        let identity = answer["id_token"]?.string ?? ""
        verifier.waitForKey(of: identity)
        do throws(TokenError) {
            let claims = try verifier.claims(of: identity, now: .now())
            try check(claims, of: attempt, by: verifier.configuration.rules, at: .now())
        } catch {
            throw WebError("the ID token is refused: \(error.reason)", isFinal: true)
        }
        var reasons: [String] = []
        var accepted: [(token: String, user: Principal)] = []
        for name in ["access_token", "id_token"] {
            let token = answer[name]?.string ?? ""
            do throws(TokenError) {
                accepted.append(
                    (token, try verifier.verify(token, at: .now(), now: .now()).principal))
            } catch {
                reasons.append("the \(name) (\(error.reason))")
            }
        }
        guard let first = accepted.first else {
            throw WebError(
                "OAUTHBEARER refuses " + reasons.joined(separator: " and "), isFinal: true)
        }
        let chosen = accepted.first { $0.user == first.user && !$0.user.groups.isEmpty } ?? first
        guard groups.admit(chosen.user) else {
            throw WebError(ConsoleGroups.refusal, isFinal: true)
        }
        return chosen.token
    }

    /// Checks the claims of an ID token (OpenID Connect Core, section 3.1.3.7).
    func check(
        _ claims: JSON, of attempt: Attempt, by listener: TokenRules, at time: Timestamp
    ) throws(TokenError) {
        var rules = TokenRules()
        rules.issuer = listener.issuer
        rules.skewMs = listener.skewMs
        rules.audiences = [id]
        _ = try rules.check(claims, at: time.rawValue)
        // The access token may have the same address, and not say whether it is verified.
        try listener.checkVerification(claims)
        if let party = claims["azp"], party != .null {
            guard party.string == id else { throw TokenError("it is for another client") }
        } else if claims["aud"]?.items?.contains(where: { $0.string != id }) == true {
            throw TokenError("it has a further audience, and names no client in the claim azp")
        }
        guard claims["nonce"]?.string == attempt["nonce"] else {
            throw TokenError("it has the nonce of another login")
        }
    }

    /// Encodes the fields that have a value.
    private static func form(_ fields: KeyValuePairs<String, String>) -> String {
        fields.filter { !$0.value.isEmpty }.map { "\($0.key)=\($0.value.percentEncoded)" }
            .joined(separator: "&")
    }
}
