import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import Testing

@testable import ClusterFixtures

struct ChangedSettingsTests {
    private let world: BrokerWorld

    init() throws {
        world = try BrokerWorld()
    }

    /// The words for a change of a resource's settings.
    private func change(
        _ resource: ConfigResource, _ changes: [ConfigChange]
    ) throws -> ChangedSettings? {
        let old = world.broker.image
        let decision = try world.broker.controller.incrementalAlterConfigs(
            [ResourceChange(resource, changes)], now: world.now)
        #expect(decision.value[0].error == nil)
        world.settle()
        return ChangedSettings(resource, from: old, to: world.broker.image)
    }

    @Test func `a change names the resource, and the values that are new`() throws {
        try world.create("orders", configs: [("segment.ms", "1000")])
        let changed = try change(
            .topic("orders"),
            [
                ConfigChange("retention.ms", .set, "5"), ConfigChange("segment.ms", .delete, nil),
                ConfigChange("flush.ms", .delete, nil),
            ])
        #expect(changed?.resource == "topic orders")
        #expect(changed?.values == ["retention.ms=5", "segment.ms"])
    }

    @Test func `secrets and unknown keys are hidden`() throws {
        let key = "listener.name.x.ssl.key.password"
        let changed = try change(
            .broker(1),
            [
                ConfigChange(key, .set, "s3cret"), ConfigChange("my.plugin", .set, "s3cret"),
                ConfigChange("log.retention.ms", .set, "5"),
            ])
        #expect(changed?.resource == "broker 1")
        #expect(
            changed?.values == ["\(key)=[hidden]", "log.retention.ms=5", "my.plugin=[hidden]"])
    }

    @Test func `the settings of a new topic are no change`() throws {
        let old = world.broker.image
        try world.create("orders", configs: [("segment.ms", "1000")])
        #expect(ChangedSettings(.topic("orders"), from: old, to: world.broker.image) == nil)
    }
}
