package import ClusterController
package import ClusterMetadata
package import Configuration
package import KafkaMessages
package import Syscalls

extension BrokerCore {
    /// Asks the controller, once, to record what a key audit has found; only the images tell whether it has.
    ///
    /// The request is an IncrementalAlterConfigs for the topic's hidden override, and needs CLUSTER_ACTION.
    package func report(_ keys: DivergedKeys, of topic: String) {
        guard !controller.isActive else {
            _ = try? controller.record(keys, of: topic, now: wallTime)
            return
        }
        var change = IncrementalAlterConfigsRequest.Resources.Configs()
        change.name = TopicState.divergedKeysName
        change.value = keys.text ?? "0,0"
        var resource = IncrementalAlterConfigsRequest.Resources()
        resource.resourceType = ConfigResource.topic(topic).kind.rawValue
        resource.resourceName = topic
        resource.configs = [change]
        var request: IncrementalAlterConfigsRequest = IncrementalAlterConfigsRequest()
        request.resources = [resource]
        askController(request) { _ in }
    }
}

extension IncrementalAlterConfigsRequest {
    /// What it reports, if it is a broker's report of a key audit.
    package var keyAudit: (topic: String, keys: DivergedKeys)? {
        guard !validateOnly, resources.count == 1, resources[0].configs.count == 1,
            resources[0].resourceType == ConfigResource.topic("").kind.rawValue,
            resources[0].configs[0].name == TopicState.divergedKeysName
        else { return nil }
        return (resources[0].resourceName, DivergedKeys(resources[0].configs[0].value))
    }
}

extension Controller {
    /// Keeps the result of a key audit with its topic, so that every broker warns readers and every replica holds tombstones.
    package func record(_ keys: DivergedKeys, of topic: String, now: Timestamp) throws(ClusterError)
        -> Decision<ConfigResults>
    {
        try decide(now: now) { draft in
            if draft.image.usesOwnRecords, let known = draft.image.topics[topic],
                known.definition.state.divergedKeys.text != keys.text
            {
                draft.set(.divergedKeys(keys), of: known)
            }
            return [(resource: .topic(topic), error: nil)]
        }
    }
}
