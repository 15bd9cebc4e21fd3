import Bytes
import Configuration
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

/// Unclean elections that take away the records for whose sake a log has lost older ones.
struct ReplicaPurgesTests {
    private let now = CopiedPartition.Copy.now

    private func put(_ values: [(key: String, value: String)], in world: CopiedPartition) throws {
        var builder = RecordBatchBuilder()
        for (key, value) in values {
            builder.append(timestamp: now.rawValue, key: Array(key.utf8), value: Array(value.utf8))
        }
        let replica = world[1].replica
        _ = try replica.append(
            builder, at: replica.status.endOffset, in: replica.leaderEpoch, now: now)
    }

    /// All have "old" and "other"; broker 1 alone has replaced the first by "new", and has compacted its log.
    private func compactedAlone() throws -> CopiedPartition {
        let world = CopiedPartition(copies: 3) {
            $0.segmentBytes = 100
            $0.cleanupPolicy = .compact
        }
        world.elect(1)
        try put([("k", "old"), ("l", "other")], in: world)
        world.settle()
        world.elect(1, isr: [1], live: [1])
        try put([("k", "new")], in: world)
        try put([("m", "last")], in: world)
        world.settle([1])
        let leader = world[1].replica
        leader.checkpoint()
        let isCompacted = leader.compact(now: now, within: CompactionLimits()) {
            .zero
        } progress: { _ in
            true
        }
        try #require(isCompacted)
        try #require(try world.values()[0] == ["other", "new", "last"])
        return world
    }

    @Test func `a log is copied anew although the checkpoint of its compaction was not written`()
        throws
    {
        let world = try compactedAlone()
        world[1].crash(.powerLoss)
        world.electUncleanly(2)
        world.tell(1)
        world.settle([1, 2])
        #expect(try world.values()[0] == ["old", "other"])
    }

    @Test func `a copy of a compacted log is copied anew too`() throws {
        let world = try compactedAlone()
        try world[3].replaceDisk()
        world.tell(3)
        world.settle([1, 3])
        try #require(try world.values()[2] == ["other", "new", "last"])
        world[3].crash(.powerLoss)
        world.electUncleanly(2)
        world.tell(3)
        world.settle([2, 3])
        #expect(try world.values()[2] == ["old", "other"])
    }

    /// The log ends where those of the others do, so no epoch shows a difference.
    @Test(arguments: [1, 2] as [Int32])
    func `a log that ends before its horizon becomes equal to the others`(leader: Int32) throws {
        let world = try compactedAlone()
        try world[1].replica.changeEnd { _, log throws(LogError) in
            try log.truncate(to: Offset(rawValue: 2), now: now)
        }
        world.electUncleanly(leader)
        for id in 1...3 as ClosedRange<Int32> { world.tell(id) }
        world.settle()
        let expected = leader == 1 ? ["other"] : ["old", "other"]
        #expect(try world.values() == [expected, expected, expected])
    }
}
