import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterFixtures

/// The topics of a cluster at the level below that of implied values.
struct DraftImpliedValuesTests {
    private let world: MemberWorld

    init() throws {
        let given = ["strom.feature.upgrade.enable": "false"]
        world = try MemberWorld(configuration: BrokerConfiguration(BrokerLayers(given: given))) {
            $0.apply(.featureLevel(.init(name: SupportedFeature.clusterVersion, level: 4)))
        }
        let topics: [String: [String: String]] = [
            "merged": ["strom.merge": "last", "strom.keys.partitioner": "crc32"],
            "table": ["cleanup.policy": "compact,delete", "strom.index": "key,value.n"],
            "guarded": ["strom.deletion.protection": "true"],
            TopicName.consumerOffsets: ["cleanup.policy": "compact", "retention.ms": "5"],
            SchemasTopic.name: SchemasTopic.storedConfigs(at: 4),
        ]
        for (name, configs) in topics.sorted(by: { $0.key < $1.key }) {
            let topic = NewTopic(name: name, partitionCount: 1, configs: configs.map { ($0, $1) })
            _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
        }
    }

    private var image: MetadataImage { world.controller.latestImage }

    private func described(_ topic: String) -> [ResolvedSetting] {
        TopicSettings.describe(
            nil, overrides: image.storedOverrides(of: .topic(topic)), broker: BrokerLayers())
    }

    private func own(_ topic: String) -> [String] {
        described(topic).filter { $0.source == .topic }.map(\.setting.name).sorted()
    }

    private func upgrade() throws {
        let update = FeatureUpdate(SupportedFeature.clusterVersion, to: 5, .upgrade)
        try #require(try world.controller.updateFeatures([update], now: world.now).value == [nil])
    }

    private func mark(_ name: String) throws {
        let topic = try #require(image.topics[name])
        _ = try world.controller.decide(now: world.now) { $0.markTable(topic) }
    }

    @Test func `the upgrade changes no value, and leaves to users only what they have set`() throws
    {
        let names = image.topics.sortedNames
        let before = names.map { described($0).map(\.value) }
        try upgrade()
        #expect(names.map { described($0).map(\.value) } == before)
        #expect(own("merged") == ["strom.keys.partitioner", "strom.merge"])
        #expect(own(TopicName.consumerOffsets) == ["retention.ms"])
        #expect(own(SchemasTopic.name) == ["cleanup.policy"])
        #expect(SchemasTopic.losses(in: image) == 0)
    }

    @Test(arguments: [false, true])
    func `a marked table keeps its rows, unless the brokers name a retention`(isNamed: Bool) throws
    {
        try upgrade()
        let topic = try #require(image.topics["guarded"])
        _ = try world.controller.decide(now: world.now) {
            $0.markTable(topic, keepsRetention: isNamed)
        }
        #expect(image.overrides(of: .topic("guarded"))["retention.ms"] == (isNamed ? nil : "-1"))
        #expect(own("guarded") == ["strom.deletion.protection"])
    }

    @Test func `a table is marked only while the controller asks for such tables`() throws {
        try mark("table")
        #expect(!image.definition(of: "table").isCreatedTable)
        try upgrade()
        try mark("table")
        #expect(image.definition(of: "table").isCreatedTable)
        #expect(own("table") == ["cleanup.policy"])
        _ = try world.controller.alterConfigs([ResourceChange(.topic("table"), [])], now: world.now)
        #expect(image.overrides(of: .topic("table"))["cleanup.policy"] == "compact")
        #expect(image.overrides(of: .topic("table"))["strom.index"] == "key,value.n")
        _ = try world.controller.decide(now: world.now) { $0.setHasUnmarkedTables(false) }
        try mark("guarded")
        #expect(!image.definition(of: "guarded").isCreatedTable)
    }

    @Test
    func `below the level, protection stays, and nothing is stored that an older node would miss`()
        throws
    {
        _ = try world.controller.alterConfigs(
            [ResourceChange(.topic("guarded"), [])], now: world.now)
        #expect(
            image.storedOverrides(of: .topic("guarded")) == ["strom.deletion.protection": "true"])
        let change = ConfigChange(ImpliedValues.name(for: "retention.ms"), .set, "5")
        let results = try world.controller.incrementalAlterConfigs(
            [ResourceChange(.topic("guarded"), [change])], now: world.now)
        #expect(results.value[0].error?.message.contains("strom cluster upgrade") == true)
    }
}
