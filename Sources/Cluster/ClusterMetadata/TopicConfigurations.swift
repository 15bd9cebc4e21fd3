package import Configuration

/// The configuration of each topic of an image on a broker.
///
/// Most topics set nothing of their own; what holds for them is resolved once.
package struct TopicConfigurations {
    private let image: MetadataImage
    private let layers: BrokerLayers
    /// What holds for a topic that sets nothing of its own.
    package let common: TopicConfiguration

    package init(_ image: MetadataImage, on node: Int32, given: BrokerConfiguration) {
        self.init(image, layers: image.layers(ofBroker: node, given: given.layers.given))
    }

    package init(_ image: MetadataImage, layers: BrokerLayers) {
        self.image = image
        self.layers = layers
        common = TopicConfiguration(overrides: [:], broker: layers)
    }

    /// What holds for a topic; the brokers' own topics are synced unless they are diskless.
    package subscript(topic: TopicImage) -> TopicConfiguration {
        resolve(image.overrides(of: .topic(topic.name)), of: topic)
    }

    /// What holds for a topic, without the throttled replicas, whose lists are too long to be read for each partition.
    package func unthrottled(_ topic: TopicImage) -> TopicConfiguration {
        var overrides = image.overrides(of: .topic(topic.name))
        for name in ThrottledReplicas.settingNames { overrides[name] = nil }
        return resolve(overrides, of: topic)
    }

    private func resolve(_ overrides: [String: String], of topic: TopicImage) -> TopicConfiguration
    {
        var configuration =
            overrides.isEmpty
            ? common : TopicConfiguration(overrides: overrides, broker: layers)
        if topic.isInternal, !configuration.definition.isDiskless {
            configuration.durability = .sync
        }
        return configuration
    }
}
