package import ClusterBroker
package import Security
package import Syscalls

/// The other side of a connection.
package struct HttpPeer: Sendable {
    package let address: IPAddress
    /// The client's certificates in DER; the handshake has proved only that it has the key of the first.
    package let certificates: [UInt8]
    let usesTLS: Bool
    /// See ``RouteRequest/hasLeft``.
    var hasLeft: @Sendable () -> Bool = { false }

    package init(at address: IPAddress, certificates: [UInt8] = [], usesTLS: Bool = false) {
        self.usesTLS = usesTLS
        self.address = address
        self.certificates = certificates
    }
}

/// Whether a request may go on to its route; this is decided before any byte of its body is kept.
package enum Admission: Sendable {
    case granted(Principal, RoutePermissions)
    /// The client trades its login for a token, which the route returns; the request has no permissions.
    case traded(token: String, seconds: Int64)
    case refused(status: Int, reason: String)
    /// The login is in the body, which is received before the decision, so the route must accept only small bodies.
    case afterBody(@Sendable (RouteRequest) -> Admission)
    /// The decision takes a while, as hashing a password does; it is made on the thread for logins.
    ///
    /// If it is a refusal, the client gets it after `connection.failed.authentication.delay.ms`.
    case pending(@Sendable () -> Admission)

    /// Decides at once, on the calling thread.
    var refusal: (status: Int, reason: String)? {
        switch self {
        case .refused(let status, let reason): (status, reason)
        case .pending(let decide): decide().refusal
        case .granted, .traded, .afterBody: nil
        }
    }
}
