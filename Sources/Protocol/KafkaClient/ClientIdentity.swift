package import Security

/// How a client introduces itself to brokers.
package struct ClientIdentity: Sendable {
    /// The client id of its requests.
    package let id: String
    /// Its name and version, for the broker's statistics (KIP-511).
    package let software: String
    package let version: String
    /// How it logs in; nil if the listeners require no login.
    package let login: SaslCredentials?
    /// Gets the token of each login by OAUTHBEARER; the calling thread waits for it.
    package let token: Token?
    /// Whether the tokens are those of Amazon's IAM, whose policies decide in the place of ACLs.
    package let usesIam: Bool

    /// Returns a token, or throws why there is none.
    package typealias Token = @Sendable () throws(TokenError) -> String

    package init(
        id: String, software: String, version: String, login: SaslCredentials? = nil,
        token: Token? = nil, usesIam: Bool = false
    ) {
        self.id = id
        self.software = software
        self.version = version
        self.login = login
        self.token = token
        self.usesIam = usesIam
    }
}
