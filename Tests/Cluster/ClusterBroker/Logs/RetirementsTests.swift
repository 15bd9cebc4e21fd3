import Bytes
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct RetirementsTests {
    private typealias World = LocalBroker_DirectoriesTests.World

    /// Deletes and creates a topic whose second partition is on a disk that hangs.
    private func renewTopic(in world: World) throws {
        try world.broker.create("t", partitions: 2)
        try world.broker.append(["a", "b"], to: world.broker.replica("t", 1))
        world.tick(7)
        world.second.hang()
        _ = try world.broker.broker.controller.deleteTopics(
            [.init(name: "t")], now: world.broker.now)
        world.broker.settle()
        #expect(world.broker.broker.image.topics["t"] == nil)
        try world.broker.create("t", partitions: 2)
        #expect(world.second.stalls == 0)
    }

    @Test func `a topic is deleted and created without waiting for a disk`() throws {
        let world = try World()
        try renewTopic(in: world)
        let replica = try world.broker.replica("t", 1)
        #expect(throws: ReplicaError.self) { try world.broker.append(["early"], to: replica) }
        world.second.resume()
        world.tick(2)
        try world.broker.append(["c"], to: replica)
        world.tick()
        try world.crash(.powerLoss)
        #expect(try world.broker.values(in: world.broker.replica("t", 1)) == ["c"])
    }

    @Test func `RP6: old files stay until their new name is durable`() throws {
        let world = try World()
        try renewTopic(in: world)
        let files = Set(world.second.files.keys.filter { $0.contains("-delete/") })
        world.tick(3)
        #expect(!files.isEmpty)
        #expect(files.isSubset(of: world.second.files.keys))
        try world.crash(.powerLoss)
        #expect(try world.broker.values(in: world.broker.replica("t", 1)) == [])
    }
}
