import ClusterMetadata
import Testing

struct TopicRulesLakeTests {
    @Test func `a compacted topic must ask for a row for each record in Hudi`() throws {
        var values = ["strom.lake": "hudi", "cleanup.policy": "compact"]
        #expect(throws: ClusterError.self) { try TopicWorld(values) }
        values["strom.lake.mode"] = "append"
        _ = try TopicWorld(values)
    }

    @Test func `a conflict that the broker's defaults have brought stops no other change`() throws {
        let world = try TopicWorld(["strom.lake": "hudi"])
        try world.alter(["log.cleanup.policy": "compact"], of: .allBrokers)
        try world.alter(["retention.ms": "7"])
    }
}
