import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Raft

extension VoteRequest: QuorumRequest {
    // MARK: Incoming

    func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<VoteResponse>) -> RaftRequest {
        try check(clusterId, for: identity)
        guard let partition = topics.metadataPartition, partition.replicaId >= 0 else {
            throw refusal(.invalidRequest)
        }
        // Version 0 does not have the voter.
        let voter =
            voterId < 0
            ? ReplicaKey(id: identity.node, directory: nil)
            : ReplicaKey(voterId, directory: partition.voterDirectoryId)
        return .vote(
            RaftRequest.Vote(
                epoch: Epoch(rawValue: partition.replicaEpoch),
                candidate: ReplicaKey(
                    partition.replicaId, directory: partition.replicaDirectoryId),
                log: LogPosition(
                    epoch: Epoch(rawValue: partition.lastOffsetEpoch),
                    offset: LogOffset(rawValue: partition.lastOffset)),
                isPreVote: partition.preVote, voter: voter))
    }

    static func response(_ reply: RaftReply, from identity: QuorumIdentity) -> VoteResponse {
        VoteResponse(reply, from: identity) { partition in
            partition.voteGranted = reply.content == .vote(isGranted: true)
        }
    }

    static func refusal(_ code: ErrorCode) -> VoteResponse { VoteResponse(code) }

    // MARK: Outgoing

    init(_ vote: RaftRequest.Vote, from identity: QuorumIdentity) {
        self.init()
        let partition: Topics.Partitions = .init(
            replicaEpoch: vote.epoch.rawValue, replicaId: vote.candidate.id.rawValue,
            replicaDirectoryId: vote.candidate.directoryUuid,
            voterDirectoryId: vote.voter.directoryUuid, lastOffsetEpoch: vote.log.epoch.rawValue,
            lastOffset: vote.log.offset.rawValue, preVote: vote.isPreVote)
        clusterId = identity.clusterID
        voterId = vote.voter.id.rawValue
        topics = [Topics(partition)]
    }

    static func answer(
        _ reply: PeerReply<VoteResponse>, to request: RaftRequest, for identity: QuorumIdentity
    ) -> QuorumAnswer {
        reply.response.answer(for: identity) { .vote(isGranted: $0.voteGranted) }
    }
}
