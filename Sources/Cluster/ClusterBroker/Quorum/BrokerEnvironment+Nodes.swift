import Bytes
import ClusterMetadata
import ClusterRaft
import Configuration
import LogEngine
import Raft
import Syscalls
import Telemetry

extension BrokerEnvironment {
    /// Restores a former follower's bootstrap servers from ``ClusterNodes``, if the settings name no nodes.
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
            // Store the addresses: the node may restart without them before it has fetched any metadata.
            if stored.isEmpty { try ClusterNodes(addresses: known).store(on: disk) }
            formerIDs.append(directoryID)
            directoryID = .random(using: &random)
            isNew = true
            formsQuorum = false
            var properties = MetaProperties(
                nodeID: configuration.nodeID, clusterID: clusterID, directoryID: directoryID,
                formerIDs: formerIDs)
            let before: MetaProperties? = try MetaProperties.load(from: disk)
            properties.hasJournal = before?.hasJournal == true
            properties.isForTesting = before?.isForTesting == true
            try files.add(MetaProperties.fileName, Array(properties.text.utf8))
        } catch {
            throw .storage("The data directory cannot be written: \(error)")
        }
        brokerLog.lostMetadata(of: configuration.nodeID)
    }
}
