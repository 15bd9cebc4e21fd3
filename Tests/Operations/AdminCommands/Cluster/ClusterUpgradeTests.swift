import KafkaClient
import Testing

@testable import AdminCommands
@testable import Commands

struct ClusterUpgradeTests {
    private let features = [
        ClusterFeature(name: "group.version", highest: 1, finalized: 0),
        ClusterFeature(name: "metadata.version", highest: 29, finalized: 25),
        ClusterFeature(name: "newer.than.the.broker", highest: 1, finalized: 2),
        ClusterFeature(name: "strom.cluster.version", highest: 1, finalized: 0),
        ClusterFeature(name: "strom.tier.version", highest: 1, finalized: 0),
        ClusterFeature(name: "strom.validation.version", highest: 1, finalized: 0),
    ]

    private func steps(_ arguments: String...) throws -> [FeatureStep] {
        let command = try Root.parsed(["cluster", "upgrade"] + arguments) as? ClusterUpgrade
        return ClusterUpgrade.steps(try #require(command).levels, from: features)
    }

    @Test func `without options every level is raised as far as possible`() throws {
        #expect(
            try steps() == [
                FeatureStep("group.version", from: 0, to: 1),
                FeatureStep("metadata.version", from: 25, to: 29),
                FeatureStep("strom.cluster.version", from: 0, to: 1),
            ])
    }

    @Test func `the levels of Kafka 4,4 are raised only on request`() throws {
        let features = [
            ClusterFeature(name: "metadata.version", highest: 33, finalized: 29),
            ClusterFeature(name: "share.version", highest: 2, finalized: 0),
        ]
        func goals(_ arguments: String...) throws -> [Int16] {
            let command = try Root.parsed(["cluster", "upgrade"] + arguments) as? ClusterUpgrade
            return ClusterUpgrade.steps(try #require(command).levels, from: features).map(\.to)
        }
        #expect(try goals() == [30, 1])
        #expect(try goals("--release-version", "4.3") == [30, 1])
        #expect(try goals("--release-version", "4.4") == [33, 2])
    }

    @Test func `the level of tiered storage is raised once it is in use`() throws {
        let command = try Root.parsed(["cluster", "upgrade"]) as? ClusterUpgrade
        let tier = ClusterFeature(name: "strom.tier.version", highest: 2, finalized: 1)
        let steps = ClusterUpgrade.steps(try #require(command).levels, from: [tier])
        #expect(steps == [FeatureStep("strom.tier.version", from: 1, to: 2)])
    }

    @Test func `a named feature gets its level, a lower one too`() throws {
        let steps = try steps(
            "--feature", "metadata.version=24", "--feature", "group.version=0", "--feature",
            "unknown=3")
        #expect(
            steps == [
                FeatureStep("metadata.version", from: 25, to: 24),
                FeatureStep("unknown", from: 0, to: 3),
            ])
    }

    @Test func `a release raises levels, and lowers none`() throws {
        #expect(
            try steps("--release-version", "4.1") == [
                FeatureStep("group.version", from: 0, to: 1),
                FeatureStep("metadata.version", from: 25, to: 27),
            ])
        #expect(try steps("--release-version", "3.9").isEmpty)
    }
}
