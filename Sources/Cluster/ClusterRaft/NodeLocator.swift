package import ClusterPeers
package import KafkaMessages
import KafkaProtocol
import Raft
package import Syscalls
package import Telemetry

/// Finds voters that are not at their recorded addresses.
///
/// Only a leader can record a new address, and there is none until a majority has found each other. So a node that
/// misses a voter sends LocateNodes to every address that it knows: those of `--join`, of the bootstrap servers, of
/// all voters and of ``ClusterNodes``. The request says where the sender is. The response says where the receiver is,
/// and the nodes that have called it. Apache Kafka and older versions of Strom do not offer the API.
package final class NodeLocator: Sendable {
    private struct State {
        var routes: QuorumRoutes
        var nextSearch: Instant?
        /// The addresses that have already been logged, by node.
        var reported: [Int32: PeerAddress] = [:]
    }

    private let peers: any PeerNetwork
    private let identity: QuorumIdentity
    /// Where this node is; nil if it cannot vote.
    private let own: PeerAddress?
    private let servers: [PeerAddress]
    private let clock: @Sendable () -> Instant
    private let log: Log
    private let state: Lock<State>

    /// The time between two searches, and how long one may take.
    private static let searchMs: Int64 = 1_000

    /// Requests of the quorum may take `timeoutMs`.
    package init(
        peers: any PeerNetwork, identity: QuorumIdentity, own: PeerAddress?,
        servers: [PeerAddress], timeoutMs: Int64, clock: @escaping @Sendable () -> Instant,
        log: Log
    ) {
        self.peers = peers
        self.identity = identity
        self.own = own
        self.servers = servers
        self.clock = clock
        self.log = log
        state = Lock(State(routes: QuorumRoutes(timeoutMs: timeoutMs)))
    }

    /// The outcome of the last request to a node or bootstrap server; nil if none was sent.
    package func contact(with end: ConnectionKey.End) -> QuorumContact? {
        state.withLock { $0.routes.contact(with: end) }
    }

    // MARK: Requests of the quorum

    /// Chooses the addresses of a request, and searches for its receiver if that is missing.
    func begin(to end: ConnectionKey.End, at recorded: [PeerAddress]) -> QuorumRoutes.Attempt {
        let now = clock()
        let attempt = state.withLock { $0.routes.begin(to: end, at: recorded, now: now) }
        searchIfLost(end, now: now)
        return attempt
    }

    /// Notes the end of a request.
    ///
    /// - Returns: whether the next request goes to a hint.
    func finish(_ attempt: QuorumRoutes.Attempt, _ outcome: QuorumContact.Outcome) -> Bool {
        let now = clock()
        let usesHint = state.withLock { state in
            state.routes.finish(attempt, outcome, now: now)
            return state.routes.usesHint(for: attempt.end, now: now)
        }
        if attempt.isAtHint, outcome == .answered { report(attempt) }
        searchIfLost(attempt.end, now: now)
        return usesHint
    }

    private func report(_ attempt: QuorumRoutes.Attempt) {
        guard case .node(let node) = attempt.end, let address = attempt.addresses.first,
            state.withLock({ $0.reported.updateValue(address, forKey: node) }) != address
        else { return }
        log.info("found a voter at another address", ["node": "\(node)", "address": "\(address)"])
    }

    // MARK: Searching

    private func searchIfLost(_ end: ConnectionKey.End, now: Instant) {
        guard case .node = end else { return }
        let addresses: [PeerAddress] = state.withLock { state in
            guard state.routes.contact(with: end)?.isLost == true, state.nextSearch ?? now <= now
            else { return [] }
            state.nextSearch = now.advanced(byMilliseconds: Self.searchMs)
            return servers + state.routes.addresses
                + state.routes.hints.firstHand(at: now).map(\.address)
        }
        guard !addresses.isEmpty else { return }
        let request: LocateNodesRequest = .init(
            clusterId: identity.clusterID, nodeId: identity.node.rawValue, host: own?.host ?? "",
            port: own?.port ?? 0)
        for address in Set(addresses).sorted(by: { $0.description < $1.description })
        where address != own {
            peers.send(
                request, over: ConnectionKey(to: .server(address), for: .heartbeats), to: [address],
                timeoutMs: Self.searchMs, minimumVersion: 0
            ) { [weak self] result in
                guard let response = try? result.get().response else { return }
                for node in response.nodes {
                    self?.note(node.nodeId, node.host, node.port, toldBy: response.nodeId)
                }
            }
        }
    }

    /// Answers the search of another node.
    package func answer(_ request: LocateNodesRequest) -> LocateNodesResponse {
        var response = LocateNodesResponse()
        guard identity.mismatch(request.clusterId) == nil else {
            response.errorCode = ErrorCode.inconsistentClusterId.rawValue
            return response
        }
        note(request.nodeId, request.host, request.port, toldBy: request.nodeId)
        let now = clock()
        var known = state.withLock { $0.routes.hints.firstHand(at: now) }
        if let own { known.append((identity.node.rawValue, own)) }
        response.nodeId = identity.node.rawValue
        response.nodes = known.map { id, address in
            LocateNodesResponse.Nodes(nodeId: id, host: address.host, port: address.port)
        }
        return response
    }

    private func note(_ node: Int32, _ host: String, _ port: UInt16, toldBy teller: Int32) {
        guard node >= 0, node != identity.node.rawValue, !host.isEmpty, port > 0 else { return }
        let address = PeerAddress(host: host, port: port)
        let now = clock()
        state.withLock {
            $0.routes.hints.note(address, of: node, isFirstHand: node == teller, at: now)
        }
    }
}
