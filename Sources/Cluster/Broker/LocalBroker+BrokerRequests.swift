import ClusterMetadata
import ClusterPeers
import Configuration
import KafkaMessages

/// What this broker asks of others, which are no controllers.
extension LocalBroker {
    /// Sends a request to another broker, by the listener that brokers use among themselves.
    ///
    /// `done` is called once, on any thread, and must not wait. It gets nil if there is no response.
    func askBroker<Request: RequestMessage>(
        _ id: Int32, _ request: Request, over purpose: ConnectionKey.Purpose,
        minimumVersion: Int16 = 0,
        _ done: @escaping @Sendable (Request.Response?) -> Void
    ) {
        guard let endpoint = image.brokers[id].flatMap(nodeEndpoint) else { return done(nil) }
        member.peers.send(
            request, over: ConnectionKey(to: .node(id), for: purpose),
            to: [PeerAddress(host: endpoint.host, port: endpoint.port)],
            timeoutMs: configuration.requests.timeoutMs, minimumVersion: minimumVersion
        ) { result in
            done((try? result.get())?.response)
        }
    }

    /// Where other brokers reach a broker: `inter.broker.listener.name`, or its first listener.
    func nodeEndpoint(of broker: BrokerImage) -> Endpoint? {
        guard let name = configuration.interBrokerListenerName else {
            return broker.endpoints.first
        }
        return broker.endpoint(named: name)
    }

    /// How to ask who runs at a broker's endpoint; nil if that is reached as the listener of the quorum is.
    func probePurpose(at endpoint: Endpoint) -> ConnectionKey.Purpose? {
        let name = configuration.quorumListenerName
        let security = SecurityProtocol.allCases.first { $0.number == endpoint.securityProtocol }
        let isOpen =
            security == .plaintext && configuration.protocols[name] ?? .plaintext == .plaintext
        return isOpen || endpoint.name == name
            ? nil : .brokerProbe(usesTLS: security?.usesTLS ?? false)
    }
}
