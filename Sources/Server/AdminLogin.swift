import Configuration
import Security
import Syscalls
import Telemetry

/// The login of the admin listener (`strom.admin.users`).
final class AdminLogin: Sendable {
    private let users: [BasicLogin]
    private let log: Log
    private let nextWarning = Lock(Instant(nanoseconds: 0))

    init(_ startup: Startup) {
        users = startup.configuration.adminUsers
        log = startup.logs.log("broker")
    }

    /// Whether a request with this `Authorization` header is answered.
    func accepts(_ authorization: String) -> Bool {
        if users.isEmpty || BasicLogin(header: authorization)?.isAmong(users) ?? false {
            return true
        }
        // Many clients send their login only after a refusal.
        if !authorization.isEmpty { warn() }
        return false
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
