import Authorization
import Configuration
import GatewayNetwork
import Security
import TLS
import Telemetry

/// Finds the principal under which the other quorum nodes see this one, assuming that they have the same settings.
enum NodePrincipal {
    /// Returns the node's principal; nil without an authorizer, or if only an identity provider knows the principal.
    ///
    /// It logs a warning if the principal is missing in `super.users`.
    static func find(
        _ configuration: BrokerConfiguration, _ listeners: [BoundListener], _ log: Log
    ) -> Principal? {
        guard let authorization = configuration.authorization else { return nil }
        let own = principal(configuration, listeners)
        if configuration.roles.isController,
            configuration.quorum.hasOthers(than: configuration.nodeID),
            !EarlyAccess(authorization, own: own).coversNodes
        {
            log.warning(
                "super.users lacks the principal of this node, so old ACLs decide while it starts",
                ["principal": own?.description ?? "that of its token"])
        }
        return own
    }

    private static func principal(
        _ configuration: BrokerConfiguration, _ listeners: [BoundListener]
    ) -> Principal? {
        let name = configuration.quorumListenerName
        if let login = configuration.logins[name] {
            guard login.own?.kerberos == nil else { return login.ownKerberosUser }
            return login.own.flatMap {
                $0.mechanism == .oauthBearer ? nil : Principal(name: $0.user)
            }
        }
        let endpoints = configuration.listeners + configuration.controllerListeners
        guard let endpoint = endpoints.first(where: { $0.name == name }),
            let tls = try? configuration.tls(of: endpoint), tls.clientAuthentication != .none
        else { return .anonymous }
        return listeners.first { $0.name == name }?.tls?.context.ownPrincipal
    }
}
