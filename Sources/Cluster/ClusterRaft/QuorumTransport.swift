package import Raft

/// Carries the requests of ``RaftQuorum`` to other nodes: over the network, or within a simulation.
package protocol QuorumTransport: Sendable {
    /// Sends a request; `completion` is called once, on any thread.
    func send(_ request: OutgoingRequest, _ completion: @escaping @Sendable (QuorumAnswer) -> Void)
}

/// What became of a request.
package enum QuorumAnswer: Equatable, Sendable {
    /// The payload is the record batches or the snapshot bytes of the reply.
    case reply(RaftReply, payload: [UInt8])
    case disconnected(isRefused: Bool)
}
