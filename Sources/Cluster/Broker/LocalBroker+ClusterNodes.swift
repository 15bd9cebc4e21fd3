import Bytes
import ClusterAlerts
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import LogEngine
import Raft
import Syscalls

extension LocalBroker {
    /// Writes the file again when other nodes have come, gone or moved.
    static var clusterNodesTasks: [PeriodicTask] {
        [PeriodicTask { broker, _ in broker.storeClusterNodes() }]
    }

    /// Writes the file if it is out of date, and the cluster's mark once it is known.
    func storeClusterNodes() {
        guard isClustered else { return }
        quorum.admission.history.storeBirth()
        var nodes = ClusterNodes(addresses: otherControllers, isOnlyVoter: !quorum.hasOtherVoters)
        if nodes.isOnlyVoter {
            let own = member.identity.onListener(quorum.state.withLock { $0.node.local.endpoints })
            nodes.own = own.first.map { QuorumConfiguration.Address(host: $0.host, port: $0.port) }
        }
        let stored = storedNodes.withLock { $0 }
        // An observer that has lost its leader may know of nobody.
        guard stored != nodes, !nodes.addresses.isEmpty || nodes.isOnlyVoter else { return }
        // What the disk refuses is tried again in the next round.
        guard (try? nodes.store(on: reconciler.files.disk)) != nil else { return }
        storedNodes.withLock { $0 = nodes }
    }

    /// The addresses of the leader, the voters and all registered controllers but this node.
    private var otherControllers: [QuorumConfiguration.Address] {
        let voters = quorum.state.withLock { $0.node.voters.voters }
            .filter { $0.key.id.rawValue != nodeID }
            .flatMap { member.identity.onListener($0.endpoints) }
        let controllers = image.controllers.values.filter { $0.id != nodeID }
            .flatMap(\.endpoints)
        var addresses =
            voters.map { QuorumConfiguration.Address(host: $0.host, port: $0.port) }
            + controllers.map { .init(host: $0.host, port: $0.port) }
        if let (leader, places) = quorum.leaderAddresses(member.identity), leader != nodeID {
            addresses += places.map { .init(host: $0.host, port: $0.port) }
        }
        return Set(addresses).sorted { $0.description < $1.description }
    }
}

extension BrokerEnvironment {
    /// Makes a node that followed another one look for it again, if the settings name no nodes.
    ///
    /// The log names no voters until there are three nodes, so the second one would take itself for the only voter.
    func recallOthers(
        _ configuration: inout BrokerConfiguration, after election: ElectionState?
    ) throws(ClusterError) {
        let id = NodeID(rawValue: configuration.nodeID)
        guard configuration.quorum.voters.isEmpty, configuration.quorum.bootstrapServers.isEmpty,
            let election, election.vote == nil, election.leader != id
        else { return }
        do throws(Errno) {
            configuration.quorum.bootstrapServers = try ClusterNodes.load(from: disk).addresses
        } catch {
            throw .storage("The data directory cannot be read: \(error)")
        }
    }

    /// Gives the data directory a new id if the node has lost its vote or records that it had.
    ///
    /// The quorum takes it for a new replica then, which does not vote (KIP-853). A node that was alone
    /// goes on with what it has. If the settings name the voters, Raft itself recovers the vote.
    mutating func replaceReplica(
        _ configuration: inout BrokerConfiguration, brokerLog: BrokerLog,
        random: inout any RandomNumberGenerator & Sendable, adding files: inout Replacements
    ) throws(ClusterError) {
        guard !isNew, configuration.quorum.voters.isEmpty else { return }
        do throws(Errno) {
            let known = configuration.quorum.bootstrapServers
            let stored = try ClusterNodes.load(from: disk).addresses
            configuration.quorum.bootstrapServers += stored.filter { !known.contains($0) }
            guard !configuration.quorum.bootstrapServers.isEmpty else { return }
            // The next start may come before the metadata does, and without these addresses.
            if stored.isEmpty { try ClusterNodes(addresses: known).store(on: disk) }
            formerIDs.append(directoryID)
            directoryID = .random(using: &random)
            (isNew, formsQuorum) = (true, false)
            let properties = MetaProperties(
                nodeID: configuration.nodeID, clusterID: clusterID, directoryID: directoryID,
                formerIDs: formerIDs)
            try files.add(MetaProperties.fileName, Array(properties.text.utf8))
        } catch {
            throw .storage("The data directory cannot be written: \(error)")
        }
        brokerLog.lostMetadata(of: configuration.nodeID)
    }
}
