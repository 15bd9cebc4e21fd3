import ClusterMetadata
import Configuration
import EventLoop
import GatewayNetwork
import Syscalls

/// The addresses that a node registers for its listeners.
///
/// What `advertised.listeners` leaves out is taken from the listener.
struct AdvertisedEndpoints {
    /// Those of a single broker, which chooses a host for each client where one is empty.
    let alone: [Endpoint]
    /// Those of a broker in a cluster, which other nodes pass on to their clients.
    let clustered: [Endpoint]
    let controller: [Endpoint]

    init(_ configuration: BrokerConfiguration, _ bound: [BoundListener]) {
        func endpoints(
            of listeners: [ListenerEndpoint], _ advertised: [ListenerEndpoint]?,
            host: (ListenerEndpoint, IPAddress) -> String
        ) -> [Endpoint] {
            listeners.compactMap { listener in
                guard let open = bound.first(where: { $0.name == listener.name }) else {
                    return nil
                }
                let given: ListenerEndpoint? = advertised?.first { $0.name == listener.name }
                return Endpoint(
                    name: listener.name,
                    host: given.flatMap { $0.isWildcard ? nil : $0.host }
                        ?? host(listener, open.sockets[0].address.ip),
                    port: given.flatMap { $0.port == 0 ? nil : $0.port } ?? open.address.port,
                    securityProtocol: listener.security.number)
            }
        }
        let all: [ListenerEndpoint] = configuration.listeners + configuration.controllerListeners
        // The default listener is the same whether or not the settings spell it out, and on any port.
        let hasDefaultListener: Bool =
            all.count == 1 && all[0].host == "localhost" && all[0].name == "PLAINTEXT"
        // Certificates and Kerberos principals have names, so a name that the operator has chosen comes first.
        func host(of listener: ListenerEndpoint, at address: IPAddress) -> String {
            if let name = listener.hostName, !hasDefaultListener { return name }
            return (address.isAny ? LocalAddresses.primary ?? .loopback4 : address).description
        }
        let advertised: [ListenerEndpoint]? = configuration.advertisedListeners
        alone = endpoints(of: configuration.listeners, advertised) { _, _ in "" }
        clustered = endpoints(of: configuration.listeners, advertised, host: host)
        controller = endpoints(
            of: configuration.controllerListeners, configuration.advertisedControllerListeners
        ) { listener, address in
            guard listener.isWildcard, listener.name == configuration.quorumListenerName,
                let voter = configuration.quorum.voters[configuration.nodeID]
            else { return host(of: listener, at: address) }
            return voter.host
        }
    }
}
