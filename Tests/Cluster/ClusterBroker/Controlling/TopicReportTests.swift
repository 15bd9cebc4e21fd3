import Bytes
import KafkaMessages
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterFixtures
@testable import ClusterMetadata

@Suite struct TopicReportTests {
    /// Whether a report with the id that `choose` makes of the topic's changes the topic.
    private func isRecorded(_ choose: (Uuid) -> Uuid) throws -> Bool {
        let world = try BrokerWorld()
        let id = choose(try world.create("t").id)
        let before = world.broker.image.overrides(of: .topic("t"))
        let sent = try #require(TopicReport.uncheckedKeys.request(about: "t", id: id).topicReport)
        _ = try world.broker.controller.record(
            sent.report, of: sent.topic, id: sent.id, now: world.now)
        world.settle()
        return world.broker.image.overrides(of: .topic("t")) != before
    }

    @Test func `a report does not reach another topic of the same name`() throws {
        #expect(try isRecorded { $0 })
        #expect(try !isRecorded { _ in Uuid(high: 9, low: 9) })
    }

    @Test func `the report of an older broker needs no id`() throws {
        #expect(try isRecorded { _ in .zero })
    }
}
