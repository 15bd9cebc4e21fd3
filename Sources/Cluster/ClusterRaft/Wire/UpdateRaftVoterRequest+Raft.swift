import Bytes
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Raft

/// New addresses and versions of a voter (KIP-853).
extension UpdateRaftVoterRequest: QuorumRequest {
    // MARK: Incoming

    func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<UpdateRaftVoterResponse>) -> RaftRequest {
        try check(clusterId, for: identity)
        let minimum = kRaftVersionFeature.minSupportedVersion
        let maximum = kRaftVersionFeature.maxSupportedVersion
        let endpoints = listeners.map {
            VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
        }
        guard voterId >= 0, !voterDirectoryId.isZero, 0 <= minimum, minimum <= maximum,
            !identity.onListener(endpoints).isEmpty
        else { throw refusal(.invalidRequest) }
        return .updateVoter(
            Raft.Voter(
                key: ReplicaKey(voterId, directory: voterDirectoryId), endpoints: endpoints,
                versions: minimum...maximum),
            epoch: Epoch(rawValue: currentLeaderEpoch))
    }

    static func response(
        _ reply: RaftReply, from identity: QuorumIdentity
    ) -> UpdateRaftVoterResponse {
        var response = refusal(reply.code)
        guard let leadership = reply.leadership else { return response }
        response.currentLeader.leaderId = leadership.leaderID
        response.currentLeader.leaderEpoch = leadership.epoch.rawValue
        if let address = identity.leaderEndpoint(leadership) {
            response.currentLeader.host = address.host
            response.currentLeader.port = Int32(address.port)
        }
        return response
    }

    static func refusal(_ code: ErrorCode) -> UpdateRaftVoterResponse {
        UpdateRaftVoterResponse(errorCode: code.rawValue)
    }

    // MARK: Outgoing

    init(_ voter: Raft.Voter, epoch: Epoch, from identity: QuorumIdentity) {
        self.init()
        clusterId = identity.clusterID
        currentLeaderEpoch = epoch.rawValue
        voterId = voter.key.id.rawValue
        voterDirectoryId = voter.key.directoryUuid
        listeners = voter.endpoints.map { endpoint in
            Listeners(name: endpoint.listener, host: endpoint.host, port: endpoint.port)
        }
        kRaftVersionFeature.minSupportedVersion = voter.versions.lowerBound
        kRaftVersionFeature.maxSupportedVersion = voter.versions.upperBound
    }

    static func answer(
        _ reply: PeerReply<UpdateRaftVoterResponse>, to request: RaftRequest,
        for identity: QuorumIdentity
    ) -> QuorumAnswer {
        guard case .updateVoter(let voter, _) = request else { return .malformed }
        let leader = reply.response.currentLeader
        let port = UInt16(exactly: leader.port)
        let address = leader.host.isEmpty ? nil : port.map { (leader.host, $0) }
        // A leader with kraft.version 0 may not keep the data. There is nothing to repeat then.
        let code = ErrorCode(rawValue: reply.response.errorCode)
        return QuorumAnswer(
            .done, errorCode: code == .unsupportedVersion ? 0 : code.rawValue,
            leadership: identity.leadership(
                epoch: leader.leaderEpoch, leader: leader.leaderId, address: address),
            about: voter.key)
    }
}
