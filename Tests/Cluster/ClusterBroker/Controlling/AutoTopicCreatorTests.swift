import Configuration
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct AutoTopicCreatorTests {
    @Test(arguments: [TopicName.consumerOffsets, TopicName.transactionState])
    func `a topic of the brokers' own can be made with all that a start accepts`(name: String)
        throws
    {
        let configuration = try BrokerConfiguration(
            BrokerLayers(given: [
                "offsets.topic.segment.bytes": "1048576", "offsets.topic.num.partitions": "9996",
                "transaction.state.log.segment.bytes": "1048576",
                "transaction.state.log.num.partitions": "9996",
            ]))
        let world = try BrokerWorld { $0 = configuration }
        let topic = try #require(NewTopic.internalTopic(name, configuration, world.broker.image))
        let decision = try world.broker.controller.createTopics(
            [topic], validateOnly: true, now: world.now)
        let made = try decision.value[0].result.get()
        #expect(made.partitionCount == 9996)
    }

    @Test func `producer ids begin where the cluster's setting says`() throws {
        let world = try BrokerWorld()
        let first = try #require(world.nextProducerID())
        _ = try world.broker.controller.alterConfigs(
            [ResourceChange(.allBrokers, [(name: "strom.producer.id.first", value: "5000")])],
            now: world.now)
        world.settle()
        let ids = (0..<3).compactMap { _ in world.nextProducerID()?.rawValue }
        #expect(first.rawValue < 5000)
        #expect(ids == [5000, 5001, 5002])
    }
}

extension BrokerWorld {
    /// Asks for an id until there is one, as clients do.
    fileprivate func nextProducerID() -> ProducerID? {
        for _ in 0..<5 {
            if let id = broker.producerIDs.nextProducerID(now: now) { return id }
            settle()
        }
        return nil
    }
}
