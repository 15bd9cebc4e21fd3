import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import Tiering
@testable import ClusterFixtures

@Suite struct OtherClustersTests {
    private let old: TieredBroker
    private let oldName: String

    /// A cluster with six segments in the store.
    init() throws {
        old = try TieredBroker()
        try old.append(20)
        old.tick(6)
        oldName = try #require(old.world.broker.image.tierName)
    }

    private var segmentCount: Int { old.store.objects.keys.count { $0.hasSuffix(".segment") } }

    private func name(of tiered: TieredBroker) throws -> String {
        try #require(tiered.world.broker.image.tierName)
    }

    private func restore(_ name: String, seed: UInt64, inheriting: String = "") throws
        -> TieredBroker
    {
        let new = try TieredBroker(
            store: old.store, seed: seed, settings: ["strom.tier.inherited.clusters": inheriting],
            restoring: StoredCluster(name, in: old.store))
        new.tick(6)
        return new
    }

    private func deleteTopicAndSweep(_ tiered: TieredBroker) throws {
        _ = try tiered.world.broker.controller.deleteTopics(
            [.init(name: "t")], now: tiered.world.now)
        tiered.world.settle()
        tiered.tick(6, everyMs: OrphanSweep.intervalMs)
    }

    @Test func `a cluster that was not restored inherits nothing`() throws {
        let empty = try TieredBroker(
            store: old.store, seed: 50, settings: ["strom.tier.inherited.clusters": oldName])
        empty.tick(6, everyMs: OrphanSweep.intervalMs)
        #expect(segmentCount == 6)
    }

    @Test func `a restored cluster inherits also when it has none of the old topics left`() throws {
        try deleteTopicAndSweep(restore(oldName, seed: 50, inheriting: oldName))
        #expect(segmentCount == 0)
    }

    @Test func `a cluster that an older build has restored is known by its topics`() throws {
        let new = try restore(oldName, seed: 50)
        let others = OtherClusters(
            beside: try name(of: new), inherited: [], in: old.store, now: new.world.now)
        let stranger = try TieredBroker(seed: 60)
        #expect(try others.sharesTopic(oldName, with: new.world.broker.image))
        #expect(try !others.sharesTopic(oldName, with: stranger.world.broker.image))
    }

    @Test(arguments: [false, true])
    func `a rehearsal leaves what the first heir needs, until that is called dead`(isDead: Bool)
        throws
    {
        let heir = try restore(oldName, seed: 50, inheriting: oldName)
        _ = try heir.world.broker.checkpoints.deleteRecords(
            of: heir.replica, before: Offset(rawValue: 9))
        heir.tick(12)
        let inherited = oldName + (isDead ? ",\(try name(of: heir))" : "")
        try deleteTopicAndSweep(restore(name(of: heir), seed: 60, inheriting: inherited))
        #expect(segmentCount == (isDead ? 0 : 3))
    }

    @Test(arguments: [false, true])
    func `the old cluster leaves what an heir needs while that runs`(runs: Bool) throws {
        let time = runs ? old.world.wall : 0
        old.store.setTime(time)
        _ = try restore(oldName, seed: 50)
        try deleteTopicAndSweep(old)
        #expect(segmentCount == (runs ? 6 : 0))
    }
}
