import KafkaMessages
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct PlacementTests {
    @Test func `new partitions go to brokers that take part, and to no others`() throws {
        let world = try MemberWorld(brokers: 1...5)
        _ = try world.beat(2, wantsFence: true)
        try world.create("t", on: [[3, 4]])
        _ = try world.beat(3, wantsShutdown: true)
        _ = try world.controller.createTopics(
            [NewTopic(name: "new", partitionCount: 9, replicationFactor: 1)], now: world.now)
        _ = try world.controller.createPartitions(
            [.init(name: "t", count: 7)], now: world.now)
        #expect(Set(world.leaders("new")) == [1, 4, 5])
        let added = try #require(world.image.topics["t"]).partitions.dropFirst()
        #expect(Set(added.flatMap(\.replicas)) == [1, 4, 5])
    }

    @Test func `without a number a topic has three replicas, or as many as there are brokers`()
        throws
    {
        for (brokers, factor) in [(1, 1), (2, 2), (3, 3), (5, 3)] as [(Int32, Int)] {
            let world = try MemberWorld(brokers: 1...brokers)
            _ = try world.controller.createTopics([NewTopic(name: "t")], now: world.now)
            let partition = try #require(world.image.topics["t"]?.partitions.first)
            #expect(partition.replicas.count == factor)
            #expect(partition.isr == partition.replicas)
        }
    }

    @Test func `a broker that is down gets the replica that only it can take`() throws {
        let world = try MemberWorld(brokers: 1...3)
        _ = try world.beat(2, wantsFence: true)
        _ = try world.controller.createTopics([NewTopic(name: "t")], now: world.now)
        let partition = try #require(world.image.topics["t"]?.partitions.first)
        #expect(partition.replicas.last == 2)
        #expect(Set(partition.isr) == [1, 3])
        let result = try world.controller.createTopics(
            [NewTopic(name: "u", replicationFactor: 4)], now: world.now
        ).value[0].result
        guard case .failure(.invalidReplicationFactor) = result else {
            Issue.record("\(result)")
            return
        }
    }
}
