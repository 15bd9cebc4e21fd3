import ClusterRaft
import Configuration
import KafkaMessages
import LogEngine
import Syscalls

/// Prevents a node from starting on a copy of the only voter's data directory while the original runs.
///
/// The quorum admits all other nodes, but the only voter needs nobody's approval. So it checks whether a node with its
/// ids answers at the address where it last ran.
enum OnlyVoterCheck {
    /// To be called before the node listens, and before it writes to its directories.
    static func refuseCopy(_ directory: DataDirectory, _ startup: Startup) throws(Failure) {
        guard !directory.log.isNew,
            let address = ClusterNodes.addressOfOnlyVoter(on: directory.disk)
        else { return }
        let properties = directory.log.properties
        let request: ApiVersionsRequest = .init(
            clientSoftwareName: "strom", clientSoftwareVersion: Version.number,
            senderClusterId: properties.clusterID)
        guard
            let answer = startup.host.ask(request, at: address, startup.configuration.quorumAccess),
            answer.nodeId == properties.nodeID, !answer.isOtherCluster
        else { return }
        throw Failure(
            "another process is node \(properties.nodeID) of this cluster: it runs at \(address)",
            advice:
                "\(directory.path) is a copy of its data directory. A new node needs an empty one.")
    }
}
