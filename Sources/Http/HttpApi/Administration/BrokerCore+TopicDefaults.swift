import ClusterBroker
import ClusterMetadata
import Configuration

extension BrokerCore {
    /// The settings of a topic that has none of its own.
    var topicDefaults: [String: String] {
        let layers = image.layers(ofBroker: nodeID, given: configuration.layers.given)
        var values: [String: String] = [:]
        for resolved in TopicSettings.describe(nil, overrides: [:], broker: layers) {
            values[resolved.setting.name] = resolved.value
        }
        return values
    }
}
