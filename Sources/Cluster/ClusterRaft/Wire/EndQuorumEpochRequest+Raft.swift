import Bytes
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Raft

extension EndQuorumEpochRequest: QuorumRequest {
    // MARK: Incoming

    func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<EndQuorumEpochResponse>) -> RaftRequest {
        try check(clusterId, for: identity)
        guard let partition = topics.metadataPartition, partition.leaderId >= 0 else {
            throw refusal(.invalidRequest)
        }
        let notice = RaftRequest.LeaderNotice(
            epoch: Epoch(rawValue: partition.leaderEpoch),
            leader: NodeID(rawValue: partition.leaderId),
            endpoints: leaderEndpoints.map {
                VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
            }, voter: nil)
        return .endEpoch(notice, successors: partition.successors)
    }

    static func response(
        _ reply: RaftReply, from identity: QuorumIdentity
    ) -> EndQuorumEpochResponse {
        EndQuorumEpochResponse(reply, from: identity)
    }

    static func refusal(_ code: ErrorCode) -> EndQuorumEpochResponse {
        EndQuorumEpochResponse(code)
    }

    // MARK: Outgoing

    init(
        _ notice: RaftRequest.LeaderNotice, successors: [ReplicaKey],
        from identity: QuorumIdentity
    ) {
        self.init()
        var partition = Topics.Partitions()
        partition.leaderId = notice.leader.rawValue
        partition.leaderEpoch = notice.epoch.rawValue
        partition.successors = successors
        clusterId = identity.clusterID
        topics = [Topics(partition)]
        leaderEndpoints = notice.endpoints.map { endpoint in
            LeaderEndpoints(name: endpoint.listener, host: endpoint.host, port: endpoint.port)
        }
    }

    static func answer(
        _ reply: PeerReply<EndQuorumEpochResponse>, to request: RaftRequest,
        for identity: QuorumIdentity
    ) -> QuorumAnswer {
        reply.response.answer(for: identity) { _ in .done }
    }
}

extension EndQuorumEpochRequest.Topics.Partitions {
    /// The successors, the best first.
    ///
    /// Version 0 has only their ids.
    fileprivate var successors: [ReplicaKey] {
        get {
            guard preferredCandidates.isEmpty else {
                return preferredCandidates.map {
                    ReplicaKey($0.candidateId, directory: $0.candidateDirectoryId)
                }
            }
            return preferredSuccessors.map { ReplicaKey($0, directory: .zero) }
        }
        set {
            preferredSuccessors = newValue.map(\.id.rawValue)
            preferredCandidates = newValue.map { successor in
                PreferredCandidates(
                    candidateId: successor.id.rawValue,
                    candidateDirectoryId: successor.directoryUuid)
            }
        }
    }
}
