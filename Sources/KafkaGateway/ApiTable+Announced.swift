import ClusterMetadata
import ClusterPeers
import KafkaMessages
import KafkaProtocol

// What ApiVersions advertises depends on who asks: the APIs that brokers and controllers use among themselves are
// hidden from clients.

extension ApiTable {
    /// Who asks for the list of APIs.
    enum Audience {
        /// Clients, and Kafka's brokers, on a broker's listener.
        case clients
        /// Nodes of the cluster, and tools that ask the controller, on a listener for controllers.
        case controllers
        /// Nodes of this build on a listener that serves all of it.
        case peers
    }

    /// The highest versions that version 0.5.0 answers, where this one has more.
    private static let highestAtLevel4: [ApiKey: Int16] = [
        .txnOffsetCommit: 5, .deleteGroups: 2, .streamsGroupHeartbeat: 0, .streamsGroupDescribe: 0,
    ]

    /// Returns the APIs that are advertised to a connection; Strom's own are advertised only to its nodes and commands.
    ///
    /// Clients begin to push metrics when those APIs are advertised, so they are hidden unless there is a collector.
    func announced(to connection: ConnectionInfo, in loop: LoopContext) -> [ApiVersionsResponse
        .ApiKeys]
    {
        let audience = connection.audience
        let isStrom = connection.isFromStrom
        let hidden: [ApiKey] =
            loop.hasCollector ? [] : [.getTelemetrySubscriptions, .pushTelemetry]
        // A relay passes requests on to a broker that may run version 0.5.0.
        let limits: [ApiKey: Int16] =
            connection.line != nil && loop.image.clusterVersion < 5 ? Self.highestAtLevel4 : [:]
        return rows.filter {
            $0.isAnnounced(to: audience) && (isStrom || !$0.key.isOwn) && !hidden.contains($0.key)
        }.map {
            row in
            ApiVersionsResponse.ApiKeys(
                apiKey: row.key.rawValue, minVersion: row.announced.lowerBound,
                maxVersion: limits[row.key] ?? row.announced.upperBound)
        }
    }
}

extension ApiTable.Row {
    /// Whether the API is advertised to an audience, as in Kafka.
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
}
