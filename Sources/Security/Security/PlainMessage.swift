/// The message of a PLAIN login: the authorization id, the user and the password, separated by zeros (RFC 4616).
package struct PlainMessage: Sendable {
    package let user: String
    private let password: [UInt8]

    /// Reads the client's token.
    package init(_ token: [UInt8]) throws(SaslRefusal) {
        let parts = token.split(separator: 0, maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count == 3 else {
            throw SaslRefusal("Invalid SASL/PLAIN response: expected 3 tokens, got \(parts.count)")
        }
        let texts = parts.prefix(2).compactMap { String(validating: $0, as: UTF8.self) }
        guard texts.count == 2 else { throw .wrongPassword }
        guard !texts[1].isEmpty else {
            throw SaslRefusal("Authentication failed: username not specified")
        }
        guard !parts[2].isEmpty else {
            throw SaslRefusal("Authentication failed: password not specified")
        }
        guard texts[0].isEmpty || parts[0] == parts[1] else {
            throw SaslRefusal(
                "Authentication failed: Client requested an authorization id that is different "
                    + "from username")
        }
        user = texts[1]
        password = Array(parts[2])
    }

    /// Checks the password against that of the user among `passwords`.
    ///
    /// An unknown user takes as long as a wrong password.
    package func check(against passwords: [String: String]) throws(SaslRefusal) {
        let entry = passwords.index(forKey: user).map { passwords[$0] }
        let known = entry.flatMap { ExactName($0.key) == ExactName(user) ? $0.value : nil }
        let isRight = isSame(password, Array((known ?? "unknown").utf8))
        guard known != nil, isRight else { throw .wrongPassword }
    }
}

extension SaslRefusal {
    /// The error for both a wrong password and an unknown user, so that it does not reveal which users exist.
    package static let wrongPassword = SaslRefusal(
        "Authentication failed: Invalid username or password")
}

/// Whether two secrets are the same, in a time that depends only on the length of the first.
package func isSame(_ given: some Collection<UInt8>, _ secret: [UInt8]) -> Bool {
    var difference = given.count ^ secret.count
    for (index, byte) in given.enumerated() {
        difference |= Int(byte ^ (secret.isEmpty ? 0 : secret[index % secret.count]))
    }
    return difference == 0
}
