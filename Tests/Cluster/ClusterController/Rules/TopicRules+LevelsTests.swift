import Bytes
import Configuration
import KafkaMessages
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct TopicRulesLevelsTests {
    private let setting = "confluent.key.schema.validation"
    private let feature = SupportedFeature.validationVersion

    private func set(_ value: String, in world: BrokerWorld) throws -> ClusterError? {
        defer { world.settle() }
        let change = ResourceChange(.topic("t"), [ConfigChange(setting, .set, value)])
        return try world.broker.controller.incrementalAlterConfigs([change], now: world.now)
            .value[0].error
    }

    private func registerOlderBroker(in world: BrokerWorld) throws {
        let endpoint = Endpoint(name: "PLAINTEXT", host: "two", port: 9092, securityProtocol: 0)
        let older = Registration(
            id: 2, incarnation: Uuid(high: 2, low: 2), endpoints: [endpoint], rack: nil,
            directories: [Uuid(high: 9, low: 9)],
            features: SupportedFeature.ofThisBuild.filter { $0.name != feature })
        _ = try world.broker.controller.register(
            older, at: world.broker.core.clock(), now: world.now)
        world.settle()
    }

    @Test(arguments: [true, false])
    func `the first topic that validates keeps older brokers out, until none does`(isNew: Bool)
        throws
    {
        let world = try BrokerWorld()
        try world.create("t", configs: [(setting, "\(isNew)")])
        #expect(world.broker.image.features[feature] == (isNew ? 1 : nil))
        #expect(try set("TRUE", in: world) == nil)
        #expect(throws: ClusterError.self) { try registerOlderBroker(in: world) }
        func lower() throws -> String? {
            defer { world.settle() }
            let update = FeatureUpdate(feature, to: 0, .safeDowngrade)
            return try world.broker.controller.updateFeatures([update], now: world.now).value[0]?
                .message
        }
        #expect(try lower()?.hasSuffix("The topic t validates schemas.") == true)
        #expect(try set("false", in: world) == nil)
        #expect(try lower() == nil)
        try registerOlderBroker(in: world)
    }

    @Test func `an upsert table is partitioned only when all leaders can write that`() throws {
        let upsert = ["strom.lake": "iceberg", "cleanup.policy": "compact"]
        let older = try TopicWorld(upsert, level: 4)
        try older.alter(["strom.lake.partition.by": "none"])
        let error = #expect(throws: ClusterError.self) {
            try older.alter(["strom.lake.partition.by": "day"])
        }
        #expect(error?.message.contains("needs `strom cluster upgrade`") == true)
        try TopicWorld(upsert).alter(["strom.lake.partition.by": "day"])
    }

    @Test func `no topic validates beside an older broker`() throws {
        let world = try BrokerWorld()
        try world.create("t")
        try registerOlderBroker(in: world)
        #expect(try set("true", in: world)?.message.contains("Broker 2 does not") == true)
        #expect(throws: ClusterError.self) { try world.create("u", configs: [(setting, "true")]) }
        #expect(world.broker.image.features[feature] == nil)
    }
}
