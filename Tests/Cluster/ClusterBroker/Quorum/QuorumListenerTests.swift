import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterRaft
@testable import ClusterFixtures

@Suite struct QuorumListenerTests {
    @Test func `a decision is kept until a later controller writes in its place`() throws {
        let world = try BrokerWorld()
        let epoch = try #require(world.broker.controller.epoch)
        let topic = NewTopic(name: "a", partitionCount: 1, replicationFactor: 1)
        let offset = try world.broker.controller.createTopics(
            [topic], validateOnly: false, now: world.now
        ).offset
        #expect(world.broker.quorum.epoch(ofDecisionAt: offset) == epoch)
        #expect(world.broker.quorum.hasKept(offset, from: epoch))
        for other in [epoch.rawValue - 1, epoch.rawValue + 1] {
            #expect(!world.broker.quorum.hasKept(offset, from: LeaderEpoch(rawValue: other)))
        }
    }
}
