import Bytes
import ClusterMetadata
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterReplication
@testable import Tiering
@testable import ClusterFixtures

@Suite struct SchemasPageTests {
    @Test func `a restore brings back the last record of each key of _schemas, at its offset`()
        throws
    {
        let old = try TieredBroker()
        try old.world.create(SchemasTopic.name, configs: [("cleanup.policy", "compact")])
        let replica = try old.world.replica(SchemasTopic.name)
        for (key, value) in [
            ("a", "old"), ("b", "kept"), ("c", "old"), ("a", "new"), ("c", "last"),
        ] {
            var batch = RecordBatchBuilder()
            batch.append(timestamp: old.world.wall, key: Array(key.utf8), value: Array(value.utf8))
            let status = replica.status
            _ = try replica.append(
                batch, at: status.endOffset, in: status.leaderEpoch, now: old.world.now)
        }
        old.world.settle()
        old.tick(6)
        let new = try TieredBroker(store: old.store, seed: 50, restoring: old.stored)
        let restored = try new.world.replica(SchemasTopic.name)
        #expect(try new.world.values(in: restored) == ["kept", "new", "last"])
        #expect(restored.status.highWatermark.rawValue == 5)
    }
}
