import ClusterController
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures

@Suite struct MovedReplicaTests {
    private let name = TopicPartition(topic: "t", partition: PartitionIndex(rawValue: 0))
    /// The partition is on the brokers 1, 2 and 3.
    private let before: MetadataImage

    init() throws {
        let world = try MemberWorld(brokers: 1...4)
        try world.create("t", on: [[1, 2, 3]])
        before = world.controller.latestImage
    }

    /// The partition on the brokers 1, 2 and 4.
    private func after(_ change: (inout PartitionChangeRecord) -> Void = { _ in }) throws
        -> MetadataImage
    {
        var image = before
        var record = PartitionChangeRecord()
        record.topicId = try #require(image.topics["t"]).id
        record.partitionId = 0
        record.replicas = [1, 2, 4]
        record.isr = [1, 2, 4]
        change(&record)
        image.apply(.partitionChange(record))
        return image
    }

    @Test func `the log goes when all replicas are in sync, or the topic is deleted`() throws {
        let moved = try #require(MovedReplica(name, on: 3, before: before, now: after()))
        #expect(try moved.fate(in: after { $0.isr = [1, 2] }) == .undecided)
        #expect(try moved.fate(in: after { $0.leader = -1 }) == .undecided)
        #expect(try moved.fate(in: after()) == .removed)
        #expect(moved.fate(in: MetadataImage(clusterID: "")) == .removed)
    }

    @Test func `the log stays if the partition may have lost records since`() throws {
        let now = try after { $0.uncleanEpoch = 5 }
        #expect(MovedReplica(name, on: 3, before: before, now: now)?.fate(in: now) == .kept)
    }

    @Test func `metadata that never named the replica, or lacks its topic, proves no move`() throws
    {
        let empty = MetadataImage(clusterID: "")
        let now = try after()
        #expect(MovedReplica(name, on: 4, before: before, now: before) == nil)
        #expect(MovedReplica(name, on: 3, before: empty, now: now) == nil)
        #expect(MovedReplica(name, on: 3, before: before, now: empty) == nil)
        #expect(MovedReplica(name, on: 2, before: before, now: now) == nil)
    }
}
