import ClusterMetadata
import Testing

struct TopicRulesSettingsTests {
    @Test(arguments: [
        ["min.compaction.lag.ms": "10", "max.compaction.lag.ms": "9"],
        ["remote.storage.enable": "true"],
        ["strom.payload.validation": "true"],
    ])
    func `settings that contradict each other are refused`(overrides: [String: String]) {
        #expect(throws: ClusterError.self) { try TopicWorld(overrides, broker: [:]) }
    }

    @Test(arguments: [
        (["cleanup.policy": "compact"], true),
        (["cleanup.policy": "compact", "remote.log.copy.disable": "true"], false),
        (["local.retention.ms": "100", "retention.ms": "99"], false),
        (["local.retention.ms": "-1", "retention.ms": "99"], false),
        (["local.retention.bytes": "100", "retention.bytes": "-1"], true),
        (["local.retention.ms": "9", "remote.log.copy.disable": "true"], false),
        ([:], true),
    ])
    func `what is tiered keeps less on the disk than in all`(
        overrides: [String: String], isGood: Bool
    ) {
        let all = overrides.merging(["remote.storage.enable": "true"]) { $1 }
        let broker = ["strom.tier": "file:///tier"]
        let result = try? TopicWorld(all, broker: broker)
        #expect((result != nil) == isGood)
    }

    @Test func `a topic that copies nothing keeps its local limit, but gets no new one`() throws {
        let world = try TopicWorld(["remote.storage.enable": "true", "local.retention.ms": "9"])
        try world.alter(["remote.log.copy.disable": "true"])
        try world.alter(["retention.ms": "99"])
        #expect(throws: ClusterError.self) { try world.alter(["local.retention.ms": "8"]) }
        try world.alter(["local.retention.ms": "99"])
    }

    @Test func `tiering is turned off only with a word on what lies there`() throws {
        let world = try TopicWorld(["remote.storage.enable": "true"])
        #expect(throws: ClusterError.self) { try world.alter(["remote.storage.enable": "false"]) }
        try world.alter(["remote.storage.enable": "false", "remote.log.delete.on.disable": "true"])
    }
}
