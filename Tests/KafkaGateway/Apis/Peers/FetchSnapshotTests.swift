import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct FetchSnapshotTests {
    /// Asks for the snapshot that ends at `end`.
    private func ask(
        _ world: ApiWorld, end: Int64, position: Int64 = 0
    ) throws -> FetchSnapshotResponse.Topics.Partitions {
        let response = try world.ask(FetchSnapshot.self) { request in
            var partition = FetchSnapshotRequest.Topics.Partitions()
            partition.currentLeaderEpoch = 1
            partition.snapshotId.endOffset = end
            partition.snapshotId.epoch = 1
            partition.position = position
            var topic = FetchSnapshotRequest.Topics()
            topic.name = "__cluster_metadata"
            topic.partitions = [partition]
            request.clusterId = world.broker.clusterID
            request.replicaId = 2
            request.topics = [topic]
        }
        #expect(response.errorCode == 0)
        return try #require(response.topics.first?.partitions.first)
    }

    @Test func `the bytes of a snapshot come from a position on`() throws {
        let world = try ApiWorld { $0.metadataLog.maxBytesBetweenSnapshots = 1 }
        world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.context.wallTime)
        let end = world.broker.image.offset.rawValue + 1
        let all = try ask(world, end: end)
        #expect(all.size > 100)
        #expect(Int64(all.unalignedRecords.byteCount) == all.size)
        let rest = try ask(world, end: end, position: 100)
        #expect(Int64(rest.unalignedRecords.byteCount) == all.size - 100)
    }

    @Test func `a snapshot that does not exist is not found`() throws {
        let world = try ApiWorld()
        let response = try world.ask(FetchSnapshot.self) { request in
            var partition = FetchSnapshotRequest.Topics.Partitions()
            partition.currentLeaderEpoch = 1
            partition.snapshotId.endOffset = 1
            partition.snapshotId.epoch = 1
            var topic = FetchSnapshotRequest.Topics()
            topic.name = "__cluster_metadata"
            topic.partitions = [partition]
            request.topics = [topic]
        }
        #expect(ErrorCode(rawValue: response.errorCode) == .snapshotNotFound)
    }
}
