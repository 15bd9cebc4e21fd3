import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import LogEngine
import Raft
import Syscalls

/// Keeps the file ``ClusterNodes`` up to date.
final class ClusterNodesWriter: Sendable {
    private let core: BrokerCore
    /// What the file has; nil if that is not known.
    private let storedNodes = Lock<ClusterNodes?>(nil)

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// Writes the file again when other nodes have come, gone or moved.
    var tasks: [PeriodicTask] {
        [PeriodicTask { [self] _ in storeClusterNodes() }]
    }

    /// Writes the file if it is out of date, and stores the ``ClusterIncarnation`` once it is known.
    func storeClusterNodes() {
        guard core.isClustered else { return }
        core.quorum.admission.history.storeBirth()
        var nodes = ClusterNodes(
            addresses: otherControllers, isOnlyVoter: !core.quorum.hasOtherVoters)
        if nodes.isOnlyVoter {
            let own = core.member.identity.onListener(
                core.quorum.state.withLock { $0.node.local.endpoints })
            nodes.own = own.first.map { QuorumConfiguration.Address(host: $0.host, port: $0.port) }
        }
        let stored = storedNodes.withLock { $0 }
        // An observer that has lost its leader may know of nobody.
        guard stored != nodes, !nodes.addresses.isEmpty || nodes.isOnlyVoter else { return }
        // What the disk refuses is tried again in the next round.
        guard (try? nodes.store(on: core.storage.files.disk)) != nil else { return }
        storedNodes.withLock { $0 = nodes }
    }

    /// The addresses of the leader, the voters and all registered controllers but this node.
    private var otherControllers: [QuorumConfiguration.Address] {
        let voters = core.quorum.state.withLock { $0.node.voters.voters }
            .filter { $0.key.id.rawValue != core.nodeID }
            .flatMap { core.member.identity.onListener($0.endpoints) }
        let controllers = core.image.controllers.values.filter { $0.id != core.nodeID }
            .flatMap(\.endpoints)
        var addresses =
            voters.map { QuorumConfiguration.Address(host: $0.host, port: $0.port) }
            + controllers.map { .init(host: $0.host, port: $0.port) }
        if let (leader, places) = core.quorum.leaderAddresses(core.member.identity),
            leader != core.nodeID
        {
            addresses += places.map { .init(host: $0.host, port: $0.port) }
        }
        return Set(addresses).sorted { $0.description < $1.description }
    }
}
