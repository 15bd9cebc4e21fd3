import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import KafkaMessages
import KafkaProtocol
import Raft
import Syscalls

/// Tells the other voters of a hanging disk when the node's own heartbeats cannot.
///
/// The controller writes to the metadata log under the quorum's lock. If the disk blocks that write, every thread that
/// needs the quorum waits, and so do the heartbeats. The others elect a controller, which would wait a whole session
/// for this broker. So a voter has a timer and connections on a thread that takes no lock which a write holds. It
/// cannot learn who leads, and tells all voters.
///
/// Every node of a cluster has the timer, because it also tells the gateway when clients may be waiting in vain.
final class StandbyHeartbeats: Sendable {
    private let core: BrokerCore
    private let state: Lock<State> = Lock(State())

    private struct State {
        /// Nil until the node has been part of a cluster.
        var network: (any PeerNetwork)?
        /// The other voters; none while this node has no vote.
        var voters: [(id: Int32, addresses: [PeerAddress])] = []
        var isStopped: Bool = false
        /// See ``DiskMonitor/whileStuck(_:)``.
        var observer: (@Sendable () -> Void)?
    }

    /// How often the disks are checked, which is small beside the five seconds after which a disk counts as hanging.
    private static let intervalMs: Int64 = 500
    private static let timeoutMs: Int64 = 2000

    init(_ core: BrokerCore) {
        self.core = core
    }

    func whileStuck(_ observer: @escaping @Sendable () -> Void) {
        state.withLock { $0.observer = observer }
    }

    /// Notes where the other voters are, after each commit; the first call in a cluster starts the timer.
    func followVoters() {
        guard core.isClustered else { return }
        // A controller of Apache Kafka would ignore the report, and keep the broker's session alive.
        let reports: Bool = core.configuration.roles.isBroker && !core.image.isMigrating
        let node = core.nodeID
        let identity = core.member.identity
        let all = core.quorum.state.withLock { $0.node.voters.voters }
        let others = all.filter { $0.key.id.rawValue != node }
        let voters = (reports && others.count < all.count ? others : []).map { voter in
            let addresses = identity.onListener(voter.endpoints).map {
                PeerAddress(host: $0.host, port: $0.port)
            }
            return (id: voter.key.id.rawValue, addresses: addresses)
        }
        let started = state.withLock { state -> (any PeerNetwork)? in
            state.voters = voters
            guard state.network == nil, !state.isStopped else { return nil }
            state.network = core.member.network("strom-\(node)") { [weak self] in self?.timeIsUp() }
            return state.network
        }
        started?.wake(at: core.clock())
    }

    /// Ends the thread.
    func stop() {
        let network = state.withLock { state in
            state.isStopped = true
            state.observer = nil
            return state.network
        }
        network?.stop()
    }

    private func timeIsUp() {
        let (network, voters, observer) = state.withLock { ($0.network, $0.voters, $0.observer) }
        let now = core.clock()
        network?.wake(at: now.advanced(byMilliseconds: Self.intervalMs))
        core.storage.disks.observe(at: now)
        if core.storage.disks.isHanging || core.doubt.isWithdrawn { observer?() }
        guard !voters.isEmpty, core.storage.disks.metadataFault == .hanging else { return }
        // The periodic tasks may wait for a replica whose write is blocked.
        core.member.later(withinMs: 0) { [weak core] in core?.handOverQuorum() }
        guard let heartbeat = core.member.overdueHeartbeat(at: now) else { return }
        for (id, addresses) in voters where !addresses.isEmpty {
            network?.send(
                heartbeat, over: ConnectionKey(to: .node(id), for: .controller), to: addresses,
                timeoutMs: Self.timeoutMs, minimumVersion: 0
            ) { [weak core] result in
                guard let response = try? result.get().response, response.errorCode == 0 else {
                    return
                }
                core?.member.note(missed: Offset(rawValue: response.metadataOffset))
            }
        }
    }
}
