import Bytes
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Raft

extension BeginQuorumEpochRequest: QuorumRequest {
    // MARK: Incoming

    func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<BeginQuorumEpochResponse>) -> RaftRequest {
        try check(clusterId, for: identity)
        guard let partition = topics.metadataPartition, partition.leaderId >= 0 else {
            throw refusal(.invalidRequest)
        }
        return .beginEpoch(
            RaftRequest.LeaderNotice(
                epoch: Epoch(rawValue: partition.leaderEpoch),
                leader: NodeID(rawValue: partition.leaderId),
                endpoints: leaderEndpoints.map {
                    VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
                },
                voter: voterId < 0
                    ? nil : ReplicaKey(voterId, directory: partition.voterDirectoryId)))
    }

    static func response(
        _ reply: RaftReply, from identity: QuorumIdentity
    ) -> BeginQuorumEpochResponse {
        BeginQuorumEpochResponse(reply, from: identity)
    }

    static func refusal(_ code: ErrorCode) -> BeginQuorumEpochResponse {
        BeginQuorumEpochResponse(code)
    }

    // MARK: Outgoing

    init(_ notice: RaftRequest.LeaderNotice, from identity: QuorumIdentity) {
        self.init()
        let partition: Topics.Partitions = .init(
            voterDirectoryId: notice.voter?.directoryUuid ?? .zero,
            leaderId: notice.leader.rawValue, leaderEpoch: notice.epoch.rawValue)
        clusterId = identity.clusterID
        voterId = notice.voter?.id.rawValue ?? -1
        topics = [Topics(partition)]
        leaderEndpoints = notice.endpoints.map { endpoint in
            LeaderEndpoints(name: endpoint.listener, host: endpoint.host, port: endpoint.port)
        }
    }

    static func answer(
        _ reply: PeerReply<BeginQuorumEpochResponse>, to request: RaftRequest,
        for identity: QuorumIdentity
    ) -> QuorumAnswer {
        reply.response.answer(for: identity) { _ in .done }
    }
}
