import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import Syscalls

extension RequestContext {
    /// The image in force, as this request's loop was last told.
    var image: MetadataImage { loop.image }

    var broker: LocalBroker { loop.broker }

    /// Where this client reaches a broker: by the listener that it came in on (C-14).
    ///
    /// A listener without an advertised host tells each client the address by which it came, with the advertised
    /// port if there is one.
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
        return NodeAddress(
            node, host: isLocalhost(local.ip) ? "localhost" : local.ip.description,
            port: Int32(port ?? local.port))
    }

    /// The port that `advertised.listeners` has for the listener that this client came in on.
    private var advertisedPort: UInt16? {
        let advertised = loop.configuration.advertisedListeners?.first {
            $0.name == connection.listener
        }
        return advertised.flatMap { $0.port == 0 ? nil : $0.port }
    }

    /// Whether `localhost` leads this client to the broker, whichever of its two addresses the client takes.
    private func isLocalhost(_ address: IPAddress) -> Bool {
        guard address == .loopback4 || address == .loopback6 else { return false }
        let listener = loop.configuration.listeners.first { $0.name == connection.listener }
        return ["", "localhost"].contains(listener?.host ?? "")
    }

    /// Where this client reaches the brokers that take part, by ascending id.
    ///
    /// If none does, it is this one: librdkafka forgets the brokers that an answer lacks, and never connects again
    /// once it has none.
    var addresses: [NodeAddress] {
        let live = image.liveBrokers.compactMap { address(of: $0) }
        guard live.isEmpty, let own = image.brokers[loop.broker.nodeID] else { return live }
        return address(of: own).map { [$0] } ?? []
    }

    /// The broker that decides about metadata, where this client can reach it.
    ///
    /// Any broker may be named, since each passes such requests on (M-10).
    var controllerID: Int32 {
        let known = addresses.map(\.id)
        return known.contains(image.controllerID) ? image.controllerID : known.first ?? -1
    }
}

/// A broker as a client is told of it.
struct NodeAddress {
    let id: Int32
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
