package import Raft
import Syscalls

/// Requests between nodes.
extension RaftQuorum {
    /// Answers a request of another node, or of a client.
    ///
    /// `reply` is called once, on any thread, and must not wait.
    package func receive(_ request: RaftRequest, _ reply: @escaping @Sendable (RaftReply) -> Void) {
        step(mayWait: false) { state in
            state.lastRequest += 1
            let id = RequestID(rawValue: state.lastRequest)
            state.replies[id] = reply
            return .request(request, id)
        }
    }

    /// Sends a request of the node, and passes the reply to it.
    func send(_ request: OutgoingRequest) {
        transport.send(request) { [weak self] answer in
            guard let self else { return }
            receive(answer, to: request.id)
            if case .disconnected = answer, case .node(let node) = request.receiver {
                state.withLock { $0.observer }?.quorumMisses(node.rawValue)
            }
        }
    }

    private func receive(_ answer: QuorumAnswer, to id: CorrelationID) {
        step(mayWait: false) { state in
            switch answer {
            case .disconnected(let isRefused): return .disconnected(id, isRefused: isRefused)
            case .reply(let reply, let payload):
                state.payload = payload
                return .reply(reply, id)
            }
        }
    }
}
