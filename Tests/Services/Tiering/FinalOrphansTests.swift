import BrokerSimulation
import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogTier
import ObjectStorage
import StorageSimulation
import Testing

@testable import ClusterFixtures

@Suite struct FinalOrphansTests {
    /// Lets minutes pass, also for the objects that are stored meanwhile.
    private func pass(_ minutes: Int, in tiered: TieredBroker) {
        for _ in 0..<minutes {
            tiered.store.setTime(tiered.world.wall)
            tiered.tick(everyMs: 60_000)
        }
    }

    @Test(arguments: [true, false])
    func `a write-ahead log goes after an hour, if a restore would find its topics`(
        hasCatalog: Bool
    ) throws {
        let tiered = try TieredBroker()
        pass(2, in: tiered)
        let catalog = tiered.store.objects.filter { $0.key.contains("/metadata") }
        try tiered.world.create("d", configs: [("diskless.enable", "true")])
        let key = WalFolder(of: try #require(tiered.world.broker.image.tierName)).key(
            0, of: Uuid(high: 7, low: 7))
        try tiered.store.put(key, [1])
        pass(59, in: tiered)
        #expect(tiered.store.objects[key] != nil)
        if !hasCatalog {
            tiered.store.objects = tiered.store.objects.filter { !$0.key.contains("/metadata") }
                .merging(catalog) { $1 }
            tiered.store.faults.isFull = true
        }
        pass(20, in: tiered)
        #expect((tiered.store.objects[key] == nil) == hasCatalog)
    }

    @Test(arguments: [(true, true), (true, false), (false, true)])
    func `expired segments go after the delay, and live ones stay`(
        hasDelay: Bool, isManifestLater: Bool
    ) throws {
        let tiered = try TieredBroker(
            settings: hasDelay ? ["strom.tier.delete.delay.ms": "120000"] : [:])
        func segments() -> Int { tiered.store.objects.keys.count { $0.hasSuffix(".segment") } }
        try tiered.append(20)
        pass(1, in: tiered)
        if isManifestLater {
            pass(3, in: tiered)
        } else {
            for _ in 0..<3 { tiered.tick(everyMs: 60_000) }
        }
        let before = segments()
        try tiered.alter("retention.bytes", "2500000")
        if !isManifestLater { for _ in 0..<10 { tiered.tick(everyMs: 60_000) } }
        pass(10, in: tiered)
        #expect((segments() < before) == hasDelay)
        let start = try tiered.replica.status.startOffset.rawValue
        #expect(start > 0)
        #expect(
            try tiered.world.values(in: tiered.replica, from: start)
                == Array(tiered.values[Int(start)...]))
    }
}
