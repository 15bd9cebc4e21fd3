import ClusterBroker
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaFormats
import ServiceMessages
import ServiceToolkit
import Spooling
import Syscalls

/// A leader's list of the committed records in a part of one partition: their offsets, their keys or their rows.
final class OffsetListing {
    private let request: AskLakeRequest
    private let lake: Lake
    private var runs: [RowRun] = []
    /// The encoded ``KeyedRecord`` values, for the operation `keys`.
    private var keyed: [Int64] = []
    private var timesMs: [Int64] = []
    /// The rows, for the operation `sample`, and the one that is being made.
    private var sample: PackedRows = PackedRows()
    private var row: RowGroup = RowGroup(fields: [])
    private var keys: PrimaryKeyResolver = PrimaryKeyResolver()
    /// Nil unless it makes rows or the table unwraps; it decodes as the table's writers do, so that both see the same deletes.
    private var writer: RowWriter?
    /// Why the last record was not taken; nil if the answer is full.
    private var obstacle: (any Error)?

    /// An answer ends after the page that exceeds one of these, which bounds its size and the wait of other requests.
    private static let maxRuns = 20_000
    private static let maxDurationMs: Int64 = 2000
    /// A sample ends with the row that exceeds this.
    private static let maxSampleBytes: Int = 256 << 10

    private var isSample: Bool { request.question == LakeOperation.sample.rawValue }

    init(_ request: AskLakeRequest, in lake: Lake) {
        self.request = request
        self.lake = lake
    }

    /// Answers the request, which has arrived at `start`.
    func run(since start: Instant) async throws -> AskLakeResponse {
        var response = AskLakeResponse()
        guard let partition = request.partitions.first else { return response }
        do {
            response.partitions = [try await list(partition, since: start)]
            if sample.byteCount > 0 { sample.takePage { response.files += $0.array } }
        } catch let error as LakeError {
            response.partitions = [PartitionReport(of: partition, error)]
        }
        return response
    }

    /// Adds a record, or returns false.
    private func take(_ record: borrowing Record, at place: RowOrigin) -> Bool {
        do { try writer?.prepare(record, at: place) } catch {
            obstacle = error
            return false
        }
        guard !isSample else {
            guard sample.byteCount < Self.maxSampleBytes,
                place.offset < request.partitions[0].endOffset
            else { return false }
            _ = writer?.append(record, at: place, to: &row)
            sample.take(from: &row)
            return true
        }
        let event: RowWriter.Event? = writer?.event(record, at: place)
        let isTombstone =
            record.deletesKey || event == .delete
            || event == .truncation && lake.broker.image.appliesTruncations(of: request.topicId)
        let id = RowID(epoch: Int64(place.leaderEpoch), offset: place.offset)
        switch LakeOperation(rawValue: request.question) {
        case .keys:
            guard keyed.count < KeyedRecord.width * Self.maxRuns else { return false }
            guard let key = record.key else { break }
            let hash = KeyHash(of: keys.identity(of: key, in: record))
            keyed += KeyedRecord(key: hash, id: id, isTombstone: isTombstone).numbers
            timesMs.append(place.timestamp)
        case .values where isTombstone: break
        default: runs.append(row: id.offset, of: place.partition, in: place.leaderEpoch)
        }
        return true
    }

    private func makeWriter(_ columns: TableColumns, _ schemas: TableSchemas) throws(LakeError) {
        let modes = try ColumnModes(
            key: isSample ? request.order.keyMode : "bytes", value: request.order.valueMode)
        if isSample { row = RowGroup(fields: columns.fields) }
        writer = RowWriter(columns, modes: modes, schemas.supplier)
    }

    private func list(_ partition: PartitionRequest, since start: Instant) async throws
        -> PartitionReport
    {
        var columns = try TableColumns(text: request.order.columns)
        let schemas = TableSchemas(of: request.topicId, for: columns, in: lake)
        keys = try await schemas.keys()
        if columns.unwraps || isSample { try makeWriter(columns, schemas) }
        var records = try CommittedRecords(partition, of: request.topicId, on: lake.broker)
        let held = HeldMemory(in: lake.context.memory)
        while true {
            let outcome = try records.read(holding: { held.byteCount = $0 }) { record, batch in
                take(record, at: RowOrigin(of: record, in: batch, partition: partition.index))
            }
            held.byteCount = 0
            let goesOn =
                runs.count < Self.maxRuns
                && lake.now.milliseconds(since: start) <= Self.maxDurationMs
            switch (outcome, obstacle.take()) {
            case (.stopped, is MissingColumns) where isSample: return records.report
            case (.stopped, let missing as MissingColumns):
                let before = columns
                try await schemas.use {
                    try columns.evolve(for: missing.use, by: schemas.supplier(of: .value))
                }
                guard columns != before else { throw LakeError.transient("a schema has changed") }
                try makeWriter(columns, schemas)
            case (.stopped, let error?): try await schemas.recover(from: error)
            case (.more, _) where goesOn: try await lake.runner.yield()
            case (.loading, _) where goesOn: try await lake.runner.backOff(since: start)
            default:
                var report = records.report
                report.isAtEnd = outcome == .end
                report.runs = keyed + runs.flatMap { [Int64($0.epoch), $0.start, $0.end] }
                report.timesMs = timesMs
                return report
            }
        }
    }
}
