import Bytes
import KafkaProtocol
import LogTier
import StorageSimulation
import ClusterReplication
import LogEngine
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import Tiering
@testable import ClusterFixtures

@Suite struct MetadataBackupWriterTests {
    private func commit(_ offset: Int64, in tiered: TieredBroker) throws {
        for group in 0..<20 { try tiered.commit(offset, by: "group-\(group)") }
        tiered.tick(everyMs: 5000)
    }

    @Test func `groups that commit the same offsets again cost no request (TI12)`() throws {
        let tiered = try TieredBroker()
        try tiered.append(4)
        for _ in 0..<8 { try commit(1, in: tiered) }
        let calls = tiered.store.calls
        for _ in 0..<4 { try commit(1, in: tiered) }
        #expect(tiered.store.calls == calls)
        try commit(2, in: tiered)
        // An upload, its check, and the deletion of an old version.
        #expect(tiered.store.calls - calls <= 3)
        #expect(
            try tiered.stored.positions.map(\.committed.offset) == Array(repeating: 2, count: 20))
    }

    @Test
    func
        `the page of a partition that version 0.1.0 has left is read until a broker's page replaces it`()
        throws
    {
        let tiered = try TieredBroker()
        try tiered.append(4)
        for _ in 0..<4 { try commit(1, in: tiered) }
        let broker = tiered.world.broker
        let catalog = MetadataBackup(of: try #require(broker.image.tierName), in: tiered.store)
        for partition in broker.groups.all {
            let status = partition.replica.status
            let contents = GroupsPage.contents(try partition.positions())
            try catalog.write(
                "groups-\(partition.replica.partition.partition.rawValue)",
                version: [Int64(status.leaderEpoch.rawValue), status.endOffset.rawValue],
                as: Uuid(high: 1, low: 1), contents.bytes)
        }
        for key in tiered.store.objects.keys where key.contains("/committed-") {
            tiered.store.objects[key] = nil
        }
        #expect(
            try tiered.stored.positions.map(\.committed.offset) == Array(repeating: 1, count: 20))
        try commit(2, in: tiered)
        #expect(
            try tiered.stored.positions.map(\.committed.offset) == Array(repeating: 2, count: 20))
    }

    @Test
    func `a broker keeps the groups of a partition in its page until the next leader has them`()
        throws
    {
        let tiered = try TieredBroker()
        for _ in 0..<4 { try commit(1, in: tiered) }
        let broker = tiered.world.broker
        let catalog = MetadataBackup(of: try #require(broker.image.tierName), in: tiered.store)
        func write(_ node: Int32, _ sections: [GroupsPage.Section]) throws {
            let contents = GroupsPage.contents(sections)
            try catalog.write(
                "committed-\(node)", version: [broker.image.offset.rawValue, 1000],
                as: Uuid(high: 1, low: 1), contents.bytes)
        }
        func partitionsInOwnPage() throws -> [Int32] {
            tiered.tick(4, everyMs: 5000)
            return try catalog.read("committed-\(broker.nodeID)/", GroupsPage.sections)
                .contents.joined().map(\.partition)
        }
        try write(
            broker.nodeID, [.init(partition: 999, epoch: 4, positions: broker.groups.positions)])
        try tiered.world.restart()
        #expect(try partitionsInOwnPage().contains(999))
        try write(broker.nodeID + 1, [.init(partition: 999, epoch: 5, positions: [])])
        #expect(try !partitionsInOwnPage().contains(999))
        #expect(try tiered.stored.positions.count == 20)
    }

    @Test func `old versions that cannot be deleted stop no page`() throws {
        let tiered = try TieredBroker()
        for offset in 0..<8 as Range<Int64> {
            tiered.store.lockedKeys = Set(tiered.store.objects.keys)
            try tiered.world.create("topic-\(offset)")
            try commit(offset, in: tiered)
        }
        #expect(try tiered.stored.positions.first?.committed.offset == 7)
        #expect(try tiered.stored.partitions.count == 9)
    }
}
