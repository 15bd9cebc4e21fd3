package import Configuration
import KafkaProtocol

/// The configuration of each topic of an image on a broker.
///
/// Most topics set nothing of their own; what holds for them is resolved once.
package struct TopicConfigurations {
    private let image: MetadataImage
    private let layers: BrokerLayers
    /// What holds for a topic that sets nothing of its own.
    package let common: TopicConfiguration

    package init(_ image: MetadataImage, on node: Int32, given: BrokerConfiguration) {
        self.image = image
        layers = image.layers(ofBroker: node, given: given.layers.given)
        common = TopicConfiguration(overrides: [:], broker: layers)
    }

    /// What holds for a topic; the brokers' own topics are always synced.
    package subscript(topic: TopicImage) -> TopicConfiguration {
        let overrides = image.overrides(of: .topic(topic.name))
        var configuration =
            overrides.isEmpty
            ? common : TopicConfiguration(overrides: overrides, broker: layers)
        if topic.isInternal { configuration.durability = .sync }
        return configuration
    }
}
