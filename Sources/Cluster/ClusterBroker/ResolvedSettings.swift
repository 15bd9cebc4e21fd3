import ClusterMetadata
import Configuration
import Syscalls

/// Remembers the configurations of topics, since resolving one costs more than a small call of a service.
///
/// An entry is found by all that it was resolved from, so none can be out of date.
final class ResolvedSettings: Sendable {
    private struct Key: Hashable {
        let overrides: [String: String]
        let isInternal: Bool
    }

    private struct State {
        var layers: BrokerLayers = BrokerLayers()
        var topics: [Key: TopicConfiguration] = [:]
    }

    private let state: Lock<State> = Lock(State())

    /// Topics with equal settings share an entry, so few brokers have more.
    private static let maxCount: Int = 256

    func configuration(of topic: TopicImage, in image: MetadataImage, given: BrokerConfiguration)
        -> TopicConfiguration
    {
        let layers: BrokerLayers = image.layers(ofBroker: given.nodeID, given: given.layers.given)
        let key: Key = Key(
            overrides: image.overrides(of: .topic(topic.name)), isInternal: topic.isInternal)
        if let known = state.withLock({ $0.layers == layers ? $0.topics[key] : nil }) {
            return known
        }
        let new: TopicConfiguration = TopicConfigurations(image, on: given.nodeID, given: given)[
            topic]
        state.withLock { state in
            if state.layers != layers { state = State(layers: layers) }
            if state.topics.count == Self.maxCount { _ = state.topics.popFirst() }
            state.topics[key] = new
        }
        return new
    }
}
