import ClusterBroker
import ClusterMetadata
import Configuration
import Syscalls

extension RequestContext {
    /// The latest metadata image that this request's event loop has received.
    var image: MetadataImage { loop.image }

    var broker: LocalBroker { loop.broker }

    /// The address of a broker on the listener that this client is connected to (C-14).
    ///
    /// If the listener has no advertised host, the client gets the listener's host name or else the address that it
    /// connected to, with the advertised port if there is one.
    ///
    /// - Returns: nil where the broker has no endpoint on that listener, or another broker's has no host.
    func address(of node: BrokerImage) -> NodeAddress? {
        guard let endpoint = node.endpoint(named: connection.listener) else { return nil }
        guard endpoint.host.isEmpty else {
            return NodeAddress(node, host: endpoint.host, port: Int32(endpoint.port))
        }
        guard node.id == broker.nodeID else { return nil }
        let port = advertisedPort
        if let published = connection.publishedPort {
            return NodeAddress(node, host: "localhost", port: Int32(port ?? published))
        }
        let local = connection.localAddress
        return NodeAddress(node, host: ownHost(at: local.ip), port: Int32(port ?? local.port))
    }

    /// The port that `advertised.listeners` has for the listener that this client came in on.
    private var advertisedPort: UInt16? {
        let advertised = loop.configuration.advertisedListeners?.first {
            $0.name == connection.listener
        }
        return advertised.flatMap { $0.port == 0 ? nil : $0.port }
    }

    /// The host of the listener that this client has reached at `address`, by name where it has one.
    private func ownHost(at address: IPAddress) -> String {
        let listener = loop.configuration.listeners.first { $0.name == connection.listener }
        if let name = listener?.hostName { return name }
        // A listener without a host takes both addresses of `localhost`.
        let isLoopback: Bool = address == .loopback4 || address == .loopback6
        return isLoopback && listener?.host.isEmpty != false ? "localhost" : address.description
    }

    /// The addresses of the live brokers for this client, by ascending id.
    ///
    /// If no broker is live, this broker is listed anyway. librdkafka forgets the brokers that a response lacks, and
    /// never connects again once it has none.
    var addresses: [NodeAddress] {
        let live = image.liveBrokers.compactMap { address(of: $0) }
        guard live.isEmpty, let own = image.brokers[loop.broker.nodeID] else { return live }
        return address(of: own).map { [$0] } ?? []
    }

    /// The broker that is reported to this client as the controller.
    ///
    /// Any broker that the client can reach will do, since each forwards requests to the real controller (M-10).
    var controllerID: Int32 {
        let known = addresses.map(\.id)
        return known.contains(image.controllerID) ? image.controllerID : known.first ?? -1
    }
}

/// A broker as a client is told of it.
struct NodeAddress {
    var id: Int32
    let host: String
    let port: Int32
    let rack: String?

    init(_ broker: BrokerImage, host: String, port: Int32) {
        id = broker.id
        self.host = host
        self.port = port
        rack = broker.rack
    }
}
