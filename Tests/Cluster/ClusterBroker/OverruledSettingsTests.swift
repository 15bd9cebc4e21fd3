import Configuration
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import Telemetry
@testable import ClusterFixtures

@Suite struct OverruledSettingsTests {
    @Test func `settings that the brokers' own topics have outlived are named`() throws {
        let world = try BrokerWorld { $0.transactions.partitionCount = 2 }
        _ = try world.broker.topicCreator.createAutomatically(
            TopicName.transactionState, now: world.now)
        world.settle()
        func overruled(_ given: [String: String]) throws -> [String] {
            let configuration = try BrokerConfiguration(BrokerLayers(given: given))
            return OverruledSettings.find(in: world.broker.image, configuration).map(\.subject)
        }
        let count = "transaction.state.log.num.partitions"
        let least = "transaction.state.log.min.isr"
        #expect(try overruled([:]) == [])
        #expect(try overruled([count: "2", "offsets.topic.num.partitions": "3"]) == [])
        #expect(try overruled([count: "3", least: "3"]) == [count, least])
    }
}
