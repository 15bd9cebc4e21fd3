import Configuration
import StorageSimulation
import Testing

@testable import ClusterBroker
@testable import ClusterMetadata
@testable import Tiering
@testable import ClusterFixtures

@Suite struct StoredClusterRetentionTests {
    private func lost(_ settings: [String: String]) throws -> TieredBroker {
        let old = try TieredBroker(settings: settings)
        try old.world.create("own", configs: [("retention.ms", "5")])
        try old.append(4)
        old.tick(8)
        return old
    }

    @Test func `topics get what the old broker's settings gave them, whatever the new one has`()
        throws
    {
        let old = try lost(["log.cleanup.policy": "delete,compact", "log.local.retention.ms": "1"])
        let new = try TieredBroker(
            store: old.store, seed: 50,
            settings: ["log.retention.ms": "1", "log.retention.bytes": "1"], restoring: old.stored)
        for name in ["t", "own"] {
            let before = old.world.broker
            let after = new.world.broker
            #expect(
                try after.core.configuration(of: #require(after.image.topics[name]))
                    == before.core.configuration(of: #require(before.image.topics[name])))
        }
        #expect(
            try old.stored.keptRetention(beside: [:])["own"]?.keys.sorted() == [
                "cleanup.policy", "local.retention.ms",
            ])
    }

    @Test func `with the catalog of an older build no tiered record expires unasked`() throws {
        let old = try lost([:])
        old.store.objects = old.store.objects.filter { !$0.key.contains("/retention-") }
        let stored = try old.stored
        #expect(!stored.knowsRetention)
        #expect(stored.keptRetention(beside: [:]) == ["t": ["retention.ms": "-1"]])
        #expect(stored.keptRetention(beside: ["log.retention.hours": "1"]).isEmpty)
    }

    @Test func `of brokers that differ, the one that keeps more counts`() {
        let one = ["log.retention.hours": "1", "log.cleanup.policy": "compact"]
        let other = ["log.retention.ms": "-1", "log.retention.bytes": "5"]
        let left = RetentionDefaults(BrokerLayers(given: one))
        let right = RetentionDefaults(BrokerLayers(given: other))
        for values in [left.merged(with: right).values, right.merged(with: left).values] {
            #expect(
                ["retention.ms", "retention.bytes", "cleanup.policy"].map { values[$0] } == [
                    "-1", "-1", "compact",
                ])
        }
    }
}
