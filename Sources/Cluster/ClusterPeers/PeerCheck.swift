package import KafkaMessages

/// Finds out whether a new connection leads to the node that is meant.
///
/// An address is only a hint: a name server can be out of date, and nodes can exchange their addresses. So a node
/// names its cluster in the ApiVersions request that begins a connection, and the other one answers with its id.
package struct PeerCheck: Sendable {
    /// What the response shows.
    package enum Verdict: Equatable {
        case confirmed
        /// Any node will do, or the node does not name itself: Apache Kafka, or an older Strom.
        case unknown
        case wrong(PeerFailure)
    }

    private let end: ConnectionKey.End
    private let clusterID: String

    /// With an empty `clusterID` a node of any cluster will do.
    package init(of end: ConnectionKey.End, clusterID: String) {
        self.end = end
        self.clusterID = clusterID
    }

    /// The first request of the connection.
    package var request: ApiVersionsRequest {
        var request = ApiVersionsRequest.ofStrom
        request.senderClusterId = clusterID
        return request
    }

    /// Judges the response to ``request``.
    package func verdict(on response: ApiVersionsResponse) -> Verdict {
        guard case .node(let id) = end, response.nodeId >= 0 else { return .unknown }
        guard !response.isOtherCluster else { return .wrong(.otherCluster) }
        return response.nodeId == id ? .confirmed : .wrong(.otherNode(response.nodeId))
    }
}
