import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import Testing

@testable import ClusterFixtures

@Suite struct Draft_BalancingTests {
    @Test(arguments: [0, 4] as [Int16])
    func `a topic can be pinned only when every controller obeys that`(level: Int16) throws {
        let world = try MemberWorld()
        var record = FeatureLevelRecord()
        record.name = SupportedFeature.clusterVersion
        record.featureLevel = level
        _ = try world.controller.decide(now: world.now) { $0.add(.featureLevel(record)) }
        try world.create("t", on: [[1]])
        let change = ConfigChange(BalanceConfiguration.pinSetting, .set, "TRUE")
        _ = try world.controller.incrementalAlterConfigs(
            [ResourceChange(.topic("t"), [change])], now: world.now)
        #expect(world.controller.latestImage.pinnedTopics.count == (level == 4 ? 1 : 0))
    }
}
