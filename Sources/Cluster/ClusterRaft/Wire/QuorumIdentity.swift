import Bytes
import ClusterMetadata
package import Raft

/// What the messages of the quorum contain and ``RaftRequest`` does not.
package struct QuorumIdentity: Equatable, Sendable {
    package let clusterID: String
    /// This node.
    package let node: NodeID
    /// The listener by which the nodes of the quorum reach each other, such as `CONTROLLER`.
    package let listener: String

    package init(clusterID: String, node: NodeID, listener: String) {
        self.clusterID = clusterID
        self.node = node
        self.listener = listener
    }

    /// Kafka's sentence about a request with another cluster's id; nil if there is no mismatch.
    package func mismatch(_ id: String?) -> String? {
        guard let id, id != clusterID else { return nil }
        return "The given id \"\(id)\" doesn't match the cluster id \"\(clusterID)\""
    }

    /// The address of the reply's leader; nil if there is no leader or if it is not known.
    func leaderEndpoint(_ leadership: Leadership) -> VoterEndpoint? {
        leadership.leader == nil ? nil : onListener(leadership.endpoints).first
    }

    /// Reads a leader from a reply; `address` is the one that belongs to the leader's id.
    func leadership(
        epoch: Int32, leader: Int32, address: (host: String, port: UInt16)?
    ) -> Leadership {
        guard leader >= 0 else { return Leadership(epoch: Epoch(rawValue: epoch), leader: nil) }
        let endpoint = address.map {
            VoterEndpoint(listener: listener, host: $0.host, port: $0.port)
        }
        return Leadership(
            epoch: Epoch(rawValue: epoch), leader: NodeID(rawValue: leader),
            endpoints: endpoint.map { [$0] } ?? [])
    }

    /// Returns those endpoints by which the nodes of the quorum reach each other.
    ///
    /// As in Kafka, the case of a listener's name does not matter.
    package func onListener(_ endpoints: [VoterEndpoint]) -> [VoterEndpoint] {
        endpoints.filter { $0.listener.uppercased() == listener.uppercased() }
    }
}

/// The partition whose log the quorum keeps.
enum MetadataPartition {
    static let topic = TopicName.clusterMetadata
    /// The topic's id, the same in every cluster.
    static let topicID = Uuid(high: 0, low: 1)
    static let index: Int32 = 0
}
