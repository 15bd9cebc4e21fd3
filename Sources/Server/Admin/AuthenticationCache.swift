import KafkaGateway
import Security
import Syscalls

/// Caches successful authentications, because HTTP repeats the credentials with each request and a check takes milliseconds.
final class AuthenticationCache: Sendable {
    /// The result of a successful authentication.
    struct Login: Sendable {
        let principal: Principal
        /// The credential of SCRAM that the password fits; the login ends when the user has another one.
        var scram: (mechanism: SaslMechanism, credential: ScramCredential)?
        /// For how long a token is still valid.
        var remainingMs = Int64.max
        /// The token, if a logout can end the login.
        var token: Logouts.Token?
        /// When the token ends, if it is that of an identity provider.
        var providerEnd: Timestamp?
    }

    /// Returns a user's current SCRAM credential.
    typealias Credentials = (_ user: String, SaslMechanism) -> ScramCredential?

    private struct Entry {
        let login: Login
        let end: Instant
        var isBeingRenewed = false
    }

    /// The cache has no password, only a keyed hash of it.
    private let secret = RandomBytes.bytes(32)
    private let entries = Lock<[[UInt8]: Entry]>([:])

    /// Bounds the memory of the cache, which is emptied when it is full.
    private static let maxLogins = 4096
    /// Bounds how long a login is accepted without a new check.
    private static let maxAgeMs: Int64 = 60_000
    /// A login is checked again this long before it expires, which leaves time for a slow check.
    private static let renewalMs: Int64 = 10_000

    /// Returns the cache key of an `Authorization` header, a client's certificates and its address.
    ///
    /// A cache lookup is not throttled. Without the address in the key, anybody could guess passwords against it at any rate.
    func key(_ authorization: String, _ certificates: [UInt8], at address: IPAddress) -> [UInt8] {
        // No header has a zero byte.
        let text = Array("\(address)\0\(authorization)\0".utf8)
        return HashFunction.sha256.code(for: text + certificates, key: secret)
    }

    func login(_ key: [UInt8], now: Instant, _ credentials: Credentials) -> Login? {
        guard let entry = entries.withLock({ $0[key] }), now < entry.end else { return nil }
        let login = entry.login
        guard let scram = login.scram else { return login }
        let isCurrent = credentials(login.principal.name, scram.mechanism) == scram.credential
        return isCurrent ? login : nil
    }

    /// Returns true for one request, shortly before a login expires.
    ///
    /// That request is checked again while the others still use the cache. Otherwise all requests of a busy client
    /// would have to wait for a check at the same moment.
    func beginRenewal(of key: [UInt8], now: Instant) -> Bool {
        entries.withLock { entries in
            guard let entry = entries[key], !entry.isBeingRenewed,
                entry.login.remainingMs > Self.maxAgeMs,
                entry.end.milliseconds(since: now) < Self.renewalMs
            else { return false }
            entries[key]?.isBeingRenewed = true
            return true
        }
    }

    func keep(_ login: Login, as key: [UInt8], now: Instant) {
        let end = now.advanced(byMilliseconds: min(login.remainingMs, Self.maxAgeMs))
        entries.withLock { entries in
            if entries.count >= Self.maxLogins { entries.removeAll(keepingCapacity: true) }
            entries[key] = Entry(login: login, end: end)
        }
    }
}
