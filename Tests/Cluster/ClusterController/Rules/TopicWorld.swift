import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import Testing

@testable import ClusterFixtures

/// A controller with an object store, and its topic `orders`.
struct TopicWorld {
    private let world: MemberWorld

    /// The settings that a rescaling needs.
    static let rescalable = ["cleanup.policy": "compact", "strom.keys.partitioner": "murmur2"]

    init(
        _ settings: [String: String], level: Int16 = SupportedFeature.newestClusterVersion,
        broker: [String: String] = ["strom.tier": "file:///tier"]
    ) throws {
        let given = broker.merging(["strom.feature.upgrade.enable": "false"]) { $1 }
        world = try MemberWorld(configuration: BrokerConfiguration(BrokerLayers(given: given))) {
            $0.apply(.featureLevel(.init(name: SupportedFeature.clusterVersion, level: level)))
        }
        try #require(world.controller.latestImage.clusterVersion == level)
        let topic = NewTopic(name: "orders", partitionCount: 2, configs: settings.map { ($0, $1) })
        _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
    }

    func alter(_ settings: [String: String], of resource: ConfigResource = .topic("orders")) throws
    {
        let change = ResourceChange(resource, settings.map { ConfigChange($0, .set, $1) })
        let results = try world.controller.incrementalAlterConfigs([change], now: world.now)
        if let error = results.value[0].error { throw error }
    }

    /// Whether the command line and the broker's log warn of the topic's settings.
    var warns: Bool {
        let image = world.controller.latestImage
        let settings = TopicConfiguration(overrides: image.overrides(of: .topic("orders")))
        return settings.warning(
            about: "orders", isRescaled: image.topics["orders"]?.isRescaled == true) != nil
    }

    func grow() throws {
        let growth = Controller.Growth(name: "orders", count: 8)
        let results = try world.controller.createPartitions([growth], now: world.now)
        if let error = results.value[0].error { throw error }
    }

    func rescale(switches: Bool = false) throws {
        let now = world.now
        try world.controller.decide(now: now) { draft in
            Result {
                try draft.rescale("orders", to: 4)
                guard switches, let topic = draft.image.topics["orders"] else { return }
                draft.switchPartitions(of: topic, at: [0, 0], now: now)
            }
        }.value.get()
    }
}
