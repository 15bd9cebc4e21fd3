import Bytes
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterFixtures
@testable import ClusterMetadata

@Suite struct AssignmentReporterTests {
    @Test func `an assignment that a late request has undone is made again`() throws {
        let world = try LocalBroker_DirectoriesTests.World()
        let topic = try world.broker.create("t")
        try world.broker.append(["a"], to: world.broker.replica("t"))
        world.tick(2)
        let core = world.broker.broker.core
        let actual = world.assigned("t")
        let other = try #require(core.storage.directories.first { [$0.id] != actual }).id
        var late = DirectoryAssignments()
        late.note(other, of: PartitionKey(topic: topic.id, partition: 0))
        let request = try #require(late.request(by: core.nodeID, epoch: core.epoch))
        _ = try core.controller.assignReplicas(request, now: world.broker.now)
        world.broker.settle()
        #expect(world.assigned("t") == [other])
        world.tick(12)
        #expect(world.assigned("t") == actual)
    }
}
