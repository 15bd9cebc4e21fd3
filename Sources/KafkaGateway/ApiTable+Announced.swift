import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Text

// What ApiVersions tells of the table, which depends on who asks: clients are not told of what brokers and
// controllers ask each other.

extension ApiTable {
    /// Who is told of APIs.
    enum Audience {
        /// Clients, and Kafka's brokers, on a broker's listener.
        case clients
        /// Nodes of the cluster, and tools that ask the controller, on a listener for controllers.
        case controllers
        /// Nodes of this build on a listener that serves all of it.
        case peers
    }

    /// What ApiVersions tells a connection; only Strom's nodes and commands hear of Strom's own APIs.
    ///
    /// Clients begin to push metrics when they hear of those APIs, so that needs a collector.
    func announced(to connection: ConnectionInfo, in loop: LoopContext) -> [ApiVersionsResponse
        .ApiKeys]
    {
        let (audience, isStrom) = (connection.audience, connection.isFromStrom)
        let hidden: [ApiKey] =
            loop.hasCollector ? [] : [.getTelemetrySubscriptions, .pushTelemetry]
        return rows.filter {
            $0.isAnnounced(to: audience) && (isStrom || !$0.key.isOwn) && !hidden.contains($0.key)
        }.map {
            row in
            var entry = ApiVersionsResponse.ApiKeys()
            entry.apiKey = row.key.rawValue
            entry.minVersion = row.announced.lowerBound
            entry.maxVersion = row.announced.upperBound
            return entry
        }
    }
}

extension ApiTable.Row {
    /// Whether an audience is told of the API, as Kafka tells it.
    func isAnnounced(to audience: ApiTable.Audience) -> Bool {
        switch audience {
        case .clients: isForBrokers
        case .controllers: isForControllers
        case .peers: true
        }
    }
}

extension ConnectionInfo {
    /// Who is at the other end, as far as ApiVersions must know.
    fileprivate var audience: ApiTable.Audience {
        if isForControllers { return .controllers }
        return isFromPeer ? .peers : .clients
    }

    /// Whether the client calls itself a node of Strom.
    var isFromPeer: Bool { clientSoftwareName == Peers.softwareName }

    var isFromStrom: Bool { isFromPeer || clientSoftwareName == "strom" }

    /// Whether the client is librdkafka, under its own name or that of a binding.
    var isFromLibrdkafka: Bool {
        clientSoftwareName.contains("rdkafka") || clientSoftwareName.hasPrefix("confluent-kafka-")
    }
}
