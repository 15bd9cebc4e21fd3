import Bytes
import ClusterMetadata
import Configuration
import KafkaMessages

extension Draft {
    /// Refuses lists of ``NodeMode/settings`` that the cluster cannot follow.
    func checkModes(_ values: [String: String], of resource: ConfigResource) throws(SettingError) {
        for name in NodeMode.settings {
            let present = listItems(image.overrides(of: resource)[name] ?? "")
            let listed = listItems(values[name] ?? "")
            let added = listed.filter { !present.contains($0) }
            guard !added.isEmpty else { continue }
            guard resource == .allBrokers else {
                throw .conflict([name], "\(name) is a setting of all brokers")
            }
            try checkUpgraded(for: name)
            let known = (Array(image.brokers.keys) + image.controllers.keys).map { "\($0)" }
            if let unknown = added.first(where: { !known.contains($0) }) {
                throw .badValue(name, value: unknown, allowed: "IDs of this cluster's nodes")
            }
            if name == NodeMode.leavingSetting,
                image.brokers.keys.allSatisfy({ listed.contains("\($0)") })
            {
                throw .conflict([name], "\(name) would leave the cluster without a broker")
            }
        }
    }

    /// Refuses new replicas on a broker that is leaving or cordoned.
    func checkStaying(_ brokers: [Int32]) throws(ClusterError) {
        guard let closed = brokers.first(where: { !image.takesReplicas($0) }) else { return }
        throw .invalidReplicaAssignment(
            image.mode(of: closed) == .leaving
                ? "Broker \(closed) is being decommissioned."
                : "The manual partition assignment includes broker \(closed), but all its log "
                    + "directories are cordoned.")
    }

    /// Whether a broker has a replica.
    ///
    /// The hidden children of a rescaling do not count: they have only copies, and begin again on the brokers that stay.
    func holdsSomething(_ broker: Int32) -> Bool {
        image.topics.all.contains { $0.partitions.contains { $0.replicas.contains(broker) } }
    }

    /// Bars a node's data directories from the cluster, and deletes its configs so that no new node inherits them.
    mutating func decommission(_ node: Int32, metadataDirectories: [Uuid]) {
        let directories = (image.brokers[node]?.directories ?? []) + metadataDirectories
        let list = Set(directories.map(\.description)).sorted().joined(separator: ",")
        let fact = "\(MetadataImage.decommissionPrefix)\(node)"
        add(.config(ConfigRecord(.cluster, name: fact, value: list)))
        for name in image.overrides(of: .broker(node)).keys.sorted() {
            add(.config(ConfigRecord(.broker(node), name: name, value: nil)))
        }
    }

    /// Takes a node from the lists of modes.
    mutating func forgetMode(of node: Int32) {
        for name in NodeMode.settings where image.nodes(listedBy: name).contains(node) {
            let rest = image.nodes(listedBy: name).filter { $0 != node }.map { "\($0)" }
            let value = rest.isEmpty ? nil : rest.joined(separator: ",")
            add(.config(ConfigRecord(.allBrokers, name: name, value: value)))
        }
    }
}
