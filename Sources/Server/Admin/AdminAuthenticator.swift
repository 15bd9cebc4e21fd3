import Configuration
import Security
import Syscalls
import Telemetry

/// Authenticates the users of the admin listener (`strom.admin.users`).
final class AdminAuthenticator: Sendable {
    private let users: [BasicCredentials]
    private let log: Log
    private let nextWarning = Lock(Instant(nanoseconds: 0))

    init(_ startup: Startup) {
        users = startup.configuration.admin.users
        log = startup.logs.log("broker")
    }

    /// Who sends this `Authorization` header; nil if the request is refused.
    ///
    /// The principal's type is not `User`: these users are not Kafka's, although they may have the same names.
    func principal(_ authorization: String) -> Principal? {
        guard !users.isEmpty else { return .anonymous }
        if let login = BasicCredentials(header: authorization), login.isAmong(users) {
            return Principal(type: "AdminListener", name: login.user)
        }
        // Many clients send their credentials only after a 401, so an empty header is not worth a warning.
        if !authorization.isEmpty { warn() }
        return nil
    }

    /// Warns once a minute, without the name: it could be a password in the wrong field.
    private func warn() {
        let isDue = nextWarning.withLock { next in
            guard Instant.now() >= next else { return false }
            next = Instant.now().advanced(byMilliseconds: 60_000)
            return true
        }
        if isDue { log.warning("a client of the admin listener sent a wrong user or password") }
    }
}
