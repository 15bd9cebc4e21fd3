import Bytes
import KafkaProtocol
import LogTier
import StorageSimulation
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

    @Test(arguments: [false, true])
    func `groups that commit the same offsets again cost no request (TI12)`(upgrades: Bool) throws {
        let tiered = try TieredBroker(upgrades: upgrades)
        try tiered.append(4)
        for _ in 0..<8 { try commit(1, in: tiered) }
        let calls = tiered.store.calls
        for _ in 0..<4 { try commit(1, in: tiered) }
        #expect(tiered.store.calls == calls)
        try commit(2, in: tiered)
        // An upload, its check, and the deletion of an old version.
        #expect(!upgrades || tiered.store.calls - calls <= 3)
        #expect(
            try tiered.stored.positions.map(\.committed.offset) == Array(repeating: 2, count: 20))
        #expect(tiered.store.objects.keys.contains { $0.contains("/groups-") } != upgrades)
    }

    @Test func `after an upgrade the page of the broker replaces those of the partitions`() throws {
        let tiered = try TieredBroker(upgrades: false)
        try tiered.append(4)
        for _ in 0..<4 { try commit(1, in: tiered) }
        _ = try tiered.world.broker.controller.updateFeatures(
            [FeatureUpdate(SupportedFeature.tierVersion, to: 2, .upgrade)], now: tiered.world.now)
        tiered.world.settle()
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
