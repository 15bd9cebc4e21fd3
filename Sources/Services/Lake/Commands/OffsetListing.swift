import KafkaMessages
import KafkaProtocol
import Syscalls

/// A leader's list of the offsets that have committed records, for a part of one partition.
///
/// Its steps follow each other, so only one thread uses it at a time.
final class OffsetListing: @unchecked Sendable {
    private let request: AskLakeRequest
    private let lake: Lake
    private let done: Reply
    private let start: Instant
    private var records: CommittedRecords?
    private var runs: [RowRun] = []
    /// For the question `keys`.
    private var keyed: [Int64] = []

    /// An answer ends behind the page that exceeds one of these.
    private static let mostRuns = 20_000
    private static let longestMs: Int64 = 2000

    init(_ request: AskLakeRequest, in lake: Lake, _ done: @escaping Reply) {
        self.request = request
        self.lake = lake
        self.done = done
        start = lake.work.now
    }

    func begin() { lake.work.run { [self] in step() } }

    /// False if the answer is full.
    private func take(_ record: borrowing Record, _ id: RowID, of partition: Int32) -> Bool {
        let isTombstone = record.deletesKey
        switch LakeQuestion(rawValue: request.question) {
        case .keys:
            guard keyed.count < KeyedRecord.width * Self.mostRuns else { return false }
            guard let key = record.key else { break }
            keyed += KeyedRecord(key: KeyHash(of: key), id: id, isTombstone: isTombstone).numbers
        case .values where isTombstone: break
        default: runs.append(row: id.offset, of: partition, in: Int32(id.epoch))
        }
        return true
    }

    private func step() {
        var response = AskLakeResponse()
        guard let order = request.partitions.first else { return done(response) }
        do throws(LakeFault) {
            var records =
                if let records { records } else {
                    try CommittedRecords(order, of: request.topicId, on: lake.broker)
                }
            let held = HeldMemory(in: lake.work.memory)
            let outcome = try records.read(holding: { held.byteCount = $0 }) { record, batch in
                let offset = batch.baseOffset.advanced(by: record.offsetDelta).rawValue
                return take(
                    record, RowID(epoch: Int64(batch.leaderEpoch.rawValue), offset: offset),
                    of: order.index)
            }
            self.records = records
            let isOver = lake.work.now.milliseconds(since: start) > Self.longestMs
            if outcome != .end, outcome != .stopped, runs.count < Self.mostRuns, !isOver {
                return outcome == .loading
                    ? lake.work.retry(since: start) { [self] in step() } : begin()
            }
            var report = records.report
            report.isAtEnd = outcome == .end
            report.runs = keyed + runs.flatMap { [Int64($0.epoch), $0.start, $0.end] }
            response.partitions = [report]
        } catch {
            response.partitions = [PartitionReport(of: order, error)]
        }
        done(response)
    }
}
