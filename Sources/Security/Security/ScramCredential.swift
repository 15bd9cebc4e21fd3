/// What a broker keeps of a password: enough to check it, not enough to log in (RFC 5802).
package struct ScramCredential: Equatable, Sendable {
    package let salt: [UInt8]
    package let iterations: Int
    package let storedKey: [UInt8]
    package let serverKey: [UInt8]

    /// How many iterations a password may have, as in Kafka.
    package static let iterationRange = 4096...16384

    /// A credential as it was kept.
    package init(salt: [UInt8], iterations: Int, storedKey: [UInt8], serverKey: [UInt8]) {
        self.salt = salt
        self.iterations = iterations
        self.storedKey = storedKey
        self.serverKey = serverKey
    }

    /// The credential of a password that the client has salted.
    package init(
        saltedPassword: [UInt8], salt: [UInt8], iterations: Int, _ function: HashFunction
    ) {
        let keys = ScramKeys(saltedPassword: saltedPassword, function)
        self.init(
            salt: salt, iterations: iterations, storedKey: function.hash(keys.client),
            serverKey: keys.server)
    }

    /// The credential of a password.
    package init(
        password: String, salt: [UInt8], iterations: Int = iterationRange.lowerBound,
        _ function: HashFunction
    ) {
        let salted = function.key(of: Array(password.utf8), salt: salt, iterations: iterations)
        self.init(saltedPassword: salted, salt: salt, iterations: iterations, function)
    }

    /// Whether this is the credential of a password; it takes milliseconds.
    package func isOf(_ password: String, _ function: HashFunction) -> Bool {
        self == ScramCredential(password: password, salt: salt, iterations: iterations, function)
    }

    /// Creates a dummy credential that matches no password, for a user who does not exist.
    ///
    /// A client sees the same salt at each attempt, as it does for a real user, so it cannot find out which users
    /// exist. `secret` must be unknown to clients that have not logged in.
    package init(ofNobody user: String, secret: String, _ function: HashFunction) {
        let salt = function.code(for: Array(user.utf8), key: Array(secret.utf8))
        let unknown = Array(repeating: UInt8(0), count: function.byteCount)
        self.init(
            salt: Array(salt.prefix(24)), iterations: Self.iterationRange.lowerBound,
            storedKey: unknown, serverKey: unknown)
    }
}

/// The keys that client and broker make of a salted password.
struct ScramKeys {
    let client: [UInt8]
    let server: [UInt8]

    init(saltedPassword: [UInt8], _ function: HashFunction) {
        client = function.code(for: Array("Client Key".utf8), key: saltedPassword)
        server = function.code(for: Array("Server Key".utf8), key: saltedPassword)
    }
}
