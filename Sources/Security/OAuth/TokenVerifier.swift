package import Configuration
import Encoding
package import Security
package import Syscalls
import TLS
package import Telemetry

/// Checks the tokens of clients that log in by OAUTHBEARER at one listener.
package final class TokenVerifier: Sendable {
    let configuration: BearerConfiguration
    private let keys: ProviderKeys?
    /// Whether any accepted token has named a group; nil before the first token.
    private let hasSeenGroups: Lock<Bool?> = Lock(nil)

    /// Whether tokens were accepted, and none had the groups that the settings expect.
    package var missesGroups: Bool {
        configuration.rules.groupsClaim != nil && hasSeenGroups.withLock { $0 == false }
    }

    /// Begins to read the keys of the provider.
    package init(_ configuration: BearerConfiguration, log: Log) {
        self.configuration = configuration
        keys = configuration.keys.map { ProviderKeys($0, log: log) }
    }

    /// Returns why no token can be verified; waits some seconds for a provider on the web.
    package func firstProblem() -> WebError? { keys?.firstProblem() }

    /// Returns why no token can be verified now.
    package func problem(now: Instant) -> WebError? { keys?.problem(now: now) }

    /// Checks signature and claims.
    ///
    /// - Returns: who logs in, and until when.
    package func verify(
        _ text: String, at time: Timestamp, now: Instant
    ) throws(TokenError) -> TokenRules.Login {
        let login = try configuration.rules.check(try claims(of: text, now: now), at: time.rawValue)
        hasSeenGroups.withLock { $0 = $0 == true || !login.groups.isEmpty }
        return login
    }

    /// Lets the thread wait for the provider's keys if a token names an unknown one (OpenID Connect Core, 10.1.1).
    func waitForKey(of text: String) {
        guard let token = try? BearerToken(text) else { return }
        keys?.waitForKey(token.keyID)
    }

    /// Checks the signature alone.
    func claims(of text: String, now: Instant) throws(TokenError) -> JSON {
        let token = try BearerToken(text)
        if let keys {
            try checkSignature(of: token, with: keys, now: now)
        } else if !token.isUnsecured {
            throw TokenError("the token is signed, but the listener accepts only unsecured tokens")
        }
        return try token.claims()
    }

    private func checkSignature(
        of token: BearerToken, with keys: ProviderKeys, now: Instant
    ) throws(TokenError) {
        guard SignatureAlgorithm(rawValue: token.algorithm) != nil else {
            throw TokenError(
                "the algorithm \(String(token.algorithm.unicodeScalars.prefix(20))) is not allowed for signatures of tokens"
            )
        }
        let candidates = keys.candidates(token.keyID, now: now)
        guard !candidates.contains(where: { $0.hasSigned(token) }) else { return }
        // The provider may have new keys, so a reload is requested if the key id is unknown or missing.
        if token.keyID == nil || candidates.isEmpty { keys.lookAgain(now: now) }
        throw TokenError(
            candidates.isEmpty
                ? "the token is signed with an unknown key: \(String((token.keyID ?? "no id").unicodeScalars.prefix(100)))"
                : "the signature of the token is wrong")
    }
}

/// The verifiers of all listeners.
package final class TokenVerifiers: Sendable {
    private let verifiers = Lock<[String: TokenVerifier]>([:])
    private let log: Log

    package init(log: Log = Logs.silent) { self.log = log }

    /// The verifiers that were last used, by listener.
    package var all: [String: TokenVerifier] { verifiers.withLock { $0 } }

    /// Returns the verifier of a listener; a new one if its settings have changed.
    package func verifier(
        of listener: String, _ configuration: BearerConfiguration
    ) -> TokenVerifier {
        let known = verifiers.withLock { $0[listener] }
        if let known, known.configuration == configuration { return known }
        let verifier = TokenVerifier(configuration, log: log)
        verifiers.withLock { $0[listener] = verifier }
        return verifier
    }
}
