import Bytes
package import ClusterPeers
package import KafkaMessages
package import KafkaProtocol
package import Raft

/// Removing a voter (KIP-853).
extension RemoveRaftVoterRequest: QuorumRequest {
    // MARK: Incoming

    package func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<RemoveRaftVoterResponse>) -> RaftRequest {
        if let sentence = identity.mismatch(clusterId) {
            throw QuorumRefusal(response: Self.refusal(.inconsistentClusterId, sentence))
        }
        guard voterId >= 0, !voterDirectoryId.isZero else {
            throw QuorumRefusal(
                response: Self.refusal(
                    .invalidRequest, "Remove voter request didn't include a valid voter"))
        }
        return .removeVoter(ReplicaKey(voterId, directory: voterDirectoryId))
    }

    package static func response(
        _ reply: RaftReply, from identity: QuorumIdentity
    ) -> RemoveRaftVoterResponse {
        guard case .rejected(let error) = reply.content else { return refusal(.none) }
        return refusal(error.code, error.sentence(on: "removing"))
    }

    package static func refusal(_ code: ErrorCode) -> RemoveRaftVoterResponse { refusal(code, nil) }

    private static func refusal(
        _ code: ErrorCode, _ sentence: String?
    ) -> RemoveRaftVoterResponse {
        RemoveRaftVoterResponse(errorCode: code.rawValue, errorMessage: sentence)
    }

    // MARK: Outgoing

    init(_ voter: ReplicaKey, from identity: QuorumIdentity) {
        self.init()
        clusterId = identity.clusterID
        voterId = voter.id.rawValue
        voterDirectoryId = voter.directoryUuid
    }

    package static func answer(
        _ reply: PeerReply<RemoveRaftVoterResponse>, to request: RaftRequest,
        for identity: QuorumIdentity
    ) -> QuorumAnswer {
        guard case .removeVoter(let voter) = request else { return .malformed }
        return QuorumAnswer(.done, errorCode: reply.response.errorCode, about: voter)
    }
}
