import Bytes
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Raft

/// Adding a voter (KIP-853).
extension AddRaftVoterRequest: QuorumRequest {
    // MARK: Incoming

    func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<AddRaftVoterResponse>) -> RaftRequest {
        if let sentence = identity.mismatch(clusterId) {
            throw QuorumRefusal(response: Self.refusal(.inconsistentClusterId, sentence))
        }
        guard voterId >= 0, !voterDirectoryId.isZero else {
            throw QuorumRefusal(
                response: Self.refusal(
                    .invalidRequest, "Add voter request didn't include a valid voter"))
        }
        let endpoints = listeners.map {
            VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
        }
        guard !identity.onListener(endpoints).isEmpty else {
            throw QuorumRefusal(
                response: Self.refusal(
                    .invalidRequest,
                    "Add voter request didn't include the endpoint for the default listener "
                        + identity.listener))
        }
        return .addVoter(
            ReplicaKey(voterId, directory: voterDirectoryId), endpoints,
            waitsForCommit: ackWhenCommitted)
    }

    static func response(
        _ reply: RaftReply, from identity: QuorumIdentity
    ) -> AddRaftVoterResponse {
        guard case .rejected(let error) = reply.content else { return refusal(.none) }
        return refusal(error.code, error.sentence(on: "adding"))
    }

    static func refusal(_ code: ErrorCode) -> AddRaftVoterResponse { refusal(code, nil) }

    private static func refusal(_ code: ErrorCode, _ sentence: String?) -> AddRaftVoterResponse {
        AddRaftVoterResponse(errorCode: code.rawValue, errorMessage: sentence)
    }

    // MARK: Outgoing

    init(
        _ voter: ReplicaKey, _ endpoints: [VoterEndpoint], waitsForCommit: Bool, timeoutMs: Int64,
        from identity: QuorumIdentity
    ) {
        self.init()
        clusterId = identity.clusterID
        self.timeoutMs = Int32(clamping: timeoutMs)
        voterId = voter.id.rawValue
        voterDirectoryId = voter.directoryUuid
        listeners = endpoints.map { endpoint in
            Listeners(name: endpoint.listener, host: endpoint.host, port: endpoint.port)
        }
        ackWhenCommitted = waitsForCommit
    }

    static func answer(
        _ reply: PeerReply<AddRaftVoterResponse>, to request: RaftRequest,
        for identity: QuorumIdentity
    ) -> QuorumAnswer {
        guard case .addVoter(let voter, _, _) = request else { return .malformed }
        return QuorumAnswer(.done, errorCode: reply.response.errorCode, about: voter)
    }
}
