import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import Security

extension ApiCall {
    /// The answer of a preview: what these changes would destroy or open now.
    func preview(_ changes: [LossSurvey.Change]) throws -> JSON {
        try losses(of: changes).preview
    }

    /// The losses of these changes, also those that delete nothing now.
    func losses(of changes: [LossSurvey.Change]) throws -> [Loss] {
        var survey: LossSurvey = LossSurvey(by: client)
        survey.sources = settingSources
        survey.asker = Asker(request.principal)
        survey.opensUnguarded = broker.configuration.authorization?.allowsEveryoneWithoutAcl
        survey.showsSizes = showsSizes
        survey.reserve = { try self.hold(rows: $0) }
        return Array(try survey.losses(of: changes).joined())
    }

    /// The broker knows more than its caller may ask for, so a preview also warns of hidden topics.
    private func settingSources(by poll: BrokerPoll) -> SettingSources {
        let image: MetadataImage = broker.image
        var topics: [String: SettingSources.Topic] = [:]
        for topic in image.topics.all {
            topics[topic.name] = .init(
                stored: image.storedOverrides(of: .topic(topic.name)),
                replicas: topic.allPartitions.map(\.replicas))
        }
        var brokers: [Int32: BrokerLayers] = [:]
        for id in image.brokers.keys {
            brokers[id] = image.layers(ofBroker: id, given: fileSettings(of: id, by: poll))
        }
        return SettingSources(topics: topics, brokers: brokers)
    }

    /// The settings that a broker has started with; this broker's own if that one cannot be asked.
    private func fileSettings(of id: Int32, by poll: BrokerPoll) -> [String: String] {
        var given: [String: String] = broker.configuration.layers.given
        guard id != broker.nodeID, poll.brokers.contains(id),
            request.permissions.showsOnCluster(.describeConfigs)
        else { return given }
        poll.visit([id]) { given = try client.configs(of: .broker($0)).layers.given }
        return given
    }
}
