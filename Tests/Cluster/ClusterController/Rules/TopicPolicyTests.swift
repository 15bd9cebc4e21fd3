import ClusterController
import ClusterMetadata
import Testing

struct TopicPolicyTests {
    private func isViolation(_ change: () throws -> Void) -> Bool {
        do { try change() } catch ClusterError.policyViolation { return true } catch {}
        return false
    }

    @Test(arguments: [
        ("name.pattern", "order", "order."), ("min.partitions", "3", "2"),
        ("max.partitions", "1", "2"), ("min.replicas", "2", "1"),
        ("min.retention.ms", "604800001", "604800000"),
        ("max.retention.ms", "604799999", "604800000"),
    ])
    func `a new topic must keep each rule`(rule: String, refusing: String, allowing: String) throws
    {
        #expect(isViolation { _ = try TopicWorld([:], broker: ["strom.topic.\(rule)": refusing]) })
        _ = try TopicWorld([:], broker: ["strom.topic.\(rule)": allowing])
    }

    @Test func `a topic cannot leave the bounds later`() throws {
        let rules = ["strom.topic.max.partitions": "3", "strom.topic.max.retention.ms": "1000"]
        let world = try TopicWorld(TopicWorld.rescalable, broker: rules)
        #expect(isViolation { try world.rescale() })
        #expect(isViolation { try world.alter(["cleanup.policy": "delete"]) })
        try world.alter(["cleanup.policy": "delete", "retention.ms": "1000"])
        #expect(isViolation { try world.alter(["retention.ms": "-1"]) })
        #expect(isViolation { try world.grow() })
    }

    @Test func `a topic that is older than a rule can still be changed`() throws {
        let world = try TopicWorld(["retention.ms": "-1"])
        try world.alter(
            ["strom.topic.min.partitions": "9", "strom.topic.max.retention.ms": "1000"],
            of: .allBrokers)
        try world.alter(["segment.ms": "60000"])
        try world.grow()
        #expect(isViolation { try world.alter(["retention.ms": "2000"]) })
    }

    @Test func `a pattern that does not compile is refused`() throws {
        let world = try TopicWorld([:])
        #expect(throws: ClusterError.self) {
            try world.alter(["strom.topic.name.pattern": "("], of: .allBrokers)
        }
    }
}
