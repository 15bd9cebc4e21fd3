import Bytes
import ClusterBroker
import ClusterCoordination
import ClusterGroups
import Configuration
import KafkaMessages
import Testing

@testable import ClusterFixtures

/// Members of both protocols in one group, whose coordinator changes its kind (N-6).
@Suite struct `ConsumerGroup+MigrationTests` {
    @Test func `a static classic member comes back as one of KIP-848`() throws {
        let world = try CoordinatedWorld.migrating()
        _ = try world.enterClassic(instance: "rock")
        #expect(try world.beat("m", instance: "rock").assignment?.count == 2)
        #expect(try world.partition.consumerGroup("g")?.members.map(\.id) == ["m"])
    }

    @Test func `so it does where others have changed the group before`() throws {
        let world = try CoordinatedWorld.migrating()
        _ = try world.enterClassic(instance: "rock")
        let other = try world.beat("other")
        #expect(other.assignment?.isEmpty == true, "all is still with the classic member")
        #expect(try world.beat("m", instance: "rock").assignment?.count == 1)
        #expect(try world.beat("other", epoch: other.epoch).assignment?.count == 1)
    }

    @Test func `the last member of KIP-848 comes back as a classic one, and the group with it`()
        throws
    {
        let world = try CoordinatedWorld.migrating()
        try world.beat("m", instance: "rock")
        let member = try world.joinClassic(instance: "rock").memberID
        let group = try #require(try world.partition.classicGroup("g"))
        #expect(group.members.map(\.id) == [member])
        #expect(group.leaderID == member)
        try world.restart()
        try world.heartbeat(member, instance: "rock", generation: group.generation)
    }

    @Test func `a group that turns classic before each member has its target rebalances`() throws {
        let world = try CoordinatedWorld.migrating()
        _ = try world.enterClassic()
        try world.beat("m", instance: "rock")
        let joined = try world.joinClassic(instance: "rock")
        #expect(try world.partition.classicGroup("g")?.state.name == "PreparingRebalance")
        #expect(joined.leaderID == "")
    }

    @Test func `without leave to turn classic it stays a group of KIP-848`() throws {
        let world = try CoordinatedWorld.migrating(policy: "upgrade")
        try world.beat("m", instance: "rock")
        _ = try world.joinClassic(instance: "rock")
        #expect(try world.partition.consumerGroup("g")?.members.count == 1)
    }

    @Test func `a group whose assignor hands out data of its own stays classic`() throws {
        let world = try CoordinatedWorld.migrating()
        let member = try world.enterClassic(userData: [1])
        let error = #expect(throws: GroupError.self) { try world.beat("m") }
        #expect("\(error as Any)".contains("custom assignor"))
        try world.heartbeat(member, generation: 1)
        #expect(try world.partition.classicGroup("g")?.members.count == 1)
    }

    @Test func `what a sticky assignor adds of earlier shares keeps no group classic`() throws {
        let world = try CoordinatedWorld.migrating()
        _ = try world.enterClassic(userData: [1], assignor: "cooperative-sticky")
        try world.beat("m")
        #expect(try world.partition.consumerGroup("g")?.members.count == 2)
    }

    @Test func `a group that has turned classic rebalances, also after a restart`() throws {
        let world = try CoordinatedWorld.migrating()
        let member = try world.enterClassic()
        try world.beat("m")
        try world.beat("m", epoch: -1)
        let generation = try #require(try world.partition.classicGroup("g")).generation
        try world.restart()
        #expect(throws: GroupError.rebalanceInProgress) {
            try world.heartbeat(member, generation: generation)
        }
        #expect(try world.joinClassic(member).leaderID == member)
    }
}

extension CoordinatedWorld {
    /// A world with the topic `t` of two partitions.
    fileprivate static func migrating(policy: String = "bidirectional") throws -> CoordinatedWorld {
        let world = try CoordinatedWorld(initialDelayMs: -1) {
            $0.groups.consumerMigrationPolicy = policy
        }
        try world.broker.create("t", partitions: 2)
        return world
    }

    /// Joins as a classic consumer of `t`.
    fileprivate func joinClassic(
        _ member: String = "", instance: String? = nil, assignor: String = "range"
    ) throws -> JoinAnswer {
        var subscription = ConsumerProtocolSubscription()
        subscription.topics = ["t"]
        var request = Self.request("classic")
        request.memberID = member
        request.instanceID = instance
        request.protocols = [(assignor, Self.bytes(subscription))]
        switch try join(request) {
        case .now(let answer): return answer.value
        case .later(let ticket):
            broker.settle()
            return try #require(try joined(ticket)).get()
        }
    }

    /// Joins a group in which nobody else is, and takes both partitions of `t`.
    fileprivate func enterClassic(
        instance: String? = nil, userData: [UInt8]? = nil, assignor: String = "range"
    ) throws -> String {
        let joined = try joinClassic(instance: instance, assignor: assignor)
        var partitions = ConsumerProtocolAssignment.AssignedPartitions()
        partitions.topic = "t"
        partitions.partitions = [0, 1]
        var share = ConsumerProtocolAssignment()
        share.assignedPartitions = [partitions]
        share.userData = userData
        var request = SyncRequest()
        request.memberID = joined.memberID
        request.instanceID = instance
        request.generation = joined.generation
        request.assignments = [(joined.memberID, Self.bytes(share))]
        _ = try partition.sync(
            request, of: "g",
            topics: broker.broker.groupDriver.topicDirectory(of: broker.broker.image),
            now: clock, wallTime: broker.now)
        broker.settle()
        return joined.memberID
    }

    fileprivate func heartbeat(
        _ member: String, instance: String? = nil, generation: Int32
    ) throws {
        try partition.heartbeat(
            memberID: member, instanceID: instance, generation: generation, of: "g", now: clock)
    }

    private static func bytes(_ message: some Message) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeVersioned(message, version: 1)
        let written = writer.intoBuffer()
        return unsafe written.bytes.withUnsafeBytes { unsafe Array($0) }
    }
}
