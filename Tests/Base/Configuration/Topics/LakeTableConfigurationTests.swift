import Configuration
import Testing

struct LakeTableConfigurationTests {
    @Test(arguments: [
        ("strom.lake", "iceberg,delta"), ("strom.lake.value", "json"), ("strom.lake.key", "string"),
        ("strom.lake.partition.by", "none"), ("strom.lake.commit.interval.ms", "100"),
        ("strom.lake.retention.ms", "7"), ("strom.lake.snapshot.retention.ms", "7"),
        ("strom.lake.maintenance", "false"), ("strom.lake.mode", "upsert"),
        ("strom.lake.history", "binlog"), ("strom.lake.delete.lag.ms", "7"),
        ("strom.lake.unwrap", "debezium"), ("strom.lake.mapping", "1"),
        ("strom.lake.maintenance.merge", "false"), ("strom.lake.maintenance.expiry", "false"),
        ("strom.lake.partition.by", "day(__timestamp)"),
    ])
    func `each setting changes a table, and none but the first makes one`(
        name: String, value: String
    ) {
        let plain = ["strom.lake": "iceberg"]
        let changed = TopicConfiguration(overrides: plain.merging([name: value]) { $1 })
        #expect(changed != TopicConfiguration(overrides: plain))
        #expect((TopicDefinition([name: value]).lake != nil) == (name == "strom.lake"))
    }

    @Test(arguments: [
        ["strom.lake.store": "s3://tables"], ["strom.tier": "gs://tier"],
        ["strom.lake.store": "file:///tables", "strom.lake.catalog": "http://127.0.0.1:1"],
    ])
    func `a broker with a bucket or a catalog may hold secrets`(given: [String: String]) throws {
        #expect(try BrokerConfiguration(BrokerLayers(given: given)).mayHoldSecrets)
    }
}
