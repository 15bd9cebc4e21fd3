import Configuration
import Testing

struct TableConfigurationTests {
    @Test(arguments: [
        ("strom.lake", "iceberg,delta"), ("strom.lake.value", "json"), ("strom.lake.key", "string"),
        ("strom.lake.partition.by", "none"), ("strom.lake.commit.interval.ms", "100"),
        ("strom.lake.retention.ms", "7"), ("strom.lake.snapshot.retention.ms", "7"),
        ("strom.lake.maintenance", "false"), ("strom.lake.mode", "upsert"),
        ("strom.lake.history", "binlog"), ("strom.lake.delete.lag.ms", "7"),
        ("strom.lake.unwrap", "debezium"), ("strom.lake.mapping", "1"),
        ("strom.lake.maintenance.merge", "false"), ("strom.lake.maintenance.expiry", "false"),
    ])
    func `each setting changes a table, and none but the first makes one`(
        name: String, value: String
    ) {
        let plain = ["strom.lake": "iceberg"]
        let changed = TopicConfiguration(overrides: plain.merging([name: value]) { $1 })
        #expect(changed != TopicConfiguration(overrides: plain))
        #expect((TableConfiguration(overrides: [name: value]) != nil) == (name == "strom.lake"))
    }

    @Test func `a compacted topic must ask for a row for each record in Hudi`() throws {
        var values: [String: String?] = ["strom.lake": "hudi", "cleanup.policy": "compact"]
        #expect(throws: SettingError.self) { try TopicSettings.check(values) }
        values["strom.lake.mode"] = "append"
        #expect(try TopicSettings.check(values).count == 3)
    }

    @Test func `a conflict that the broker's defaults have brought stops no other change`() throws {
        let values = try TopicSettings.apply(
            [ConfigChange("retention.ms", .set, "7")], to: ["strom.lake": "hudi"],
            broker: BrokerLayers(given: ["log.cleanup.policy": "compact"]))
        #expect(values["retention.ms"] == "7")
    }

    @Test(arguments: [
        ["strom.lake.store": "s3://tables"], ["strom.tier": "gs://tier"],
        ["strom.lake.store": "file:///tables", "strom.lake.catalog": "http://127.0.0.1:1"],
    ])
    func `a broker with a bucket or a catalog may hold secrets`(given: [String: String]) throws {
        #expect(try BrokerConfiguration(BrokerLayers(given: given)).mayHoldSecrets)
    }
}
