import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct InSyncTests {
    private typealias Wanted = AlterPartitionRequest.Topics.Partitions
    private typealias Answer = AlterPartitionResponse.Topics.Partitions

    /// Makes the leader of a topic's first partition ask for an in-sync set.
    private func alter(
        _ world: MemberWorld, _ topic: String = "t", inSync: [Int32], from broker: Int32? = nil,
        _ fill: (inout Wanted) -> Void = { _ in }
    ) throws -> Answer {
        let image = try #require(world.image.topics[topic])
        let partition = image.partitions[0]
        var wanted = Wanted()
        wanted.leaderEpoch = partition.leaderEpoch.rawValue
        wanted.partitionEpoch = partition.partitionEpoch
        wanted.newIsrWithEpochs = inSync.map { id in
            var member = Wanted.NewIsrWithEpochs()
            member.brokerId = id
            member.brokerEpoch = world.epochs[id] ?? -1
            return member
        }
        fill(&wanted)
        var request = AlterPartitionRequest()
        request.brokerId = broker ?? partition.leader
        request.brokerEpoch = world.epochs[request.brokerId] ?? -1
        var entry = AlterPartitionRequest.Topics()
        entry.topicId = image.id
        entry.partitions = [wanted]
        request.topics = [entry]
        let response = try world.controller.alterPartitions(request, now: world.now).value
        return try #require(response.topics.first?.partitions.first)
    }

    private func code(_ answer: Answer) -> ErrorCode { ErrorCode(rawValue: answer.errorCode) }

    @Test func `the set shrinks and grows, and the leader epoch stays`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3]])
        let shrunk = try alter(world, inSync: [1, 3])
        #expect(code(shrunk) == .none)
        #expect(shrunk.leaderId == 1)
        #expect(shrunk.isr == [1, 3])
        #expect(shrunk.leaderEpoch == 0)
        #expect(shrunk.partitionEpoch == 1)
        let grown = try alter(world, inSync: [1, 3, 2])
        #expect(grown.isr == [1, 3, 2])
        #expect(grown.leaderEpoch == 0)
        #expect(grown.partitionEpoch == 2)
        #expect(world.image.topics["t"]?.partitions[0].isr == [1, 3, 2])
        let count = world.recordCount
        #expect(try alter(world, inSync: [1, 3, 2]).partitionEpoch == 2)
        #expect(world.recordCount == count)
    }

    @Test func `a replica whose directory does not work does not join`() throws {
        let world = try MemberWorld(brokers: 1...2)
        try world.create("t", on: [[1, 2]])
        try world.assign(["t"], to: .lostDirectory, on: 2)
        #expect(code(try alter(world, inSync: [1, 2])) == .ineligibleReplica)
        try world.assign(["t"], to: Uuid(high: 2, low: 2), on: 2)
        #expect(try alter(world, inSync: [1, 2]).isr == [1, 2])
    }

    @Test func `a change that rests on another state is refused by its reason`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3]])
        #expect(code(try alter(world, inSync: [1, 2])) == .none)
        #expect(
            code(try alter(world, inSync: [1]) { $0.partitionEpoch = 0 }) == .invalidUpdateVersion)
        #expect(code(try alter(world, inSync: [1]) { $0.partitionEpoch = 2 }) == .notController)
        #expect(code(try alter(world, inSync: [1]) { $0.leaderEpoch = 1 }) == .notController)
        #expect(code(try alter(world, inSync: [2], from: 2)) == .invalidRequest)
        #expect(
            code(try alter(world, inSync: [1]) { $0.partitionIndex = 1 })
                == .unknownTopicOrPartition)
        #expect(try world.beat(1, wantsFence: true).isFenced)
        #expect(world.leaders("t") == [2])
        #expect(code(try alter(world, inSync: [2]) { $0.leaderEpoch = 0 }) == .fencedLeaderEpoch)
        #expect(throws: ClusterError.staleBrokerEpoch) {
            var request = AlterPartitionRequest()
            request.brokerId = 2
            request.brokerEpoch = 1
            _ = try world.controller.alterPartitions(request, now: world.now)
        }
    }

    @Test func `a leader may leave its partition to those in sync, and to no others`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3]])
        #expect(code(try alter(world, inSync: [1, 3])) == .none)
        #expect(code(try alter(world, inSync: [2, 3])) == .invalidRequest)
        #expect(code(try alter(world, inSync: [3])) == .newLeaderElected)
        #expect(world.leaders("t") == [3])
        #expect(world.image.topics["t"]?.partitions[0].isr == [3])
    }

    @Test(arguments: [[1, 1], [1, 4], []] as [[Int32]])
    func `the members are replicas, each once, and at least one`(inSync: [Int32]) throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[1, 2, 3]])
        #expect(code(try alter(world, inSync: inSync)) == .invalidRequest)
    }

    @Test func `a broker that takes no part, or is another incarnation of itself, does not join`()
        throws
    {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1, 2, 3]])
        try world.create("other", on: [[2]])
        #expect(code(try alter(world, inSync: [1])) == .none)
        #expect(try world.beat(3, wantsFence: true).isFenced)
        #expect(code(try alter(world, inSync: [1, 3])) == .ineligibleReplica)
        #expect(
            code(try alter(world, inSync: [1, 2]) { $0.newIsrWithEpochs[1].brokerEpoch = 1 })
                == .ineligibleReplica)
        // Version 2 names no epochs.
        let grown = try alter(world, inSync: []) { $0.newIsr = [1, 2] }
        #expect(grown.isr == [1, 2])
        #expect(try world.beat(2, wantsShutdown: true).isFenced == false)
        #expect(world.image.topics["t"]?.partitions[0].isr == [1])
        #expect(code(try alter(world, inSync: [1, 2])) == .ineligibleReplica)
    }

    @Test func `the member that completes a reassignment may take the lead`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[1]])
        try world.create("u", on: [[1, 2]])
        _ = try world.controller.reassign(
            [
                .init(
                    TopicPartition(topic: "t", partition: PartitionIndex(rawValue: 0)), to: [2, 3]),
                .init(
                    TopicPartition(topic: "u", partition: PartitionIndex(rawValue: 0)), to: [1, 3]),
            ], now: world.now)
        let waiting = try alter(world, inSync: [1, 2])
        #expect(code(waiting) == .none)
        #expect(waiting.leaderEpoch == 0)
        #expect(world.image.topics["t"]?.partitions[0].isMoving == true)
        #expect(code(try alter(world, inSync: [1, 2, 3])) == .newLeaderElected)
        let moved = try #require(world.image.topics["t"]?.partitions[0])
        #expect(moved.replicas == [2, 3])
        #expect(moved.isr == [2, 3])
        #expect(!moved.isMoving)
        #expect(moved.leader == 2)
        #expect(moved.leaderEpoch.rawValue == 1)

        // The replica that goes is fenced by a new leader epoch, though the leader stays.
        let stayed = try alter(world, "u", inSync: [1, 2, 3])
        #expect(code(stayed) == .none)
        #expect(stayed.isr == [1, 3])
        #expect(stayed.leaderId == 1)
        #expect(stayed.leaderEpoch == 1)
    }

    @Test func `an unclean leader recovers alone, and once`() throws {
        let world = try MemberWorld(brokers: 1...3)
        try world.create("t", on: [[2, 3]])
        #expect(code(try alter(world, inSync: [2])) == .none)
        #expect(try world.beat(2, wantsFence: true).isFenced)
        #expect(world.leaders("t") == [-1])
        _ = try world.controller.elect(
            .unclean, in: [TopicPartition(topic: "t", partition: PartitionIndex(rawValue: 0))],
            now: world.now)
        #expect(world.leaders("t") == [3])
        _ = try world.beat(2)
        #expect(
            code(try alter(world, inSync: [3, 2]) { $0.leaderRecoveryState = 1 }) == .invalidRequest
        )
        #expect(
            code(try alter(world, inSync: [3]) { $0.leaderRecoveryState = 7 }) == .invalidRequest)
        let recovered = try alter(world, inSync: [3, 2])
        #expect(recovered.isr == [3, 2])
        #expect(recovered.leaderRecoveryState == 0)
        #expect(
            code(try alter(world, inSync: [3]) { $0.leaderRecoveryState = 1 }) == .invalidRequest)
    }

    @Test func `a leader that raises the partition epoch makes its late proposal invalid`() throws {
        let world = try MemberWorld(brokers: 1...2)
        try world.create("t", on: [[1, 2]])
        let epoch = try alter(world, inSync: [1]).partitionEpoch
        let raised = try alter(world, inSync: [1]) { $0.onlyRaisesEpoch = true }
        #expect(raised.partitionEpoch == epoch + 1)
        #expect(raised.leaderEpoch == 0)
        #expect(raised.isr == [1])
        let late = try alter(world, inSync: [1, 2]) { $0.partitionEpoch = epoch }
        #expect(code(late) == .invalidUpdateVersion)
    }
}
