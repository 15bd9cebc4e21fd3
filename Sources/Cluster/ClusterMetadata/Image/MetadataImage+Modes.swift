package import Bytes
package import Configuration

extension MetadataImage {
    /// The prefix of the cluster config that lists a decommissioned node's data directories; the node id follows.
    package static let decommissionPrefix: String = "strom.decommissioned."

    /// The nodes that one of ``NodeMode/settings`` lists.
    package func nodes(listedBy setting: String) -> [Int32] {
        overrides(of: .allBrokers)[setting].map { listItems($0).compactMap { Int32($0) } } ?? []
    }

    /// The mode of a node.
    package func mode(of node: Int32) -> NodeMode {
        if nodes(listedBy: NodeMode.leavingSetting).contains(node) { return .leaving }
        return nodes(listedBy: NodeMode.maintenanceSetting).contains(node) ? .maintenance : .active
    }

    /// The nodes that are not active.
    package var demotedNodes: [Int32] { NodeMode.settings.flatMap(nodes(listedBy:)) }

    /// Whether a broker can get new replicas, now or when it returns: it is neither leaving nor cordoned.
    package func takesReplicas(_ broker: Int32) -> Bool {
        brokers[broker]?.isCordoned == false && mode(of: broker) != .leaving
    }

    /// How many brokers can get new replicas.
    package var stayingBrokerCount: Int { brokers.keys.count(where: takesReplicas) }

    /// Whether `metadata.version` lets data directories be cordoned.
    package var allowsCordons: Bool {
        metadataVersion >= SupportedFeature.metadataVersionWithCordons
    }

    /// What the settings of a broker cordon, whether or not ``allowsCordons`` holds.
    package func cordonedPaths(of broker: BrokerConfiguration) -> CordonedPaths {
        let name: String = CordonedPaths.setting
        return CordonedPaths(
            overrides(of: .broker(broker.nodeID))[name] ?? broker.layers.given[name])
    }

    /// The ids of the nodes that were decommissioned; new nodes may have them again.
    package var decommissionedNodes: [Int32] {
        overrides(of: .cluster).keys.filter { $0.hasPrefix(Self.decommissionPrefix) }
            .compactMap { Int32($0.dropFirst(Self.decommissionPrefix.count)) }.sorted()
    }

    /// Whether a node was decommissioned with one of these data directories.
    package func isDecommissioned(_ node: Int32, directories: [Uuid]) -> Bool {
        guard let list = overrides(of: .cluster)["\(Self.decommissionPrefix)\(node)"] else {
            return false
        }
        return directories.contains { listItems(list).contains($0.description) }
    }
}
