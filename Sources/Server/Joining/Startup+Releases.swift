import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaClient
import KafkaMessages
package import Syscalls

extension Startup {
    /// Fails if a node runs beside which this version cannot work; it opens and changes nothing.
    ///
    /// The metadata cannot tell, because a node's registration outlives it. So the other controllers are asked, until one
    /// shows a level that no such node supports.
    package func checkOtherReleases() throws(Failure) {
        let known: [QuorumConfiguration.Address] =
            (try? ClusterNodes.load(from: metadataLocation.first.disk).addresses) ?? []
        let all = Set(known + QuorumDiscovery(configuration).informants(configuration))
        let name: String = SupportedFeature.clusterVersion
        let oldest: Int16 = SupportedFeature.oldestClusterVersion
        let stopAll: String =
            "stop all nodes, start them with this version, and run `strom cluster upgrade`."
        for address in all.sorted(by: { $0.description < $1.description }) {
            guard let node = versions(at: address) else { continue }
            // The data directory of any other node has the mode of its cluster.
            if metadataLocation.properties == nil { try checkMode(of: node, at: address) }
            let features: [ClusterFeature] = node.features
            guard features.contains(where: \.isStrom) else { continue }
            let feature: ClusterFeature? = features.first { $0.name == name }
            let (level, highest): (Int16, Int16) = (feature?.finalized ?? 0, feature?.highest ?? 0)
            if level >= oldest { return }
            if highest < oldest {
                throw Failure(
                    "the node at \(address) runs a version before 0.5.0, beside which this one cannot work",
                    advice:
                        "Upgrade node by node to 0.5.0 and run `strom cluster upgrade` first. Or \(stopAll)"
                )
            }
            if highest == oldest, level > 0 {
                throw Failure(
                    "the node at \(address) runs version 0.5.0 at level \(level) of \(name), and this one needs level \(oldest)",
                    advice:
                        "Start this node with 0.5.0, and run `strom cluster upgrade` first. Or \(stopAll)"
                )
            }
        }
    }

    /// What another node says of itself; nil if it does not answer.
    func versions(at address: QuorumConfiguration.Address) -> ApiVersionsResponse? {
        host.ask(ApiVersionsRequest(from: .ofJoining(nil)), at: address, configuration.quorumAccess)
    }
}
