import Bytes
import ClusterMetadata
package import Configuration
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

extension KafkaClient {
    /// The nodes that are not active; none in a cluster that has no modes.
    package func nodeModes() throws(ClientError) -> [Int32: NodeMode] {
        try describedNode()?.modes ?? [:]
    }

    /// The ids with which nodes were decommissioned.
    package func decommissionedNodes() throws(ClientError) -> [Int32] {
        try describedNode()?.decommissionedNodes ?? []
    }

    /// Fails unless all nodes know Strom's own records; another controller would store a setting and then ignore it.
    package func requireClusterVersion(meanwhile: String = "") throws {
        let features = try features()
        guard
            features.level(of: SupportedFeature.clusterVersion)
                < SupportedFeature.oldestClusterVersion
        else { return }
        let first =
            features.showOpenMigration || !features.contains(where: \.isStrom)
            ? "`strom migrate finish` when Strom has replaced Apache Kafka on all nodes"
            : "`strom cluster upgrade` when all nodes have this version"
        throw Failure(
            "the cluster has not raised \(SupportedFeature.clusterVersion)",
            advice: "Run \(first).\(meanwhile)")
    }

    /// Fails unless all nodes support maintenance and decommissioning.
    package func requireModes() throws {
        try requireClusterVersion(
            meanwhile:
                " Until then, `strom cluster drain` empties a node, and a stop hands over what it leads."
        )
    }

    /// Adds nodes to one of ``NodeMode/settings``, or takes them from it.
    package func list(_ nodes: [Int32], in setting: String, _ isListed: Bool) throws(ClientError) {
        try change(.allBrokers, list: setting, adding: isListed, nodes.map { "\($0)" })
    }

    /// The diskless partitions that these brokers lead.
    package func disklessPartitions(on brokers: [Int32]) throws -> [PartitionName] {
        let diskless: Set<Uuid> = Set(try describedNode()?.disklessTopics ?? [])
        guard !diskless.isEmpty else { return [] }
        return try metadata(of: nil).topics.filter { diskless.contains($0.topicId) }.flatMap {
            topic in
            topic.partitions.filter { brokers.contains($0.leaderId) }.map {
                PartitionName(topic.name ?? "", $0.partitionIndex)
            }
        }
    }

    /// Whether data directories hold a topic that the user may not describe; `listed` are topics that it may.
    package func hidesTopics(in directories: [LogDirectory], beside listed: [String]) throws -> Bool
    {
        let unlisted: Set<String> = Set(directories.flatMap(\.replicas).map(\.partition.topic))
            .subtracting(listed)
        // The other unlisted topics were created or deleted meanwhile.
        return try !unlisted.isEmpty
            && metadata(of: Array(unlisted)).topics.contains {
                $0.errorCode == ErrorCode.topicAuthorizationFailed.rawValue
            }
    }

    /// The controller's response to DescribeNode; nil if it does not support that request.
    func describedNode() throws(ClientError) -> DescribeNodeResponse? {
        do throws(ClientError) {
            let response = try ask(DescribeNodeRequest(), of: .controller)
            try check(response.errorCode, "cluster", nil)
            return response
        } catch {
            guard case .notSupported = error else { throw error }
            return nil
        }
    }
}

extension DescribeNodeResponse {
    /// The nodes that are not active.
    var modes: [Int32: NodeMode] {
        var modes: [Int32: NodeMode] = [:]
        for node in nodesInMaintenance { modes[node] = .maintenance }
        for node in leavingNodes { modes[node] = .leaving }
        return modes
    }
}
