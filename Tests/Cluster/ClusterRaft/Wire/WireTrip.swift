import Bytes
import KafkaMessages
import KafkaProtocol

@testable import ClusterPeers
@testable import ClusterRaft
@testable import Raft

/// Takes messages of the quorum over the wire: each is encoded and decoded in one version.
struct WireTrip {
    static let identity = QuorumIdentity(
        clusterID: "cluster", node: NodeID(rawValue: 2), listener: "CONTROLLER")
    static let leadership = Leadership(
        epoch: Epoch(rawValue: 7), leader: NodeID(rawValue: 1),
        endpoints: Voter.example(1).endpoints)
    /// As ``leadership``, from a version that does not have the leader's address.
    static let bareLeadership = Leadership(epoch: Epoch(rawValue: 7), leader: NodeID(rawValue: 1))

    let version: Int16

    private func copy<Message: KafkaMessages.Message>(
        _ message: Message
    ) throws -> (Message, [UInt8]) {
        var writer = ByteWriter()
        message.encode(to: &writer, version: version)
        let bytes = writer.buffer.bytes
        var reader = ByteReader(bytes)
        let copy = try Message(from: &reader, version: version)
        return (copy, unsafe bytes.withUnsafeBytes { unsafe Array($0) })
    }

    /// What the receiver of a request gives to Raft.
    func receive(_ request: some QuorumRequest) throws -> RaftRequest {
        try copy(request).0.raftRequest(for: Self.identity)
    }

    /// What the sender of a request is told when the receiver's Raft has given this reply.
    ///
    /// `add` adds what only the receiver's log knows.
    func answer<Request: QuorumRequest>(
        _: Request.Type, _ reply: RaftReply, to request: RaftRequest,
        adding add: (inout Request.Response) -> Void = { _ in }
    ) throws -> QuorumAnswer {
        var response = Request.response(reply, from: Self.identity)
        add(&response)
        let (received, frame) = try copy(response)
        return Request.answer(
            PeerReply(received, frame: frame[...]), to: request, for: Self.identity)
    }
}

extension QuorumRequest {
    /// The response to a request that is not given to Raft; nil if it is.
    var refusal: Response? {
        do {
            _ = try raftRequest(for: WireTrip.identity)
            return nil
        } catch {
            return error.response
        }
    }
}

extension QuorumAnswer {
    /// A reply without payload.
    static func reply(
        _ content: RaftReply.Content, _ leadership: Leadership?
    ) -> QuorumAnswer {
        .reply(RaftReply(content, leadership: leadership), payload: [])
    }
}
