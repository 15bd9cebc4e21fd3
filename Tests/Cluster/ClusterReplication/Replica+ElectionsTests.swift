import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct Replica_ElectionsTests {
    @Test func `a leader commits nothing without a former member until it has confirmed its set`()
        throws
    {
        let world = CopiedPartition()
        world.elect(1)
        world.settle()
        let leader = world[1].replica
        var image = world.image
        image.isr = [1]
        image.formerMembers = [2]
        image.partitionEpoch += 1
        leader.applyPartitionChange(image, on: 1, world.configuration)
        try world.append("a", to: 1)
        world.settle([1])
        #expect(leader.status.highWatermark == .zero)
        #expect(leader.mustConfirmInSync)
        image.formerMembers = []
        image.partitionEpoch += 1
        leader.applyPartitionChange(image, on: 1, world.configuration)
        #expect(leader.status.highWatermark.rawValue == 1)
        #expect(!leader.mustConfirmInSync)
    }

    @Test func `a log is reported only while nobody leads`() throws {
        let world = CopiedPartition()
        world.elect(1)
        try world.append("a", "b", to: 1)
        world.settle()
        #expect(world[1].replica.leaderlessReport == nil)
        #expect(world[2].replica.leaderlessReport == nil)
        world.elect(-1)
        let report = try #require(world[2].replica.leaderlessReport)
        #expect(report.condition == .synced)
        #expect(report.leaderEpoch.rawValue == 2)
        #expect(report.lastEpoch.rawValue == 1)
        #expect(report.endOffset.rawValue == 2)
        world[2].replica.fail(.disk(.inputOutput))
        #expect(world[2].replica.leaderlessReport?.condition == .outOfService)
    }
}
