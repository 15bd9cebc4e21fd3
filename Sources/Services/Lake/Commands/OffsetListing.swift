import KafkaMessages
import KafkaProtocol
import LakeColumns
import SchemaFormats
import ServiceMessages
import ServiceToolkit
import Spooling
import Syscalls

/// A leader's list of the offsets that have committed records, for a part of one partition.
final class OffsetListing {
    private let request: AskLakeRequest
    private let lake: Lake
    private var runs: [RowRun] = []
    /// The encoded ``KeyedRecord`` values, for the operation `keys`.
    private var keyed: [Int64] = []
    private var timesMs: [Int64] = []
    private var keys: TableKeys = TableKeys()
    /// Nil unless the table unwraps; it decodes as the table's writers do, so that both see the same deletes.
    private var writer: RowWriter?
    /// Why the last record was not taken; nil if the answer is full.
    private var obstacle: (any Error)?

    /// An answer ends after the page that exceeds one of these, which bounds its size and the wait of other requests.
    private static let maxRuns = 20_000
    private static let maxDurationMs: Int64 = 2000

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
        } catch let error as LakeError {
            response.partitions = [PartitionReport(of: partition, error)]
        }
        return response
    }

    /// Adds a record, or returns false.
    private func take(_ record: borrowing Record, at place: RowPlace) -> Bool {
        do { try writer?.prepare(record, at: place) } catch {
            obstacle = error
            return false
        }
        let isDelete = writer?.isDelete(record, at: place) ?? false
        let isTombstone = record.deletesKey || isDelete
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
        let modes = try ColumnModes(key: "bytes", value: request.order.valueMode)
        writer = RowWriter(columns, modes: modes, schemas.supplier)
    }

    private func list(_ partition: PartitionRequest, since start: Instant) async throws
        -> PartitionReport
    {
        // Strom 0.2 sends no columns.
        var columns =
            request.order.columns.isEmpty
            ? TableColumns() : try TableColumns(text: request.order.columns)
        let schemas = TableSchemas(of: request.topicId, for: columns, in: lake)
        keys = try await schemas.keys()
        if columns.unwraps { try makeWriter(columns, schemas) }
        var records = try CommittedRecords(partition, of: request.topicId, on: lake.broker)
        let held = HeldMemory(in: lake.context.memory)
        while true {
            let outcome = try records.read(holding: { held.byteCount = $0 }) { record, batch in
                take(record, at: RowPlace(of: record, in: batch, partition: partition.index))
            }
            held.byteCount = 0
            let goesOn =
                runs.count < Self.maxRuns
                && lake.now.milliseconds(since: start) <= Self.maxDurationMs
            switch (outcome, obstacle.take()) {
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
