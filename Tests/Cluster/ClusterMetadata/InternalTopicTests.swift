import Configuration
import Testing

@testable import ClusterMetadata

@Suite struct InternalTopicTests {
    private func topics(with given: [String: String]) throws -> [InternalTopic] {
        let layers = MetadataImage(clusterID: "").layers(ofBroker: 1, given: given)
        return InternalTopic.all(try BrokerConfiguration(layers))
    }

    private func settings(of topic: InternalTopic) -> [InternalTopic.Setting] {
        [topic.partitionCount, topic.replicationFactor] + topic.configs.map(\.setting)
    }

    @Test func `clients see each topic of a coordinator as internal`() throws {
        for topic in try topics(with: [:]) { #expect(TopicName.isInternal(topic.name)) }
    }

    @Test func `each value comes from the setting that its row names`() throws {
        for (name, usual) in try topics(with: [:]).flatMap(settings) {
            let changed = try topics(with: [name: "\(usual + 1)"]).flatMap(settings)
            #expect(changed.first { $0.name == name }?.value == usual + 1, "\(name)")
        }
    }
}
