import Security
import Syscalls

/// The logins that were right a moment ago: HTTP repeats a login with each request, and a check takes milliseconds.
final class LoginCache: Sendable {
    /// What a check has found.
    struct Login: Sendable {
        let principal: Principal
        /// The credential of SCRAM that the password fits; the login ends when the user has another one.
        var scram: (mechanism: SaslMechanism, credential: ScramCredential)?
        /// For how long a token is still valid.
        var remainingMs = Int64.max
    }

    /// Finds the credential that a user has now.
    typealias Credentials = (_ user: String, SaslMechanism) -> ScramCredential?

    /// The cache has no password, only a keyed hash of it.
    private let secret = RandomBytes.bytes(32)
    private let logins = Lock<[[UInt8]: (login: Login, end: Instant)]>([:])

    static let mostLogins = 1024
    static let longestMs: Int64 = 60_000

    /// What stands for an `Authorization` header together with a client's certificates.
    func key(_ authorization: String, _ certificates: [UInt8]) -> [UInt8] {
        // No header has a zero byte.
        HashFunction.sha256.code(for: Array(authorization.utf8) + [0] + certificates, key: secret)
    }

    func principal(_ key: [UInt8], now: Instant, _ credentials: Credentials) -> Principal? {
        guard let (login, end) = logins.withLock({ $0[key] }), now < end else { return nil }
        guard let scram = login.scram else { return login.principal }
        let isCurrent = credentials(login.principal.name, scram.mechanism) == scram.credential
        return isCurrent ? login.principal : nil
    }

    func keep(_ login: Login, as key: [UInt8], now: Instant) {
        let end = now.advanced(byMilliseconds: min(login.remainingMs, Self.longestMs))
        logins.withLock { logins in
            if logins.count >= Self.mostLogins { logins.removeAll(keepingCapacity: true) }
            logins[key] = (login, end)
        }
    }
}
