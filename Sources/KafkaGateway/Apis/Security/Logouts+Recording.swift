package import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
package import Security
import Syscalls

extension Logouts {
    /// How long a logout waits for the metadata, which is enough for the election of a controller.
    private static let timeoutSeconds = 8

    /// Has the controller record a logout, and waits; returns whether this broker's metadata has it.
    ///
    /// The request is an IncrementalAlterConfigs that appends to the user's fact, and needs CLUSTER_ACTION.
    package static func record(_ token: Token, of user: Principal, on broker: BrokerCore) -> Bool {
        guard broker.image.usesOwnRecords else { return false }
        let change: IncrementalAlterConfigsRequest.Resources.Configs = .init(
            name: key(of: user), configOperation: ConfigChange.Operation.append.rawValue,
            value: token.text)
        let resource: IncrementalAlterConfigsRequest.Resources = .init(
            resourceType: ConfigResource.cluster.kind.rawValue,
            resourceName: ConfigResource.cluster.name, configs: [change])
        let request: IncrementalAlterConfigsRequest = .init(resources: [resource])
        for _ in 0..<timeoutSeconds where !broker.isStopping {
            if broker.controller.isActive {
                _ = try? broker.controller.recordLogout(change, now: broker.wallTime)
            } else {
                broker.askController(request) { _ in }
            }
            for _ in 0..<100 {
                if Logouts(of: user, in: broker.image).contains(token) { return true }
                Thread.sleep(milliseconds: 10)
            }
        }
        return false
    }
}

extension IncrementalAlterConfigsRequest {
    /// Its only change, if the request is a broker's report of a logout.
    var logout: Resources.Configs? {
        guard !validateOnly, let resource = resources.only, let change = resource.configs.only,
            resource.resourceType == ConfigResource.cluster.kind.rawValue,
            resource.resourceName == ConfigResource.cluster.name,
            change.change?.operation == .append, change.name.hasPrefix(Logouts.keyPrefix),
            // A key and one token are shorter.
            change.name.utf8.count + (change.value ?? "").utf8.count < 100
        else { return nil }
        return change
    }
}

extension Controller {
    /// Adds a logout to its user's fact, and removes those of any user that have expired.
    func recordLogout(
        _ change: IncrementalAlterConfigsRequest.Resources.Configs, now: Timestamp
    ) throws(ClusterError) -> Decision<ConfigResults> {
        try decide(now: now) { draft in
            let facts = draft.image.overrides(of: .cluster)
            let others = facts.keys.filter { $0.hasPrefix(Logouts.keyPrefix) && $0 != change.name }
            for key in [change.name] + others.sorted() where draft.room > 0 {
                var logouts = Logouts(facts[key] ?? "")
                let added = key == change.name ? change.value : nil
                logouts.merge(Logouts(added ?? ""), nowMs: now.rawValue)
                guard logouts.text != facts[key] else { continue }
                draft.add(.config(ConfigRecord(.cluster, name: key, value: logouts.text)))
            }
            return [(resource: .cluster, error: nil)]
        }
    }
}
