import Authorization
import ClusterBroker
import ClusterMetadata
import Configuration
import Security
import Syscalls
import Telemetry

/// Applies the ACLs to requests over HTTP, with the audit log of Kafka's requests.
final class HttpAuthorizer: Sendable {
    /// An authorizer that passes between threads.
    ///
    /// The unchecked `Sendable` is safe, because the thread that takes it from `idle` has the only reference.
    private struct Lent: @unchecked Sendable {
        let authorizer: Authorizer
    }

    /// Nil if everybody may do everything.
    private let configuration: AuthorizationConfiguration?
    private let log: Log
    private let acls: @Sendable () -> AclTable
    /// Each thread that asks borrows an authorizer, so none waits while another one writes the log.
    private let idle = Lock<[Lent]>([])

    init(
        _ configuration: AuthorizationConfiguration?, _ log: Log,
        acls: @escaping @Sendable () -> AclTable
    ) {
        self.configuration = configuration
        self.log = log
        self.acls = acls
    }

    /// Returns a client's permissions, which last while its login is valid; `request` names the request in the audit log.
    func permissions(
        of principal: Principal, at address: IPAddress, request: String,
        while isLoggedIn: @escaping @Sendable () -> Bool
    ) -> RoutePermissions {
        RoutePermissions { [self] permission, name, isAudited in
            guard isLoggedIn() else { return false }
            guard let configuration else { return true }
            let lent =
                idle.withLock { $0.popLast() } ?? Lent(authorizer: Authorizer(configuration, log))
            defer { idle.withLock { $0.append(lent) } }
            let audit = lent.authorizer.audit
            var client = Requester(principal, at: address)
            let isAllowed = lent.authorizer.allows(permission, name, to: &client, by: acls())
            if isAudited, !isAllowed {
                audit.refused(permission, name, client, request: request, now: .now())
            } else if isAudited, permission.isAdministrative || permission.operation == .write {
                // Over HTTP, WRITE creates something, such as a version of a schema.
                audit.allowed(permission, name, client, request: request, now: .now())
            }
            return isAllowed
        }
    }
}
