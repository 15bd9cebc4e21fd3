import Configuration
import KafkaMessages
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import Telemetry
@testable import ClusterFixtures

@Suite struct DraftMinInSyncTests {
    /// Restarts the broker with this setting.
    ///
    /// - Returns: the value in force, and the advice of the alert if there is one.
    private func restart(_ world: BrokerWorld, with value: String?) throws -> (Int?, String?) {
        let given = value.map { [ClusterMinInSync.name: $0] } ?? [:]
        world.configuration = try BrokerConfiguration(BrokerLayers(given: given))
        try world.restart()
        let image = world.broker.image
        let alerts = OverruledSettings.find(in: image, world.configuration)
        return (ClusterMinInSync(in: image)?.value, alerts.first?.advice)
    }

    @Test func `the value follows the settings`() throws {
        let world = try BrokerWorld()
        #expect(try restart(world, with: "2") == (2, nil))
        #expect(try restart(world, with: "3") == (3, nil))
        #expect(try restart(world, with: nil) == (1, nil))
    }

    @Test(arguments: ["1", "3"])
    func `what an administrator has set stays, and the node names the command`(set: String) throws {
        let world = try BrokerWorld()
        _ = try world.broker.controller.incrementalAlterConfigs(
            [ResourceChange(.allBrokers, [.init(ClusterMinInSync.name, .set, set)])], now: world.now
        )
        world.settle()
        let (value, advice) = try restart(world, with: "2")
        #expect(value == Int(set))
        #expect(advice?.contains("strom config set --broker all min.insync.replicas=2") == true)
        #expect(try restart(world, with: nil) == (Int(set), nil))
    }

    @Test func `a later feature level leaves an administrator's value as it is`() throws {
        let world = try MemberWorld { image in
            image.set([ClusterMinInSync.name: "1"], for: .allBrokers)
        }
        try world.setLevel(4)
        _ = try world.controller.updateFeatures(
            [FeatureUpdate(SupportedFeature.clusterVersion, to: 5, .upgrade)], now: world.now)
        let image = world.controller.latestImage
        #expect(image.clusterVersion == 5)
        #expect(ClusterMinInSync(in: image)?.origin == nil)
    }

    @Test func `a controller without the setting leaves the value of another`() throws {
        let world = try MemberWorld { image in
            image.set([ClusterMinInSync.name: "2"], for: .allBrokers)
            image.set([ClusterMinInSync.noteName: "5:2"], for: .cluster)
        }
        _ = try world.controller.takeOver(at: world.instant, now: world.now)
        let value = try world.controller.decide(now: world.now) {
            ClusterMinInSync(in: $0.image)?.value
        }
        #expect(value.value == 2)
    }
}
