import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import ServiceToolkit
import Telemetry

/// The committer's part in the deletion of a topic: it brings the last records into the table, and tells the controller.
///
/// A leader names the closing once all its records are stable, and takes none after that. So a flush that begins when
/// all leaders have named it leaves nothing out. A committer that follows after a crash takes the same steps.
struct ClosedTopic: Sendable {
    let topic: TopicImage
    let closing: Int64
    let committer: Committer
    let lake: Lake

    private static let pauseMs: Int64 = 100

    /// Returns when the closing has ended, or this committer is retired.
    func finish() async throws {
        while lake.broker.image.closings[topic.name] == closing, !committer.isRetired {
            if let deletes = try await completeTable() {
                let change = LakeChange.endClosing(closing, deletes: deletes)
                _ = try await lake.runner.result { lake.broker.alterLake(change, $0) }
            }
            try await lake.runner.sleep(until: lake.runner.next(Self.pauseMs).upperBound)
        }
    }

    /// Returns whether the table has all records, or nil if it may soon have them.
    private func completeTable() async throws -> Bool? {
        guard let led = try? LedTable(topic.id, on: lake.broker) else { return nil }
        let reports = try await lake.listOffsets(of: led.topic, from: led.table?.pointer)
        guard reports.allSatisfy({ $0.closing == closing }) else { return nil }
        guard let fault = try await committer.flush().fault else { return true }
        guard !fault.isRetriable else { return nil }
        // The other formats follow the pointer, so it proves nothing for them.
        let isPublished = led.table == nil || led.settings.formats.allSatisfy { $0 == "iceberg" }
        if isPublished, reports.allSatisfy({ $0.nextOffset >= $0.endOffset }) { return true }
        lake.context.log.warning(
            "a topic is not deleted, because its table lacks records",
            ["topic": topic.name, "reason": fault.reason])
        return false
    }
}
