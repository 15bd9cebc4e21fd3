import Configuration
import KafkaProtocol
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Controller_InternalTopicsTests {
    @Test(arguments: [TopicName.consumerOffsets, TopicName.transactionState])
    func `a topic that would need both of two brokers waits for the third`(name: String) throws {
        let world = try MemberWorld()
        var topic = NewTopic(name: name, assignments: [(0, [1])])
        topic.configs = [("min.insync.replicas", "2")]
        _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
        try world.join(2)
        #expect(try world.controller.replicateInternalTopics(now: world.now).value == [])
        try world.join(3)
        #expect(try world.controller.replicateInternalTopics(now: world.now).value == [name])
    }

    @Test func `transactions that begin with two brokers are kept by the only voter`() throws {
        let world = try MemberWorld(brokers: 1...2)
        func topic(_ name: String, onlyVoter: Int32?) throws -> NewTopic {
            try #require(
                NewTopic.internalTopic(
                    name, BrokerConfiguration(), world.image, onlyVoter: onlyVoter))
        }
        let kept = try topic(TopicName.transactionState, onlyVoter: 1)
        #expect(!kept.assignments.isEmpty)
        #expect(kept.assignments.allSatisfy { $0.brokers == [1] })
        #expect(try topic(TopicName.transactionState, onlyVoter: nil).replicationFactor == 2)
        #expect(try topic(TopicName.consumerOffsets, onlyVoter: 1).replicationFactor == 2)
    }

    @Test func `the brokers' own topics get replicas with the brokers, and others do not`() throws {
        let world = try MemberWorld()
        try world.create(TopicName.consumerOffsets, on: Array(repeating: [1], count: 9))
        try world.create("mine", on: [[1]])
        func replicate() throws -> [String] {
            try world.controller.replicateInternalTopics(now: world.now).value
        }
        #expect(try replicate() == [])
        try world.join(2)
        #expect(try replicate() == [TopicName.consumerOffsets])
        var partitions = try #require(world.image.topics[TopicName.consumerOffsets]).partitions
        #expect(partitions.allSatisfy { Set($0.replicas) == [1, 2] && $0.leader == 1 })
        #expect(partitions.allSatisfy { $0.adding == [2] && $0.isr == [1] })

        // While they are copied, the next broker waits.
        try world.join(3)
        #expect(try replicate() == [])
        _ = try world.controller.decide(now: world.now) { draft in
            guard let topic = draft.image.topics[TopicName.consumerOffsets] else { return }
            for (index, partition) in topic.partitions.enumerated() {
                var next = partition
                next.isr = partition.replicas
                try? draft.change(
                    Int32(index), of: topic, from: partition,
                    to: draft.elections()(topic).result(of: next, from: partition))
            }
        }
        #expect(try replicate() == [TopicName.consumerOffsets])
        #expect(try replicate() == [])
        partitions = try #require(world.image.topics[TopicName.consumerOffsets]).partitions
        #expect(partitions.allSatisfy { Set($0.replicas) == [1, 2, 3] })
        for broker in 1...3 as ClosedRange<Int32> {
            #expect(partitions.count { $0.replicas[0] == broker } == 3)
        }
        #expect(world.image.topics["mine"]?.partitions[0].replicas == [1])
    }
}
