package import Bytes
package import ClusterPeers
import KafkaMessages

/// Which process is at the address of a node.
package enum ProbeAnswer: Equatable, Sendable {
    /// This incarnation of the node.
    case runs(Uuid)
    /// One that does not name its incarnation: Apache Kafka, or an older build.
    case unnamed
    /// Nobody listens there, or another node.
    case absent
    /// The connection ended before the answer.
    case disconnected
    case silent
}

extension PeerNetwork {
    /// Asks who is at the addresses of a node; `done` is called once, on any thread, within a second.
    package func probe(
        _ node: Int32, at addresses: [PeerAddress], for purpose: ConnectionKey.Purpose,
        _ done: @escaping @Sendable (ProbeAnswer) -> Void
    ) {
        send(
            ApiVersionsRequest.ofStrom, over: ConnectionKey(to: .node(node), for: purpose),
            to: addresses, timeoutMs: 1_000, minimumVersion: 0
        ) { result in
            switch result {
            case .success(let reply):
                let incarnation = reply.response.incarnation
                done(incarnation.isZero ? .unnamed : .runs(incarnation))
            case .failure(.refused), .failure(.otherNode), .failure(.otherCluster): done(.absent)
            case .failure(.disconnected): done(.disconnected)
            case .failure: done(.silent)
            }
        }
    }
}
