package import ClusterPeers
package import KafkaMessages
package import KafkaProtocol
package import Raft

/// A request of Kafka's protocol for ``RaftNode``.
package protocol QuorumRequest: RequestMessage where Response: QuorumResponse {
    var clusterId: String? { get set }
    /// What a node of Strom says about itself; nil for other senders, and in requests that have no place for it.
    var quorumSender: QuorumSender? { get set }

    /// Converts an incoming request.
    ///
    /// - Throws: the response to a request that is not for this cluster or its metadata log, or
    ///   that makes no sense.
    func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<Response>) -> RaftRequest

    /// Converts a reply to an incoming request.
    ///
    /// Without ``RaftReply/leadership`` an error is the error of the whole response. If it were the
    /// partition's, the receiver would take it for the reply of an older epoch and not back off.
    static func response(_ reply: RaftReply, from identity: QuorumIdentity) -> Response

    /// Returns a response that contains only this error.
    static func refusal(_ code: ErrorCode) -> Response

    /// Converts the response to an outgoing request.
    ///
    /// A response that makes no sense becomes ``RaftError/invalid``.
    static func answer(
        _ reply: PeerReply<Response>, to request: RaftRequest, for identity: QuorumIdentity
    ) -> QuorumAnswer
}

/// The response to a ``QuorumRequest``.
package protocol QuorumResponse: ResponseMessage {
    /// The error of the whole response.
    var errorCode: Int16 { get }
}

extension AddRaftVoterResponse: QuorumResponse {}
extension BeginQuorumEpochResponse: QuorumResponse {}
extension EndQuorumEpochResponse: QuorumResponse {}
extension FetchResponse: QuorumResponse {}
extension FetchSnapshotResponse: QuorumResponse {}
extension RemoveRaftVoterResponse: QuorumResponse {}
extension UpdateRaftVoterResponse: QuorumResponse {}
extension VoteResponse: QuorumResponse {}

/// The response to a request that ``RaftNode`` does not receive.
package struct QuorumRefusal<Response: ResponseMessage>: Error {
    package let response: Response
}

extension QuorumRequest {
    /// Checks the cluster's id, if the request has one.
    func check(
        _ clusterID: String?, for identity: QuorumIdentity
    ) throws(QuorumRefusal<Response>) {
        if identity.mismatch(clusterID) != nil { throw refusal(.inconsistentClusterId) }
    }

    /// Converts the request of another cluster; nil if it makes no sense.
    package func withoutClusterID(for identity: QuorumIdentity) -> RaftRequest? {
        var request = self
        request.clusterId = nil
        return try? request.raftRequest(for: identity)
    }

    func refusal(_ code: ErrorCode) -> QuorumRefusal<Response> {
        QuorumRefusal(response: Self.refusal(code))
    }
}

extension RaftReply {
    /// The error code of the reply; 0 if the request succeeded.
    var code: ErrorCode {
        if case .rejected(let error) = content { error.code } else { .none }
    }
}

extension Leadership {
    /// The leader's id on the wire; -1 if there is none.
    var leaderID: Int32 { leader?.rawValue ?? -1 }
}
