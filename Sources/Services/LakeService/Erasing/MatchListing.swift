import ClusterBroker
import ClusterMetadata
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import ServiceToolkit
import Syscalls

/// A leader's list of the committed records of one partition that meet the condition of an erasure.
///
/// The log is searched apart from the table, so that a repeated erasure also finds the records whose rows are gone.
enum MatchListing {
    /// An answer ends after the page that exceeds one of these, which bounds its size and the wait of other requests.
    private static let maxRuns: Int = 20_000
    private static let maxDurationMs: Int64 = 2000

    /// Answers with the start and the end of each run, and with where to go on.
    static func answer(_ request: AskLakeRequest, about topic: TopicImage, in lake: Lake)
        async throws -> AskLakeResponse
    {
        let start: Instant = lake.now
        guard let asked = request.partitions.first, 0...asked.endOffset ~= asked.nextOffset else {
            throw LakeError(.invalidRequest, "the request has no offsets")
        }
        // The caller's thread must not wait for the disk.
        try await lake.runner.yield()
        let decoder: MaskingDecoder = MaskingDecoder(
            try await RowMatcher.options(
                for: request.deletion, of: topic.name,
                lake.broker.image.overrides(of: .topic(topic.name)), in: lake),
            ReservedMemory { _ in })
        let first: LakeTable.Position = .init(nextOffset: Offset(rawValue: asked.nextOffset))
        var records: CommittedRecords = try CommittedRecords(
            PartitionRequest(asked.index, of: topic, from: first, to: asked.endOffset),
            of: topic.id, on: lake.broker)
        records.showDeletedRecords()
        let held: HeldMemory = HeldMemory(in: lake.context.memory)
        var runs: [RowRun] = []
        var failure: (any Error)?
        while true {
            decoder.beginFetch()
            let outcome: CommittedRecords.Outcome = try records.read(holding: {
                held.byteCount = $0
            }) { record, batch in
                let place: RecordPosition = RecordPosition(
                    offset: batch.baseOffset.advanced(by: record.offsetDelta),
                    timestamp: batch.timestamp(ofDelta: record.timestampDelta),
                    hasAppendTime: false, leaderEpoch: batch.leaderEpoch)
                do {
                    if try decoder.passes(record, at: place, in: asked.index) {
                        runs.append(row: place.offset.rawValue, of: asked.index, in: 0)
                    }
                } catch { failure = error }
                return failure == nil
            }
            held.byteCount = 0
            if let failure { throw LakeError.permanent("a record cannot be filtered: \(failure)") }
            guard outcome != .end, runs.count < maxRuns,
                lake.now.milliseconds(since: start) <= maxDurationMs
            else {
                var report: PartitionReport = records.report
                report.isAtEnd = outcome == .end
                report.runs = runs.flatMap { [$0.start, $0.end] }
                return AskLakeResponse(partitions: [report])
            }
            if outcome == .loading { try await lake.runner.backOff(since: start) }
            try await lake.runner.yield()
        }
    }
}
