import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterRaft
@testable import ClusterFixtures

@Suite struct RaftQuorumTests {
    @Test func `a committed record is in force, though the controller did not ask for the sync`()
        throws
    {
        let world = try BrokerWorld()
        let quorum = world.broker.quorum
        let epoch = LeaderEpoch(rawValue: 1)
        let offset = try quorum.append(
            [.noOp(NoOpRecord())], at: quorum.nextOffset, in: epoch, now: world.now)
        quorum.requestCommit()
        world.settle()
        #expect(world.broker.image.offset == offset)
    }

    @Test func `of log and snapshots as much is kept as makes up for a damaged snapshot`() throws {
        let world = try BrokerWorld { $0.metadataLog.maxBytesBetweenSnapshots = 1 }
        for number in 0..<8 {
            try world.create("t\(number)")
            world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
            if number == 4 { try world.restart() }
        }
        let names = try world.disk.list(MetadataLog.directory).map(\.name)
        let snapshots = names.filter { $0.hasSuffix(".checkpoint") }
        #expect(snapshots.count == 2)
        #expect(names.count { $0.hasSuffix(".log") } == 2)
        let newest = try #require(snapshots.last)
        world.disk.corrupt("\(MetadataLog.directory)/\(newest)") { $0.removeLast() }
        try world.crash(.powerLoss)
        #expect(world.broker.image.topics.sortedNames == (0..<8).map { "t\($0)" })
    }

    /// The damage is found at a start; what was sound then must still be there after the next snapshot.
    @Test func `a damaged snapshot is put aside, and the next damage does no harm either`() throws {
        let world = try BrokerWorld { $0.metadataLog.maxBytesBetweenSnapshots = 1 }
        func snapshots() throws -> [String] {
            try world.disk.list(MetadataLog.directory).map(\.name)
                .filter { $0.hasSuffix(".checkpoint") }
        }
        var damaged: Set<String> = []
        for number in 0..<6 {
            try world.create("t\(number)")
            world.broker.scheduler.tick(now: Instant(nanoseconds: 1), wallTime: world.now)
            guard number > 1 else { continue }
            let newest = try #require(try snapshots().last)
            world.disk.corrupt("\(MetadataLog.directory)/\(newest)") { $0[$0.count / 2] ^= 1 }
            damaged.insert(newest)
            try world.restart()
            #expect(try snapshots().count == 2, "the start makes up for the damaged one")
            #expect(try snapshots().allSatisfy { !damaged.contains($0) })
            #expect(world.broker.image.topics.count == number + 1)
        }
        let names = try world.disk.list(MetadataLog.directory).map(\.name)
        #expect(names.count { $0.hasSuffix(".checkpoint.damaged") } == damaged.count)
    }

    @Test func `on a full disk topics can be deleted, wherever the metadata log ends`() throws {
        let world = try BrokerWorld()
        let names = (0..<100).map { "t\($0)" }
        for name in names { try world.create(name) }
        // Gives back what the log has written ahead.
        try world.restart()
        world.broker.directories.reserveRoom()
        world.disk.limit(to: world.disk.used)
        for name in names {
            _ = try world.broker.controller.deleteTopics([.init(name: name)], now: world.now)
        }
        world.settle()
        #expect(world.broker.image.topics.sortedNames == [])
    }
}
