import Authorization
import ClusterBroker
import ClusterMetadata
import Configuration
import Security
import Syscalls
import Telemetry

/// Applies the ACLs to requests over HTTP, with the audit log of Kafka's requests.
struct HttpRights: Sendable {
    private let broker: LocalBroker
    /// Nil if everybody may do everything; services ask on any thread.
    private let authorizer: Lock<Authorizer>?

    init(_ broker: LocalBroker, _ log: Log) {
        self.broker = broker
        authorizer = broker.configuration.authorization.map { Lock(Authorizer($0, log)) }
    }

    /// What a client may do; `request` names its request in the log.
    func rights(of principal: Principal, at address: IPAddress, request: String) -> RouteRights {
        guard let authorizer else { return .all }
        return RouteRights { [broker] right, name, isAudited in
            let acls = broker.image.acls
            return authorizer.withLock { authorizer in
                var client = Requester(principal, at: address)
                let isAllowed = authorizer.allows(right, name, to: &client, by: acls)
                if isAudited, !isAllowed {
                    authorizer.audit.refused(right, name, client, request: request, now: .now())
                } else if isAudited, right.isAdministrative {
                    authorizer.audit.allowed(right, name, client, request: request, now: .now())
                }
                return isAllowed
            }
        }
    }
}
