import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Controller_DirectoriesTests {
    private let first = Uuid(high: 3, low: 1)
    private let second = Uuid(high: 3, low: 2)

    /// Brokers 2 and 3, of which the first has two directories.
    private func world() throws -> MemberWorld {
        let world = try MemberWorld()
        try world.register(world.registration(2, directories: [first, second]))
        _ = try world.beat(2)
        try world.join(3)
        return world
    }

    private func partition(_ world: MemberWorld, _ topic: String) throws -> PartitionImage {
        try #require(world.image.topics[topic]?.partitions.first)
    }

    @Test func `a broker with several directories chooses one for a new replica`() throws {
        let world = try world()
        try world.create("t", on: [[2, 3]])
        let directories = try partition(world, "t").directories
        #expect(directories == [.unassignedDirectory, Uuid(high: 2, low: 3)])
        #expect(try world.assign(["t"], to: second, on: 2) == [0])
        #expect(try partition(world, "t").directories[0] == second)
        #expect(world.leaders("t") == [2])
    }

    @Test func `others lead what was in a failed directory, and it returns with the broker`() throws
    {
        let world = try world()
        for topic in ["a", "b", "alone"] {
            try world.create(topic, on: [topic == "alone" ? [2] : [2, 3]])
        }
        try world.assign(["a"], to: first, on: 2)
        try world.assign(["b", "alone"], to: second, on: 2)
        _ = try world.beat(2, offline: [second])
        #expect(world.image.brokers[2]?.directories == [first])
        #expect(world.leaders("a") == [2])
        #expect(world.leaders("b") == [3])
        #expect(world.leaders("alone") == [-1])
        let count = world.recordCount
        _ = try world.beat(2, offline: [second])
        #expect(world.recordCount == count)

        try world.succeed(with: world.registration(2, directories: [first, second]))
        _ = try world.beat(2)
        #expect(world.leaders("alone") == [2])
    }

    @Test func `a replica in a directory that is not there leads nothing`() throws {
        let world = try world()
        try world.create("t", on: [[2]])
        try world.assign(["t"], to: Uuid(high: 9, low: 9), on: 2)
        #expect(world.leaders("t") == [-1])
        try world.assign(["t"], to: first, on: 2)
        #expect(world.leaders("t") == [2])
    }

    @Test func `only replicas of the broker's present incarnation are assigned`() throws {
        let world = try world()
        try world.create("t", on: [[3]])
        #expect(
            try world.assign(["t"], to: first, on: 2) == [ErrorCode.notLeaderOrFollower.rawValue])
        var request = AssignReplicasToDirsRequest()
        request.brokerId = 2
        request.brokerEpoch = 0
        #expect(throws: ClusterError.staleBrokerEpoch) {
            try world.controller.assignReplicas(request, now: world.now)
        }
    }
}
