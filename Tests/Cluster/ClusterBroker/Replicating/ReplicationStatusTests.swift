import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterFixtures

@Suite struct PartitionHealthTests {
    @Test func `partitions that lack replicas are counted by their leader, offline ones by all`()
        throws
    {
        let world = try BrokerWorld()
        let controller = world.broker.controller
        let other = Registration(
            id: 2, incarnation: Uuid(high: 1, low: 1), endpoints: [], rack: nil,
            directories: [Uuid(high: 4, low: 2)])
        let epoch = try controller.register(other, now: world.now).value
        _ = try controller.unfence(2, epoch: epoch, now: world.now)
        let topics = [
            NewTopic(name: "both", assignments: [(0, [1, 2]), (1, [2, 1])]),
            NewTopic(
                name: "strict", assignments: [(0, [1, 2])], configs: [("min.insync.replicas", "2")]),
            NewTopic(name: "theirs", assignments: [(0, [2])]),
        ]
        for result in try controller.createTopics(topics, now: world.now).value {
            _ = try result.result.get()
        }
        world.settle()
        #expect(world.broker.replication.partitionHealth == PartitionHealth())
        _ = try controller.fence(2, epoch: epoch, now: world.now)
        world.settle()
        let health = world.broker.replication.partitionHealth
        #expect(health.underReplicated == 3)
        #expect(health.underMinInSync == 1)
        #expect(health.offline == 1)
    }
}
