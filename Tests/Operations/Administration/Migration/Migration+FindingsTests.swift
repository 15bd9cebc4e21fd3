import KafkaClient
import Testing

@testable import Administration

struct MigrationFindingsTests {
    private func kinds(_ change: (inout Migration) -> Void) -> [String] {
        Migration("kkk").with(change).findings(towards: .strom).kinds
    }

    private func metadata(_ level: Int16) -> [ClusterFeature] {
        [ClusterFeature(name: "metadata.version", highest: level, finalized: level)]
    }

    @Test func `versions and levels have limits on both sides`() {
        #expect(kinds { $0.features = [] } == ["blocker version", "warning clients"])
        #expect(kinds { $0.features = metadata(16) } == ["blocker features"])
        #expect(kinds { $0.features = metadata(17) } == [])
        #expect(kinds { $0.features = metadata(33) } == [])
        #expect(kinds { $0.features = metadata(34) } == ["blocker features"])
        #expect(
            kinds { $0.nodes[2].features = metadata(21) } == ["blocker version", "warning clients"])
        #expect(kinds { $0.nodes[2].features = metadata(25) } == ["warning version"])
    }

    @Test func `the cluster must do without any one node`() {
        #expect(kinds { $0.nodes[2].copy.isVoter = false } == ["blocker quorum"])
        #expect(kinds { $0.topics["t"]?.minInSync = 3 } == ["blocker replicas"])
        #expect(kinds { $0.nodes[2].replicasInSync = 0 } == ["blocker health"])
    }

    @Test func `what cannot be seen is a blocker`() {
        #expect(kinds { $0.hiddenTopics = ["pay"] } == ["blocker rights"])
        #expect(kinds { $0.nodes[2].settings = nil } == ["blocker rights"])
        #expect(kinds { $0.nodes[2].features = nil } == ["blocker rights"])
    }

    @Test func `the settings of topics are judged by the table`() {
        #expect(
            kinds {
                $0.topics["t"]?.overrides = ["retention.ms": "5", "remote.storage.enable": "false"]
            } == [])
        #expect(
            kinds { $0.topics["t"]?.overrides = ["a.b": "5", "remote.storage.enable": "true"] } == [
                "blocker tiering", "warning settings",
            ])
    }
}
